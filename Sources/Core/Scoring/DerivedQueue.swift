import Ports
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
        late.add(rows)
        for series in rows.series { unkept[series.device] = rounds.begun + 1 }
        return unwoven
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

    package mutating func finishLate() {
        rounds.done = rounds.begun
        unkept = unkept.filter { !hasKept(round: $0.value) }
    }
}
