package import Ports
package import Telemetry

/// Asks the owners which series some devices have, whether those are active or not.
package enum SeriesListing {
    /// For more devices than these, the owners list all of theirs. This leaves them room for other calls.
    private static let askedSinglyMax = 256

    /// - Parameter devices: nil for all.
    package static func answers(for devices: Set<DeviceID>?, from node: any LatestService) async -> [LatestAnswer] {
        var query = LatestQuery()
        query.all = true
        guard let devices else { return [await node.latest(query)] }
        if devices.count <= askedSinglyMax {
            // The store stands in for an absent owner, but takes only a few questions at once.
            let answers = await ask(node, query, aboutEachOf: devices)
            if devices.count == 1 || answers.allSatisfy(\.missing.isEmpty) { return answers }
        }
        return [await node.latest(query).only(devices)]
    }

    private static func ask(_ node: any LatestService, _ query: LatestQuery, aboutEachOf devices: Set<DeviceID>) async
        -> [LatestAnswer]
    {
        await withTaskGroup(of: LatestAnswer.self) { group in
            var query = query
            for device in devices {
                query.device = device
                group.addTask { [query] in await node.latest(query) }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
    }
}
