import Detection
import Ports
import Telemetry

/// Checks late readings that come in one upload, oldest or newest first, apart from the present ones. A `Recheck` then puts
/// them among their stored neighbours.
struct LateRun: Hashable, Sendable {
    private var limits = LimitWatch()
    private var last: Reading?
    private var heardAt: Moment
    /// The first fault of the present breach.
    @IndirectOptional private var fault: AnomalyEpisode?
    /// The time of the last reading that broke no limit.
    private var goodAt: Instant?

    init(at now: Moment) { heardAt = now }

    var isBreached: Bool { limits.isBreached }

    func isOver(at now: Moment) -> Bool { now.microseconds(since: heardAt) >= SeriesPast.overAfter }

    /// - Returns: The verdict, if the reading is part of a fault or ends a breach.
    mutating func take(
        _ reading: Reading, in state: SeriesState, _ known: [AlarmLimit], _ faults: inout [AnomalyEpisode],
        _ now: Moment
    ) -> Verdict? {
        let (before, previous, time) = (limits, exchange(&last, with: reading), reading.time)
        heardAt = now
        // The value of a regular series has held for its interval, even if the next reading came in time.
        let until = time.advanced(byMicroseconds: state.rhythm.isRegular ? state.rhythm.interval : 0)
        let broken = limits.take(reading.value, at: time, until: until, known, usual: state.usual)
        if before.isBreached, !limits.continues(before) { (goodAt, fault) = (nil, isBreached ? nil : fault) }
        if let broken {
            let verdict = state.verdict(on: reading.value, at: time, breaking: broken.limit, isLate: true)
            guard broken.isNew else { return verdict }
            var new = AnomalyEpisode(broken, in: reading.series, reading.value, at: time, verdict)
            // Newest first, the later readings of the breach have no verdict that shows it.
            if before.isBreached, time < goodAt ?? time { new.provenEnd = goodAt }
            faults.append(new)
            fault = fault ?? new
            return verdict
        }
        defer { if !isBreached { (goodAt, fault) = (time, nil) } }
        guard let previous, previous.time < time, before.isBreached else { return nil }
        let held = state.fault(
            holding: previous.value, from: previous.time, until: time, in: reading.series, before, known)
        faults += held.map { [$0] } ?? []
        guard !isBreached else { return nil }
        if var ended = fault, ended.start < time {
            ended.provenEnd = time
            faults.append(ended)
        }
        return Verdict(result: .normal, score: 0, model: known[0].model, isLate: true)
    }
}
