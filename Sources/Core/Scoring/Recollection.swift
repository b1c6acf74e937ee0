package import Detection
package import Ports
package import Telemetry

/// Gives the training set of a metric without a model its stored readings back, once after a start. A slow sensor would otherwise
/// never get a model on a node that restarts every week.
package struct Recollection: Sendable {
    /// For each metric, the time of the newest reading that an owner before this one has collected.
    private var waiting: [Metric: Instant] = [:]
    private var done: Set<Metric> = []
    private var lastAsked: Metric?

    package init() {}

    /// Notes the metrics of loaded rows.
    package mutating func note(_ rows: [LatestRow], _ models: ModelRegistry) {
        for row in rows where row.verdict.result == .learning || row.verdict.model == Detector.untrained.id {
            guard models.model(for: row.series.metric) == nil, case let name = models.modelName(of: row.series.metric),
                !done.contains(name), waiting[name] != nil || waiting.count + done.count < ModelRegistry.metricsCountMax
            else { continue }
            waiting[name] = max(waiting[name] ?? row.time, row.time)
        }
    }

    /// What to ask the store for, and to pass to `take`. The metrics take turns, so one whose query fails holds back no other.
    package mutating func nextQuery(_ models: ModelRegistry) -> SampleQuery? {
        waiting = waiting.filter { models.model(for: $0.key) == nil }
        lastAsked = lastAsked.flatMap { last in waiting.keys.filter { last < $0 }.min() } ?? waiting.keys.min()
        let count = DetectorTrainer.readingsCount
        return lastAsked.map { SampleQuery(metric: $0, series: count, readings: count, seed: 1) }
    }

    /// - Parameter state: The state of a series that this node owns. The others count for their own owners.
    package mutating func take(
        _ sampled: [SampledSeries], for query: SampleQuery, into models: inout ModelRegistry,
        state: (Series) -> SeriesState?
    ) {
        guard let through = waiting.removeValue(forKey: query.metric) else { return }
        done.insert(query.metric)
        for one in sampled {
            guard let state = state(one.series) else { continue }
            var sieve = ErrorSieve(valid: models.roles.validRange(of: one.series), codes: state.detector.errorCodes)
            for (time, value) in zip(one.times, one.values)
            where time <= through && !sieve.isError(value, at: time)
                && state.isMeasurement(value, of: one.series, models)
            {
                _ = models.observe(value, at: time, series: one.series)
            }
        }
    }
}
