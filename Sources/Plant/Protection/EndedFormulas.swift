package import Ports
package import Telemetry

/// The series whose formula was removed. They keep their history, so they are still listed, but get no more readings.
package struct EndedFormulas: Sendable {
    /// How far the time of the last result can be after the removal, in microseconds. A sender's clock may be ahead.
    private static let lagMax: Int64 = Alert.aheadMax + 60_000_000

    private var ends: [Series: Instant] = [:]

    mutating func take(_ entry: NameEntry, of metric: Metric, version: Int64) {
        let end = Instant(microseconds: PlantChange.tick(of: version)).advanced(byMicroseconds: Self.lagMax)
        ends[Series(device: entry.device, metric: metric)] = entry.value.isEmpty ? end : nil
    }

    mutating func forget(missingIn facts: FactTable) {
        ends = ends.filter { facts[NameEntry($0.key.device, .formula($0.key.metric), "").key] != nil }
    }

    /// False once a later reading shows that the device sends this metric itself.
    package func contains(_ series: Series, in inventory: Inventory) -> Bool {
        ends[series].map { inventory.time(of: series) ?? $0 <= $0 } ?? false
    }

    func removed(from all: [Series], in inventory: Inventory) -> [Series] {
        ends.isEmpty ? all : all.filter { !contains($0, in: inventory) }
    }
}
