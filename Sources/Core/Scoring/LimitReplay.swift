import Detection
import Ports
import Telemetry

/// What limits find in stored readings, so that a `for` also runs across what the owner has missed
/// (docs/develop/decisions/0042).
struct LimitReplay {
    private(set) var faults: [AnomalyEpisode]
    /// The breaches at the mark, and at the last reading.
    private(set) var atMark: LimitWatch
    private(set) var last: LimitWatch
    /// The number of `faults` that are over.
    private var endedCount = 0
    private var newest: HistoryPoint?
    /// The faults that fewer readings had shown, and whose end is still to come.
    private var earlier: [AnomalyEpisode]
    private let isInOrder: Bool
    private let state: SeriesState
    private let series: Series
    private let known: [AlarmLimit]

    init(
        _ points: some Sequence<HistoryPoint>, in span: Recheck, markAt mark: Instant?, of series: Series,
        _ state: SeriesState, _ models: ModelRegistry
    ) {
        (self.state, self.series, known) = (state, series, models.limits.limits(of: series))
        (faults, atMark, last) = (span.lasting, span.limits, span.limits)
        isInOrder = !span.isBeforeStep && state.vigil?.timeBeforeStep ?? .distantPast < span.from
        earlier = state.vigil?.lateFaults.filter { $0.start >= span.from } ?? []
        let (step, measured) = (state.vigil?.timeBeforeStep, withoutPassingErrors(points, models))
        for point in span.withoutReplaced(measured, known) {
            // A clock that went back puts its readings among older ones, which must not interrupt a missed breach.
            if newest?.result == .unscored, last.isBreached, span.mayBeOlder(point, thanStepFrom: step) { continue }
            take(point)
            if point.time <= mark ?? .distantPast { atMark = last }
        }
    }

    var lasting: [AnomalyEpisode] { Array(faults[endedCount...].suffix(LimitWatch.countMax)) }

    /// Lets the last value hold until just before this time.
    mutating func hold(until next: Instant) {
        guard let newest, last.isBreached else { return }
        let held = state.fault(holding: newest.value, from: newest.time, until: next, in: series, last, known)
        faults += held.map { [$0] } ?? []
        let until = max(newest.time, next.advanced(byMicroseconds: -1))
        _ = last.take(newest.value, at: newest.time, until: until, known, usual: state.usual)
    }

    private mutating func take(_ point: HistoryPoint) {
        hold(until: point.time)
        let before = last
        let broken = last.take(point.value, at: point.time, until: point.time, known, usual: state.usual)
        if !last.isBreached {
            faults += earlier.filter { old in
                old.start < point.time && !faults[endedCount...].contains { $0.id == old.id }
            }
        }
        if !last.isBreached || before.isBreached && !last.continues(before) {
            earlier.removeAll { $0.start < point.time }
        }
        if endedCount < faults.count, broken == nil || !last.continues(before) {
            // An alarm goes on while the detector objects.
            for index in endedCount..<faults.count
            where isInOrder && !last.isBreached && point.result != .anomaly && faults[index].start < point.time {
                faults[index].provenEnd = point.time
            }
            endedCount = faults.count
        }
        if let broken, broken.isNew {
            let verdict = state.verdict(on: point.value, at: point.time, breaking: broken.limit, isLate: false)
            faults.append(AnomalyEpisode(broken, in: series, point.value, at: point.time, verdict))
        }
        newest = point
    }

    /// Leaves out the first of each run of a sensor's errors, as the owner does.
    private func withoutPassingErrors(_ points: some Sequence<HistoryPoint>, _ models: ModelRegistry) -> [HistoryPoint]
    {
        guard state.detector.knowsErrors else { return Array(points) }
        var sieve = ErrorSieve(valid: models.roles.validRange(of: series), codes: state.detector.errorCodes)
        var wasError = false
        return points.filter { point in
            let isError = sieve.isError(point.value)
            return exchange(&wasError, with: isError) || !isError
        }
    }
}
