package import Telemetry

/// The series that have reported, and are neither deleted nor retired.
package struct Inventory: Sendable {
    package private(set) var devices: [DeviceID: (metrics: [Metric], lastHeard: Instant)] = [:]
    /// In the order of adding. Owners list their devices sorted, so sorting these takes one pass.
    private var ids: [DeviceID] = []
    /// False if neither their node nor the store has listed some devices.
    package private(set) var isWhole: Bool

    package init(isWhole: Bool = true) { self.isWhole = isWhole }

    package init(_ answers: [LatestAnswer]) {
        isWhole = answers.allSatisfy(\.missing.isEmpty)
        devices.reserveCapacity(answers.reduce(0) { $0 + $1.devices.count })
        for one in answers.lazy.flatMap(\.devices) { add(one.device, one.metrics.map(\.metric), lastHeard: one.time) }
    }

    package mutating func add(_ device: DeviceID, _ metrics: [Metric], lastHeard: Instant) {
        if devices.updateValue((metrics, lastHeard), forKey: device) == nil { ids.append(device) }
    }

    package var sortedDevices: [DeviceID] { ids.sorted() }

    package func has(_ series: Series) -> Bool { devices[series.device]?.metrics.contains(series.metric) ?? false }

    /// Whether the device reports, but not this metric. A probe that has never failed misses no series of states.
    package func misses(_ series: Series) -> Bool {
        let origin = StateWord.origin(of: series.metric)
        return devices[series.device]?.metrics.contains { $0 == series.metric || $0 == origin } == false
    }
}
