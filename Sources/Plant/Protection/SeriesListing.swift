package import Ports
package import Telemetry

/// Asks the owners which series some devices have, whether those are active or not.
package enum SeriesListing {
    /// - Parameter devices: nil for all.
    package static func answers(for devices: Set<DeviceID>?, from node: any LatestService) async -> [LatestAnswer] {
        var query = LatestQuery()
        (query.all, query.devices) = (true, devices)
        return devices?.isEmpty == true ? [] : [await node.latest(query)]
    }
}
