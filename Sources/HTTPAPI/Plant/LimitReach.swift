import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// Says which series a limit covers, so that no client has to match patterns and places.
struct LimitReach {
    let handlers: Handlers

    /// `GET /limits?device_id=`. A metric counts as soon as it has a name, or the replaced device has sent it.
    func limits(of device: DeviceID) async throws -> Answer {
        let plant = try await handlers.asking { () async throws(StoreError) in try await handlers.plant.freshPlant() }
        var metrics: Set<Metric> = []
        for own in plant.names.fittings.ancestry(of: device) where isVisible(device) {
            var query = LatestQuery()
            (query.all, query.device) = (true, own)
            let sent = await handlers.node.readings.latest(query).devices.flatMap { $0.metrics.map(\.metric) }
            let stored = (try? await handlers.node.fleet.device(own))?.metrics ?? []
            metrics.formUnion(sent + stored + plant.names[own].metrics.keys)
        }
        var covered: [String: [Metric]] = [:]
        for metric in metrics.sorted() {
            for limit in plant.limitIndex.limits(of: Series(device: device, metric: metric)) {
                covered[limit.id, default: []].append(metric)
            }
        }
        let converted = ConvertedLimit.all(of: device, covered: covered, in: plant)
        var json = JSONWriter()
        json.array(covered.keys.sorted().compactMap(plant.limit)) {
            $0.write(
                plant.today($1), covers: covered[$1.id]?.count ?? 0, metrics: covered[$1.id],
                converted: converted[$1.id])
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// `GET /coverage`: what a limit would cover.
    func coverage(_ call: Call) async throws -> Answer {
        let query = try call.query()
        guard let type = try query.metric() else { throw Problem.badParameter("type", "is missing") }
        let limit = AlarmLimit(
            id: "", metric: type, devices: GlobPattern(escaped: query.text("devices") ?? "*"),
            place: query.text("place"),
            low: nil, high: nil, states: query.text("is").map { [$0] } ?? [])
        var index = handlers.plant.plant.limitIndex
        index.add(limit)
        var active = LatestQuery()
        active.device = try query.device()
        active.all = active.device != nil
        let devices = await handlers.node.readings.latest(active).devices
        let count = devices.count { one in
            one.metrics.contains {
                index.limits(of: Series(device: one.device, metric: $0.metric)).contains { $0.id.isEmpty }
            }
        }
        return handlers.secret { json in
            json.key("devices")
            json.value(count)
            json.key("of")
            json.value(devices.count)
        }
    }

    private func isVisible(_ device: DeviceID) -> Bool { (handlers.node as? PlaceView)?.has(device) ?? true }
}
