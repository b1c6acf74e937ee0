package import Ports
package import Telemetry

/// The derived readings on their way into their owner's log, with their verdicts, and the work that needs the store.
package struct DerivedQueue: Sendable {
    package typealias Judged = (reading: Reading, verdict: Verdict)

    /// The readings that wait for the log, and the series of those that found no room.
    package struct Unlogged: Sendable {
        package var live: [Judged] = []
        package var history: [Judged] = []
        package var lost: Set<Series> = []

        package init() {}

        fileprivate var count: Int { live.count + history.count }
    }

    private static let readingsMax = 1_000_000
    /// An answer waits for this many microseconds, because a crowded log may itself wait for that answer.
    private static let answerWaitMax: Int64 = 1_000_000
    /// After one has waited in vain, none waits for this many microseconds.
    private static let hurryFor: Int64 = 30_000_000

    private var unlogged = Unlogged()
    private var late = LateRows()
    /// The devices whose late rows are not on disk yet, each with the round of writing that takes them.
    private var unkept: [DeviceID: Int] = [:]
    /// The late rows that disk and store have refused, or not taken in time. Only memory has them.
    private var refused = LateRows()
    private var refusedDevices: Set<DeviceID> = []
    /// The devices whose readings have brought rows of a joint formula since the last save that succeeded.
    private var lenders: Set<DeviceID> = []
    private var rounds = (begun: 0, done: 0)
    private var seams: [Series: DerivedSeam] = [:]
    private var hurriesUntil = Moment(microseconds: .min)
    /// How many readings have entered the queue, and how many of them are logged or reported as lost.
    package private(set) var addedCount = 0
    package private(set) var doneCount = 0

    package init() {}

    package var hasUnlogged: Bool { unlogged.count > 0 }

    /// - Returns: The answer for the origin.
    package mutating func settle(_ woven: WovenCall, _ answer: ScoreAnswer) -> ScoreAnswer {
        var rows = woven.made.late
        seams.merge(woven.made.seams) { first, next in first.gap == nil ? next : first }
        let unwoven = woven.unweave(answer) { index, verdict in
            let (reading, isHistory) = (woven.call[index], woven.call.isHistory(index))
            add((reading, verdict), isHistory: isHistory)
            // A late result may outdate another of its time, and those that follow it.
            if verdict.isLate, !isHistory { rows.add(reading.time...reading.time, of: reading.series, to: \.outdated) }
        }
        add(rows)
        return unwoven
    }

    /// Has the store give the results of the joint formulas whose operands a call has brought.
    package mutating func add(jointRowsOf call: ScoreCall, _ names: NameCatalogue) {
        guard names.jointFormulas.count > 0 else { return }
        for (operand, indices) in call.indices(where: { !names.jointResults(of: $0).isEmpty }) {
            var rows = LateRows()
            for series in names.jointResults(of: operand) where Self.isWanted(series, names) {
                for index in indices {
                    let time = call.times[index]
                    rows.add(time...time, of: series, to: call.isHistory(index) ? \.outdated : \.live)
                }
            }
            add(rows, from: operand.device)
        }
    }

    /// Has the store give the results of an operand's readings that came in no call.
    package mutating func add(
        found times: ClosedRange<Instant>, of operand: Series, _ names: NameCatalogue, at wall: Instant
    ) {
        let (first, last) = (times.lowerBound, times.upperBound)
        let liveFrom = wall.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        var rows = LateRows()
        for series in Self.results(of: operand, names) {
            // Older results are logged as history, and raise no alarm.
            if first < liveFrom { rows.outdated[series] = first...min(last, liveFrom) }
            if last >= liveFrom { rows.live[series] = max(first, liveFrom)...last }
        }
        add(rows, from: operand.device)
    }

    private static func results(of operand: Series, _ names: NameCatalogue) -> [Series] {
        names.results(of: operand).filter { isWanted($0, names) }
    }

    /// The other operands of a replaced sensor's joint formula go on, and feed that of its successor.
    private static func isWanted(_ series: Series, _ names: NameCatalogue) -> Bool {
        guard let formula = names.formulas[series.device]?[series.metric], formula.isOfRows else { return false }
        return names.roles.role(of: series) != .dropped
            && !(formula.isJoint && names.fittings.exit(of: series.device)?.takenOver != nil)
    }

    private mutating func add(_ rows: LateRows, from device: DeviceID) {
        add(rows)
        guard rows.series.contains(where: { $0.device != device }) else { return }
        unkept[device] = rounds.begun + 1
        lenders.insert(device)
    }

    private mutating func add(_ rows: LateRows) {
        late.add(rows)
        for series in rows.series { unkept[series.device] = rounds.begun + 1 }
    }

    /// Answers `unscored` for the operands of refused rows. The origin's log then keeps what this node cannot, because its
    /// commit notes an `UnscoredSpan`.
    package func leavingRefusedUnscored(_ answer: ScoreAnswer, to call: ScoreCall, _ names: NameCatalogue)
        -> ScoreAnswer
    {
        guard refused != LateRows() else { return answer }
        let spans = call.series.map { Self.results(of: $0, names).flatMap(refused.spans(of:)) }
        var verdicts = VerdictBatch()
        for (index, place) in zip(answer.indices(in: call), 0..<answer.verdicts.count) {
            let isRefused = spans[Int(call.seriesIndices[index])].contains { $0.contains(call.times[index]) }
            verdicts.append(isRefused ? .unscored : answer.verdicts[place])
        }
        return ScoreAnswer(verdicts: verdicts, moved: answer.moved)
    }

    private mutating func add(_ judged: Judged, isHistory: Bool) {
        guard unlogged.count < Self.readingsMax else { return _ = unlogged.lost.insert(judged.reading.series) }
        if isHistory { unlogged.history.append(judged) } else { unlogged.live.append(judged) }
        addedCount += 1
    }

    /// Whether an answer still waits for its derived readings. If the owner dies meanwhile, the origin sends the operands again.
    /// - Parameter count: The `addedCount` after its call.
    package mutating func holdsAnswer(through count: Int, since: Moment, now: Moment) -> Bool {
        guard doneCount < count, hurriesUntil <= now else { return false }
        if now.microseconds(since: since) < Self.answerWaitMax { return true }
        hurriesUntil = now.advanced(byMicroseconds: Self.hurryFor)
        return false
    }

    /// The round of writing that takes the device's late rows; nil if all are on disk. Until then, only a repeat of their
    /// call can find them again after a crash. So the origin must get no answer, and the store no newer state.
    package func lateRound(of device: DeviceID) -> Int? { unkept[device] }

    /// Whether the device's late rows would outlast a crash.
    package func hasKept(rowsOf device: DeviceID) -> Bool { unkept[device] == nil && !refusedDevices.contains(device) }

    /// Whether a call may have its answer. History waits while rows are refused, because load must change no verdict.
    /// - Parameter round: The latest `lateRound` of its devices.
    package func mayAnswer(_ call: ScoreCall, after round: Int) -> Bool {
        hasKept(round: round) && (call.history.isEmpty || !call.series.contains { refusedDevices.contains($0.device) })
    }

    package func hasKept(round: Int) -> Bool { round <= rounds.done }

    /// Pass the result to `finish` afterwards.
    package mutating func takeUnlogged() -> Unlogged { exchange(&unlogged, with: Unlogged()) }
    package mutating func finish(_ taken: Unlogged) { doneCount += taken.count }
    package mutating func takeSeams() -> [Series: DerivedSeam] { exchange(&seams, with: [:]) }

    /// Call `finishLate` once the rows are saved, or reported as unsaved.
    package mutating func takeLate() -> LateRows {
        rounds.begun += 1
        return exchange(&late, with: LateRows())
    }

    /// - Parameter rows: Those of this round, if they were refused. A save that succeeds includes all earlier rows.
    package mutating func finishLate(refused rows: LateRows? = nil) {
        if let rows { refused.add(rows) } else { refused = LateRows() }
        refusedDevices = Set(refused.series.map(\.device)).union(rows == nil ? [] : lenders)
        rounds.done = rounds.begun
        unkept = unkept.filter { !hasKept(round: $0.value) }
        if rows == nil { lenders = lenders.filter { unkept[$0] != nil } }
    }
}
