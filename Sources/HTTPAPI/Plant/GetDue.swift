import HTTPServer
import HTTPTypes
import Plant
import Ports
import Reports
import Telemetry

/// `GET /due`: the calibrations and services, the most urgent first.
struct GetDue {
    let handlers: Handlers

    func answer(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let (device, place) = (try query.device(), query.text("place").map { Place(handlers.today($0)) })
        let plant = try await handlers.asking { () async throws(StoreError) in try await handlers.plant.freshPlant() }
        let found = await DueSearch(handlers.node, in: plant).find {
            device ?? $0 == $0 && place?.contains(plant.names[$0].place) ?? true
        }
        guard found.isWhole else { throw handlers.problem(of: StoreError(.unavailable, "a list would lack entries")) }
        var json = JSONWriter()
        json.array(found.all) { write($1, plant.names[$1.series.device], to: &$0) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    private func write(_ due: Due, _ names: DeviceNames, to json: inout JSONWriter) {
        json.object { json in
            json.member("device_id", due.series.device.text)
            json.member("device_name", names.name)
            json.member("place", names.place)
            json.member("state", due.state.rawValue)
            switch due.what {
            case .calibration(let date, let daysLeft):
                json.member("what", "calibration")
                json.member("calibrated", names.text(.calibrated))
                json.member("due", date)
                json.key("days_left")
                json.value(daysLeft)
            case .service(let every, _, let since), .uncounted(let every, let since):
                json.member("what", "service")
                json.member("type", due.series.metric.text)
                json.member("type_name", names.metrics[due.series.metric]?.name)
                json.member("every_hours", every)
                if case .service(_, let hours, _) = due.what { json.member("hours", hours) }
                json.member("serviced", since.description)
            }
        }
    }
}
