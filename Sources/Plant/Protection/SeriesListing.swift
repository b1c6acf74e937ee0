package import Ports
package import Telemetry

/// Asks the owners which series some devices have, whether those are active or not.
package enum SeriesListing {
    /// For more devices than these, one list of all costs less than a question for each.
    private static let askedSinglyMax = 32

    /// - Parameter devices: nil for all.
    package static func answers(for devices: Set<DeviceID>?, from node: any LatestService) async -> [LatestAnswer] {
        var query = LatestQuery()
        query.all = true
        guard let devices else { return [await node.latest(query)] }
        guard devices.count <= askedSinglyMax else { return [await node.latest(query).only(devices)] }
        return await withTaskGroup(of: LatestAnswer.self) { group in
            for device in devices {
                query.device = device
                group.addTask { [query] in await node.latest(query) }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
    }
}
