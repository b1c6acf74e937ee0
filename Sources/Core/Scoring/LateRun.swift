import Detection
import Ports
import Telemetry

/// Checks late readings in the order of their upload, so that a fault in them is recorded at once. A `LimitReplay` then puts
/// them among their stored neighbours.
struct LateRun: Hashable, Sendable {
    /// A lasting fault gets a further record after this many microseconds, which shows how far it reaches.
    private static let recordEvery = AnomalyEpisode.sameWithin / 2

    /// Within one of these, a shuffled upload needs only one record until the replay.
    private struct Stretch: Hashable, Sendable {
        let limit: String
        let isAbove: Bool
        let number: Int64
    }

    private static let stretchesMax = 256

    private var limits = LimitWatch()
    private var recorded: Set<Stretch> = []
    private var last: Reading?
    private var heardAt: Moment
    /// The last record of the present breach, and its worst reading.
    @IndirectOptional private var fault: AnomalyEpisode?
    @IndirectOptional private var worst: AnomalyEpisode?
    /// Whether the run has come oldest first and begun in no known fault, so that it sees whole breaches.
    private var isInOrder: Bool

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
        (heardAt, isInOrder) = (now, isInOrder && previous.time <= time)
        // Readings that are far apart may be of two faults, with the good ones between them still to come.
        if time.microseconds(since: previous.time).magnitude > AnomalyEpisode.gapMax {
            (limits, fault, worst) = (LimitWatch(), nil, nil)
        }
        // The value of a regular series has held for its interval, even if the next reading came in time.
        let until = time.advanced(byMicroseconds: state.rhythm.isRegular ? state.rhythm.interval : 0)
        let broken = limits.take(reading.value, at: time, until: until, known, usual: state.usual)
        let past = limits.continues(before) ? [] : [fault.take(), worst.take()].compactMap(\.self)
        for var ended in past where isInOrder && ended.start < time {
            ended.provenEnd = isBreached ? nil : time
            faults.append(ended)
        }
        if let broken {
            let verdict = state.verdict(on: reading.value, at: time, breaking: broken.limit, isLate: true)
            let record = AnomalyEpisode(broken, in: reading.series, reading.value, at: time, verdict)
            if broken.isNew || time.microseconds(since: fault?.start ?? time).magnitude >= Self.recordEvery {
                fault = record
                if isNeeded(record) { faults.append(record) }
            } else if record.score > max(worst?.score ?? 0, fault?.score ?? 0) {
                worst = record
            }
            return verdict
        }
        guard previous.time < time, before.isBreached else { return nil }
        let held = state.fault(
            holding: previous.value, from: previous.time, until: time, in: reading.series, before, known)
        if let held, isNeeded(held) { faults.append(held) }
        guard !isBreached else { return nil }
        return Verdict(result: .normal, score: 0, model: known[0].model, isLate: true)
    }

    private mutating func isNeeded(_ record: AnomalyEpisode) -> Bool {
        if recorded.count >= Self.stretchesMax { recorded = [] }
        let stretch = Stretch(
            limit: record.finding.limitID ?? "", isAbove: record.limitSide == .above,
            number: record.start.microseconds / Self.recordEvery)
        return recorded.insert(stretch).inserted || isInOrder
    }
}
