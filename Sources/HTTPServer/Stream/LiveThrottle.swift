package import Ports
import Telemetry

/// Throttles a stream to four events per second for each series. An early reading is held for a later batch, and a
/// newer one replaces it. The newest reading of a series is never dropped.
///
/// The batches' timestamps are the clock. Batches that are `gap` apart, as the node produces them, pass unchanged.
package struct LiveThrottle: Sendable {
    /// The minimum interval between two events of one series, in microseconds.
    package static let gap: Int64 = 250_000

    private let filter: LiveFilter
    /// The readings sent within the last `gap`.
    private var recent: [(time: Instant, readings: [LiveReading])] = []
    private var held: [Series: LiveReading] = [:]

    package init(_ filter: LiveFilter) {
        self.filter = filter
    }

    /// - Returns: The readings to send now, at most one per series.
    package mutating func pass(_ batch: LiveBatch) -> [LiveReading] {
        recent.removeAll { batch.time.microseconds(since: $0.time) >= Self.gap }
        let wanted = batch.readings.filter { filter.accepts($0) }
        let passing: [LiveReading]
        if recent.isEmpty, held.isEmpty {
            passing = wanted
        } else {
            let blocked = Set(recent.lazy.flatMap(\.readings).map(\.series))
            for reading in wanted { held[reading.series] = reading }
            passing = held.values.filter { !blocked.contains($0.series) }.sorted { $0.series < $1.series }
            held = held.filter { blocked.contains($0.key) }
        }
        if !passing.isEmpty { recent.append((batch.time, passing)) }
        return passing
    }
}
