package import Telemetry

/// The series that have reported, and are neither deleted nor retired.
package struct Inventory: Sendable {
    package private(set) var devices: [DeviceID: (metrics: [Metric], lastHeard: Instant)] = [:]
    /// In the order of adding. Owners list their devices sorted, so sorting these takes one pass.
    private var ids: [DeviceID] = []
    /// The time of each metric, for the devices of which some lag or are silent. A silent one has none.
    private var times: [DeviceID: [Instant?]] = [:]
    /// False if neither their node nor the store has listed some devices.
    package private(set) var isWhole: Bool

    package init(isWhole: Bool = true) { self.isWhole = isWhole }

    package init(_ answers: [LatestAnswer]) {
        isWhole = answers.allSatisfy(\.missing.isEmpty)
        devices.reserveCapacity(answers.reduce(0) { $0 + $1.devices.count })
        for one in answers.lazy.flatMap(\.devices) {
            add(one.device, one.metrics.map(\.metric), lastHeard: one.time)
            guard one.metrics.contains(where: { $0.isSilent || $0.time != one.time }) else { continue }
            times[one.device] = one.metrics.map { $0.isSilent ? nil : $0.time }
        }
    }

    package mutating func add(_ device: DeviceID, _ metrics: [Metric], lastHeard: Instant) {
        if devices.updateValue((metrics, lastHeard), forKey: device) == nil {
            ids.append(device)
        } else {
            times[device] = nil
        }
    }

    package var sortedDevices: [DeviceID] { ids.sorted() }

    package func has(_ series: Series) -> Bool { devices[series.device]?.metrics.contains(series.metric) ?? false }

    /// The time of the series' last reading; nil if it is silent or unknown.
    package func time(of series: Series) -> Instant? {
        guard let (metrics, time) = devices[series.device], let index = metrics.firstIndex(of: series.metric) else {
            return nil
        }
        guard let own = times[series.device] else { return time }
        return own[index]
    }

    /// Whether the device reports, but not this metric. A probe that has never failed misses no series of states.
    package func misses(_ series: Series) -> Bool {
        let origin = StateWord.origin(of: series.metric)
        return devices[series.device]?.metrics.contains { $0 == series.metric || $0 == origin } == false
    }
}
