package import Ports
import Telemetry

/// All that decides which bounds guard a series without fittings. Whatever else a limit may select by belongs here too.
struct Likeness: Hashable, Sendable {
    /// As it is spelled, which is faster to compare than a `Place`.
    private struct Path: ByteText { let text: String }

    private let path: Path
    private let kind: EquipmentKind?
    private let metric: Metric
    private let patterns: [GlobPattern]
    private let valid: ValidRange?

    /// - Returns: nil for a series with fittings.
    init?(of series: Series, in plant: borrowing PlantState) {
        guard plant.names.fittings[series.device].isEmpty else { return nil }
        (path, metric) = (Path(text: plant.names.devices[series.device]?.place ?? ""), series.metric)
        kind = plant.names.kinds[series.device]
        (patterns, valid) = (plant.limitPatterns.fitting(series), plant.names.roles.validRange(of: series))
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(path._rawHashValue(seed: metric._rawHashValue(seed: 0)))
        for pattern in patterns { hasher.combine(pattern) }
        if let kind { hasher.combine(kind) }
        if let valid { hasher.combine(valid) }
    }
}

extension PlantState {
    /// How many of the series each limit covers, by its id. Sensors that were taken out do not count.
    package func coveredCounts(in answers: [LatestAnswer]) -> [String: Int] {
        var (counts, alike) = ([String: Int](), [Likeness: (sample: Series, count: Int)]())
        func count(_ series: Series, times: Int) {
            for limit in limitIndex.limits(of: series) { counts[limit.id, default: 0] += times }
        }
        for one in answers.lazy.flatMap(\.devices) where !names.fittings.isTakenOut(one.device, lastHeard: one.time) {
            for metric in one.metrics {
                let series = Series(device: one.device, metric: metric.metric)
                if let likeness = Likeness(of: series, in: self) {
                    alike[likeness, default: (series, 0)].count += 1
                } else {
                    count(series, times: 1)
                }
            }
        }
        for (sample, times) in alike.values { count(sample, times: times) }
        return counts
    }
}
