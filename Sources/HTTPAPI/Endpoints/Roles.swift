import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// The roles of series. A person sets them with the metric's names, and `GET /roles` lists those given by pattern.
extension Handlers {
    func getRoles(_: Call) throws(Problem) -> Answer {
        let names = node.names
        guard names.isKnown else { throw .namesUnread }
        var json = JSONWriter()
        json.array(names.roles.rules) { json, rule in
            json.object {
                $0.member("devices", rule.devices.text)
                $0.member("type", rule.metrics.text)
                $0.member("role", rule.role.rawValue)
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
