import Detection
import Ports
import Telemetry

/// What limits find in stored readings, so that a `for` also runs across what the owner has missed
/// (docs/develop/decisions/0042).
struct LimitReplay {
    private(set) var faults: [AnomalyEpisode]
    /// The records of the faults that ended only because their limit began to rest.
    private(set) var turns: [AnomalyEpisode] = []
    /// The breaches at the mark, and at the last reading.
    private(set) var atMark: LimitWatch
    private(set) var last: LimitWatch
    /// Whether a good value or a swing shows where the last breach has begun.
    private(set) var hasSeenStart = false
    /// The number of `faults` that are over.
    private var endedCount = 0
    private var newest: HistoryPoint?
    private var peak = BreachPeak()
    /// Whether the present breach may have an alarm however brief it is, because it seemed to last while readings were missing.
    private var isLate = false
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
        let (step, measured) = (state.vigil?.timeBeforeStep, withoutPassingErrors(points, models))
        for point in span.withoutReplaced(measured, known) {
            // A clock that went back puts its readings among older ones, which must not interrupt a missed breach.
            if newest?.result == .unscored, last.isBreached, span.mayBeOlder(point, thanStepFrom: step) { continue }
            take(point)
            if point.time <= mark ?? .distantPast { atMark = last }
        }
    }

    /// Leaves out what the owner reports itself, unless late readings may have parted that from the present breach since.
    func faults(besides adopted: Set<LimitWatch.Run>) -> [AnomalyEpisode] {
        let reported = known.flatMap { limit in
            adopted.filter { $0.limit == limit.id }.map { (model: limit.model, since: $0.since) }
        }
        return faults.filter { fault in
            if !isInOrder, isInPresentBreach(fault) { return false }
            guard let run = reported.first(where: { $0.model == fault.model && $0.since == fault.limitSince }) else {
                return true
            }
            return isInOrder && fault.provenEnd != nil && state.vigil?.lateFaults.contains(run.since) == true
        }
    }

    /// Good values from before the clock went back seem to part a breach that the owner has seen without a break.
    /// A fault beyond the other bound is no part of it, however early that clock has dated its start.
    private func isInPresentBreach(_ fault: AnomalyEpisode) -> Bool {
        !fault.isOnOtherSide(of: state.heldValue, known) && fault.start <= state.time ?? .distantPast
            && state.limits.told.runs.contains {
                $0.limit == fault.finding.limitID && $0.since < fault.limitSince ?? .distantPast
            }
    }

    /// The records of a breach that lasts at the last reading, if its alarm may lack a part of it, or may be cut short at a good
    /// value that the owner has missed.
    var lastingRecords: [AnomalyEpisode] {
        guard let since = last.since, isInOrder, last.isTold,
            state.lateStart != nil || state.vigil?.lateFaults.spans.contains(where: { $0.upperBound >= since }) == true
                || (endedCount > 0 && state.limits.since ?? since < since)
        else { return [] }
        return faults[endedCount...] + peak.worstRecord(in: state) + peak.lastRecord(in: state)
    }

    var lasting: [AnomalyEpisode] { (faults[endedCount...] + peak.worstRecord(in: state)).suffix(LimitWatch.countMax) }

    /// Lets the last value hold until just before this time.
    mutating func hold(until next: Instant) {
        guard let newest, last.isBeyond else { return }
        guard let held = last.hold(newest.value, from: newest.time, until: next, known, usual: state.usual)
        else { return }
        faults.append(state.record(of: reading(at: newest), held))
        if isInOrder { peak.take(reading(at: newest), breaking: held) }
    }

    mutating func end(at time: Instant) {
        for index in endedCount..<faults.count where faults[index].start < time { faults[index].provenEnd = time }
    }

    private mutating func take(_ point: HistoryPoint) {
        hold(until: point.time)
        let before = last
        let broken = last.take(point.value, at: point.time, until: point.time, known, usual: state.usual)
        let hasSwung = last.isBreached && !last.continues(before) && known.allSatisfy(\.states.isEmpty)
        // An alarm goes on while the detector objects.
        let isProof = isInOrder && (hasSwung || (!last.isBreached && point.result != .anomaly))
        if !last.continues(before) {
            let more = peak.worstRecord(in: state) + peak.lastRecord(in: state)
            peak = BreachPeak()
            var ids = Set(faults[endedCount...].map(\.id))
            if isProof { faults += more.filter { ids.insert($0.id).inserted } }
        }
        if endedCount < faults.count, broken == nil || !last.continues(before) {
            if isProof { end(at: point.time) }
            if !last.isBreached, known.excuse(point.value, at: point.time), let fault = faults.last {
                turns.append(fault.turn(.unwatched))
            }
            endedCount = faults.count
        }
        (newest, hasSeenStart) = (point, hasSeenStart || !last.isBreached || (hasSwung && before.isBreached))
        guard let beyond = broken ?? last.mildest(of: known) else { return }
        isLate = (isLate && last.continues(before)) || state.vigil?.lateFaults.contains(point.time) == true
        guard broken != nil || isLate else { return peak.take(reading(at: point), waitingFor: beyond) }
        if beyond.isNew { faults.append(state.record(of: reading(at: point), beyond)) }
        guard isInOrder, endedCount < faults.count || isLate else { return }
        // Records that are less than an hour apart show that their readings are one fault.
        if point.time.microseconds(since: faults[endedCount...].last?.start ?? point.time) >= AnomalyEpisode.sameWithin
        {
            faults += peak.lastRecord(in: state)
        }
        peak.take(reading(at: point), breaking: beyond)
    }

    private func reading(at point: HistoryPoint) -> Reading {
        Reading(series: series, time: point.time, value: point.value)
    }

    /// Leaves out the first of each run of a sensor's errors, as the owner does.
    private func withoutPassingErrors(_ points: some Sequence<HistoryPoint>, _ models: ModelRegistry) -> [HistoryPoint]
    {
        guard state.detector.knowsErrors else { return Array(points) }
        var sieve = ErrorSieve(valid: models.roles.validRange(of: series), codes: state.detector.errorCodes)
        var wasError = false
        return points.filter { point in
            let isError = sieve.isError(point.value, at: point.time)
            return exchange(&wasError, with: isError) || !isError
        }
    }
}
