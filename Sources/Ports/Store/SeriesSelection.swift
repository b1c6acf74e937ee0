package import Telemetry

/// The series that a search found. Stores apply it before a query's limit.
package struct SeriesSelection: Hashable, Sendable {
    /// Devices that are selected with all their metrics.
    package var devices: Set<DeviceID>
    package var series: Set<Series>

    package init(devices: Set<DeviceID> = [], series: Set<Series> = []) {
        self.devices = devices
        self.series = series
    }

    package var isEmpty: Bool { devices.isEmpty && series.isEmpty }
}
