import Ports
package import Telemetry

/// The record of a machine with many sensors, with its known faults.
package struct Machine: Hashable, Sendable {
    package struct Event: Hashable, Sendable {
        let span: ClosedRange<Instant>
        /// An unsure event is neither found nor missed, and an alarm near it is not false.
        let isSure: Bool

        package init(_ span: ClosedRange<Instant>, isSure: Bool) { (self.span, self.isSure) = (span, isSure) }
    }

    /// A value limit, and when its series reached it.
    package struct Limit: Hashable, Sendable {
        let metric: Metric
        let side: Finding.Side
        let bound: Double
        let reached: Instant

        package init(_ metric: Metric, _ side: Finding.Side, _ bound: Double, reached: Instant) {
            (self.metric, self.side, self.bound, self.reached) = (metric, side, bound, reached)
        }
    }

    package let set: String
    package let name: DeviceID
    /// Earlier time only teaches.
    let judgedFrom: Instant
    /// Inputs such as the weather, whose alarms do not count.
    package var context: Set<Metric> = []
    package var events: [Event] = []
    package var limits: [Limit] = []
    package let metrics: [Metric]
    let times: [Instant]
    /// Row by row, with NaN where a metric has no reading.
    private let values: [Double]

    /// - Throws: `.tooShort` if there are fewer than two distinct timestamps.
    package init(set: String, name: DeviceID, judgedFrom: Instant, series: [(Metric, [(Instant, Double)])])
        throws(EvaluationError)
    {
        let times = Set(series.lazy.flatMap(\.1).map(\.0)).sorted()
        guard times.count > 1 else { throw .tooShort(series: name.text) }
        let rows = Dictionary(uniqueKeysWithValues: zip(times, 0...))
        var values = [Double](repeating: .nan, count: times.count * series.count)
        for (column, (_, readings)) in series.enumerated() {
            for (time, value) in readings { values[rows[time, default: 0] * series.count + column] = value }
        }
        (self.set, self.name, self.judgedFrom) = (set, name, judgedFrom)
        (metrics, self.times, self.values) = (series.map(\.0), times, values)
    }

    /// The alarms that a node without an operator sends, but for silences.
    package func alarms(_ settings: ReplaySettings) -> [ReplayedAlarm] {
        var node = NodeReplay(device: name, metrics: metrics, from: times[0], settings: settings)
        node.listens = false
        node.watch(
            limits.enumerated().map { index, limit in
                AlarmLimit(
                    id: "limit-\(index)", metric: limit.metric, low: limit.side == .below ? limit.bound : nil,
                    high: limit.side == .above ? limit.bound : nil)
            })
        for (row, time) in times.enumerated() {
            node.hear(Array(values[(row * metrics.count)...].prefix(metrics.count)), at: time)
        }
        node.wait(until: times[times.count - 1].advanced(byMicroseconds: NodeReplay.heldBack))
        return node.alarms.filter { !context.contains($0.metric) }.sorted { $0.start < $1.start }
    }
}
