package import Telemetry

/// One sensor's part of the history of a series.
package struct FittedSeries: Hashable, Sendable {
    package let metric: Metric
    /// 0 for the series' own sensor, 1 for the one that this has replaced, and so on.
    package let depth: Int
    package let sensor: Series
    package let range: Range<Instant>
    /// `value * scale + shift` is in the unit of the series.
    package private(set) var scale = 1.0
    package private(set) var shift = 0.0

    package init(_ metric: Metric, depth: Int, _ sensor: Series, in range: Range<Instant>, _ steps: [UnitConversion]) {
        (self.metric, self.depth, self.sensor, self.range) = (metric, depth, sensor, range)
        for line in steps.map(\.line) { (scale, shift) = (scale * line.scale, shift * line.scale + line.shift) }
    }
}

/// A store that other programs query through SQL views. They need to know what the fittings amount to.
package protocol ViewStore: Sendable {
    /// Replaces the parts of a device's series. A series without any shows all its own readings.
    func show(_ parts: [FittedSeries], of device: DeviceID) async throws(StoreError)

    func forgetFitted(allBut devices: [DeviceID]) async throws(StoreError)
}
