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

    /// Checks the `role` of a patch. A star in the device or the metric makes it a rule.
    func roleField(of series: Series, in patch: JSONObject) throws(Problem) -> NameField {
        let role = patch.isRemoval("role") ? nil : try patch.text("role")
        if let role, SeriesRole(rawValue: role) == nil {
            throw JSONObject.bad("role", "must be watched, stored or dropped")
        }
        guard (series.device.text + series.metric.text).contains("*") else { return .role(series.metric) }
        let others = node.names.roles.rules.count {
            $0.devices.text != series.device.text || $0.metrics.text != series.metric.text
        }
        guard role == nil || others < RoleRule.countMax else {
            throw Problem(
                kind: .conflict, detail: "there are \(RoleRule.countMax) roles by pattern already: remove some")
        }
        return .roleRule(series.metric)
    }
}
