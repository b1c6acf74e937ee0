import HTTPServer
import Ports
import Telemetry

/// Resolves a search by names into series, so that the store can apply it to all its rows.
extension Handlers {
    /// - Returns: nil if the query has no `place`, `label` or `q`.
    func selection(_ query: Query, names: NameCatalogue) async throws -> SeriesSelection? {
        guard var filter = try NameFilter(query, names: names) else { return nil }
        var found = SeriesSelection()
        if filter.matchesUnnamed {
            for (device, metrics) in try await knownAndNamed(names) { filter.select(device, metrics, into: &found) }
        } else {
            for (device, _) in names.devices { filter.select(device, [], into: &found) }
        }
        return found
    }

    /// The devices and metrics that have reported or have a name.
    func knownAndNamed(_ names: NameCatalogue) async throws -> [DeviceID: Set<Metric>] {
        var devices = try await knownDevices()
        for (device, own) in names.devices where own.hasNames {
            devices[device, default: []].formUnion(own.metrics.keys)
        }
        return devices
    }

    /// The stored devices with their metrics, up to `HTTPLimits.devicesLimitMax`.
    func knownDevices() async throws -> [DeviceID: Set<Metric>] {
        var devices: [DeviceID: Set<Metric>] = [:]
        var after: DeviceID?
        repeat {
            try Task.checkCancellation()
            let page = try await page(after: after, limit: .max)
            for row in page { devices[row.device] = Set(row.metrics) }
            after = page.count < HTTPLimits.devicesPageMax ? nil : page.last?.device
        } while after != nil && devices.count < HTTPLimits.devicesLimitMax
        return devices
    }
}
