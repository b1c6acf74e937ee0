import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `GET /protection`: series without a limit, limits without a series, and alarms that would reach nobody.
struct GetProtection {
    private static let gapsMax = 10_000

    let handlers: Handlers

    func answer(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let countMax = try query.integer("limit", in: 1...Self.gapsMax) ?? Self.gapsMax
        let area = Selector(places: query.text("place").map { [Place(handlers.today($0))] })
        // Whether a limit works depends on the whole plant, so a person's places select among the results.
        let view = handlers.node as? PlaceView
        let node = view?.node ?? handlers.node
        let (protection, inventory) = try await survey(node)
        let gaps = protection.gaps(in: inventory) { area.covers(place: $0) && view?.has($0) ?? true }
        let names = node.names
        var json = JSONWriter()
        json.object { json in
            json.key("gaps")
            json.array(Array(gaps.prefix(countMax))) { $0.write($1, names) }
            json.key("total")
            json.value(gaps.count)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// Without all names and devices, a limit that works would look idle.
    private func survey(_ node: any NodeService) async throws(Problem) -> (Protection, Inventory) {
        guard node.names.isKnown else { throw .namesUnread }
        let inventory = await LossReport.inventory(of: nil, handlers)
        guard inventory.isWhole else {
            throw .retryLater(
                .storeUnavailable, "some nodes did not list their devices: retry this request later",
                seconds: HTTPLimits.retryAfterSeconds)
        }
        do {
            let plant = try await handlers.plant.freshPlant()
            return (Protection(plant, hearing: handlers.settings.hearing(plant)), inventory)
        } catch {
            throw handlers.problem(of: error)
        }
    }
}

extension JSONWriter {
    fileprivate mutating func write(_ gap: Protection.Gap, _ names: NameCatalogue) {
        let (what, device, metric, limit): (String, DeviceID?, Metric, AlarmLimit?) =
            switch gap {
            case .nobody(let series, let limit, _, _): ("nobody", series.device, series.metric, limit)
            case .idleLimit(let limit): ("idle_limit", limit.device, limit.metric, limit)
            case .noSilence(let series, let limit): ("no_silence", series.device, series.metric, limit)
            case .noLimit(let series): ("no_limit", series.device, series.metric, nil)
            }
        object { json in
            json.member("what", what)
            json.key("device_id")
            json.value(device?.text)
            json.member("type", metric.text)
            json.member("device_name", device.flatMap { names[$0].name })
            json.member("place", device.map { names[$0].place } ?? limit?.place)
            json.member("limit", limit?.id)
            if case .nobody(_, _, let hours, let fallback) = gap {
                json.member("hours", hours.texts)
                json.member("fallback", fallback)
            }
            json.key("fault")
            json.value(gap.isFault)
        }
    }
}
