import HTTPServer
import HTTPTypes
import Plant
import Ports
import Reports
import Telemetry

/// Says which series a limit covers, so that no client has to match patterns and places.
struct LimitReach {
    /// A trial reads so many series, for so many microseconds back.
    private static let trialSeriesMax = 50
    private static let trialLength = 30 * CalendarUnit.day.length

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
        json.array(covered.keys.sorted().compactMap(plant.limit)) { json, limit in
            var shown = LimitJSON(plant.today(limit), covers: covered[limit.id]?.count ?? 0)
            (shown.metrics, shown.converted) = (covered[limit.id], converted[limit.id])
            shown.write(to: &json)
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
            low: nil, high: nil, states: query.text("is").map { [$0] } ?? [],
            clauses: LimitClauses(kind: query.text("kind")))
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

    /// `POST /coverage`: how often a limit would have rung lately. It changes nothing.
    func trial(_ call: Call) async throws -> Answer {
        let limit = try await LimitRoutes(handlers: handlers).limit(try call.query().text("id") ?? "", in: call)
        let plant = try await handlers.asking { () async throws(StoreError) in try await handlers.plant.freshPlant() }
        var index = plant.limitIndex
        if let old = plant.limit(limit.id) { index.remove(old) }
        index.add(limit)
        let devices = await SeriesListing.answers(for: plant.devices(under: [limit]), from: handlers.node.readings)
        let all = devices.flatMap(\.devices).filter { !plant.names.fittings.isTakenOut($0.device, lastHeard: $0.time) }
            .flatMap { one in one.metrics.map { Series(device: one.device, metric: $0.metric) } }.sorted()
        let covered = all.compactMap { series in
            index.limits(of: series).first { $0.id == limit.id }.map { (series, $0) }
        }
        let now = handlers.node.receiptTime()
        let (span, tried) = (now.advanced(byMicroseconds: -Self.trialLength)..<now, covered.prefix(Self.trialSeriesMax))
        let trials = try await handlers.asking { () async throws(StoreError) in
            try await ReportWriter(handlers.node, plant: handlers.plant).trial(of: Dictionary(tried) { $1 }, in: span)
        }
        return handlers.secret { json in
            json.writeEnds(of: span)
            json.member("covers", Double(covered.count))
            json.member("tried", Double(tried.count))
            json.member("alarms", Double(trials.reduce(0) { $0 + $1.alarmsCount }))
            json.key("series")
            json.array(trials) { json, trial in
                json.object {
                    $0.member("device_id", trial.series.device.text)
                    $0.member("type", trial.series.metric.text)
                    $0.member("alarms", Double(trial.alarmsCount))
                    $0.member("seconds_known", Double(trial.known) / 1e6)
                    $0.member("seconds_resting", Double(trial.resting) / 1e6)
                }
            }
        }
    }

    private func isVisible(_ device: DeviceID) -> Bool { (handlers.node as? PlaceView)?.has(device) ?? true }
}
