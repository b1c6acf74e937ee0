import Detection
import Ports
import Telemetry

/// Checks late readings in the order of their upload, so that a fault in them is recorded at once. A `LimitReplay` then puts
/// them among their stored neighbours.
struct LateRun: Hashable, Sendable {
    /// A lasting fault gets a further record after this many microseconds, which shows how far it reaches.
    static let recordEvery = AnomalyEpisode.sameWithin / 2

    /// Within one of these, a shuffled upload needs only one record until the replay.
    private struct Stretch: Hashable, Sendable {
        let limit: String
        let isAbove: Bool
        let number: Int64
    }

    private static let stretchesMax = 256
    private static let recordsMax = 64

    private var limits = LimitWatch()
    private var recorded: Set<Stretch> = []
    private var last: Reading?
    private var heardAt: Moment
    /// Those of the present breach.
    private var records: [AnomalyEpisode] = []
    @Indirect private var peak = BreachPeak()
    /// Whether the run has come oldest first and met no known fault, so that it sees whole breaches.
    private var isInOrder: Bool
    private var isNewestFirst = true

    init(at now: Moment, isInFault: Bool) { (heardAt, isInOrder) = (now, !isInFault) }

    var isBreached: Bool { limits.isBreached }

    /// The rest of a fault is awaited for longer, or each part of a slow upload would begin another.
    func isOver(at now: Moment) -> Bool {
        now.microseconds(since: heardAt) >= (limits.isTold ? SeriesPast.keptFor : SeriesPast.overAfter)
    }

    /// - Returns: The verdict, if the reading is part of a fault or ends a breach.
    mutating func take(
        _ reading: Reading, in state: SeriesState, _ known: [AlarmLimit], _ faults: inout [AnomalyEpisode],
        _ now: Moment
    ) -> Verdict? {
        let (before, previous, time) = (limits, exchange(&last, with: reading) ?? reading, reading.time)
        (heardAt, isInOrder) = (
            now,
            isInOrder && previous.time <= time
                && state.vigil?.lateFaults.has(after: previous.time, through: time) != true
        )
        isNewestFirst = isNewestFirst && time <= previous.time
        // Readings that are far apart may be of two faults, with the good ones between them still to come.
        if time.microseconds(since: previous.time).magnitude > AnomalyEpisode.gapMax {
            (limits, records, peak) = (LimitWatch(), [], BreachPeak())
        }
        // The value of a regular series has held for its interval, even if the next reading came in time.
        let until = time.advanced(byMicroseconds: state.rhythm.isRegular ? state.rhythm.interval : 0)
        let broken = limits.take(reading.value, at: time, until: until, known, usual: state.usual)
        if broken == nil || !limits.continues(before), previous.time < time, before.isBeyond,
            case var former = before,
            let held = former.hold(previous.value, from: previous.time, until: time, known, usual: state.usual)
        {
            take(previous, held, in: state, &faults)
        }
        if !limits.continues(before) {
            let isExcused = isInOrder && !isBreached && known.excuse(reading.value, at: time)
            let turn = isExcused ? records.last?.turn(.unwatched) : nil
            let whole = finish(by: reading, in: state) + (turn.map { [$0] } ?? [])
            faults = faults.filter { one in !whole.contains { $0.id == one.id } } + whole
        }
        if let broken {
            take(reading, broken, in: state, &faults)
            return state.verdict(on: reading.value, at: time, breaking: broken.limit, isLate: true)
        }
        if let waiting = limits.mildest(of: known) { peak.take(reading, waitingFor: waiting) }
        guard previous.time < time, before.isBreached, !isBreached else { return nil }
        return Verdict(result: .normal, score: 0, model: known[0].model, isLate: true)
    }

    private mutating func take(
        _ reading: Reading, _ broken: LimitWatch.Broken, in state: SeriesState, _ faults: inout [AnomalyEpisode]
    ) {
        peak.take(reading, breaking: broken)
        guard
            broken.isNew
                || reading.time.microseconds(since: records.last?.start ?? reading.time).magnitude >= Self.recordEvery
        else { return }
        let record = state.record(of: reading, broken)
        records = records.suffix(Self.recordsMax - 1) + [record]
        if isNeeded(record) { faults.append(record) }
    }

    /// The records that complete a breach, now that this reading is no part of it.
    private mutating func finish(by reading: Reading, in state: SeriesState) -> [AnomalyEpisode] {
        let time = reading.time
        defer { (records, peak) = ([], BreachPeak()) }
        guard isInOrder else { return isNewestFirst ? peak.worstRecord(in: state) + peak.lastRecord(in: state) : [] }
        var all = (records + peak.worstRecord(in: state).filter { !records.contains($0) }).filter { $0.start < time }
        for index in all.indices
        where !isBreached || all[index].limitSide != nil && all[index].finding.isBroken(by: reading.value) == false {
            all[index].provenEnd = time
        }
        return all
    }

    private mutating func isNeeded(_ record: AnomalyEpisode) -> Bool {
        if recorded.count >= Self.stretchesMax { recorded = [] }
        let stretch = Stretch(
            limit: record.finding.limitID ?? "", isAbove: record.limitSide == .above,
            number: record.start.microseconds / Self.recordEvery)
        return recorded.insert(stretch).inserted || isInOrder
    }
}
