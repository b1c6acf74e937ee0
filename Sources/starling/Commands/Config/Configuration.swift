import Formats
import Plant
import Ports
import Telemetry

/// What people have set on a flock, as a file holds it or as a node reports it.
///
/// In a file, nil leaves a field as it is, and an empty text removes it.
struct Configuration {
    struct Device {
        let id: DeviceID
        var name: String?
        var place: String?
        var kind: String?
        var labels: [LabelKey: String]?
        var metrics: [OfMetric] = []
    }

    struct OfMetric {
        let type: Metric
        var name: String?
        var unit: String?
        var role: String?
        /// `.some(nil)` removes the range.
        var valid: ValidRange??
        var formula: Formula??
        var service: ServicePlan??
        var holdsFor: String?
        var measures: String?
    }

    struct Receiver {
        let name: String
        var rules: String
        /// False for one from the nodes' settings, which no route changes.
        var isStored = true
        /// See `PortableRules`. Only a node reports them.
        var portableRules: [String]?
    }

    var limits: [AlarmLimit] = []
    var devices: [Device] = []
    var roles: [RoleRule] = []
    var receivers: [Receiver] = []

    /// Gives each place that has moved its path of today.
    /// - Returns: The new paths by the file's.
    mutating func follow(_ places: PlaceTree) -> [String: String] {
        var moved: [String: String] = [:]
        func today(_ path: String) -> String {
            if case let new = places.today(path), new != path { moved[path] = new }
            return moved[path] ?? path
        }
        for index in devices.indices { devices[index].place = devices[index].place.map(today) }
        limits = limits.map { $0.place.map(today) == $0.place ? $0 : places.today(of: $0) }
        for index in receivers.indices {
            let old = receivers[index].rules.split { $0 == "," || $0.isNewline }.map(String.init)
            let new = old.map { PlaceTree.rule($0, withPaths: today) }
            if new != old { receivers[index].rules = new.joined(separator: ", ") }
        }
        return moved
    }

    /// The file's text. It has one item a line where that fits, so that a change is a small difference.
    var text: [UInt8] {
        let rules = roles.sorted(by: RoleRule.precedes)
        let file = JSONWriter.object { json in
            json.key("limits")
            json.array(limits.sorted { $0.id < $1.id }) { json, limit in
                json.object {
                    $0.member("id", limit.id)
                    $0.writeMembers(of: limit)
                }
            }
            json.key("devices")
            json.array(devices.compactMap { $0.exported(under: rules) }) { $0.write($1) }
            json.key("roles")
            json.array(rules) { json, rule in
                json.object {
                    $0.member("devices", rule.devices.text)
                    $0.member("type", rule.metrics.text)
                    $0.member("role", rule.role.rawValue)
                }
            }
            json.key("receivers")
            json.array(receivers.filter(\.isStored)) { json, receiver in
                json.object {
                    $0.member("name", receiver.name)
                    $0.member("rules", receiver.portableRules?.joined(separator: ", ") ?? receiver.rules)
                }
            }
        }
        return JSONTree(parsing: file[...]).map { Array(JSONLayout.text(of: $0).utf8) } ?? file
    }
}

extension [RoleRule] {
    /// The role that these rules, sorted by precedence, give to a series.
    func role(of device: DeviceID, _ metric: Metric) -> String? {
        first { $0.selector.covers(metric, of: .init(device)) }?.role.rawValue
    }
}

extension Configuration.Device {
    /// A node reports the role that a rule gives as that of the series. The file leaves it to the rule.
    /// - Returns: nil if nothing is left that a person can set.
    fileprivate func exported(under rules: [RoleRule]) -> Self? {
        var device = self
        device.metrics = metrics.compactMap { metric in
            var metric = metric
            if metric.role == rules.role(of: id, metric.type) || (id.text + metric.type.text).contains("*") {
                metric.role = nil
            }
            let isEmpty =
                [metric.name, metric.unit, metric.role, metric.holdsFor, metric.measures].allSatisfy { $0 == nil }
                && metric.valid == nil
                && metric.formula == nil && metric.service == nil
            return isEmpty ? nil : metric
        }
        return name == nil && place == nil && kind == nil && labels == nil && device.metrics.isEmpty ? nil : device
    }
}

extension JSONWriter {
    /// The body of `PUT /limits/{id}`.
    mutating func writeMembers(of limit: AlarmLimit) {
        member("type", limit.metric.text)
        member("devices", limit.devices.text)
        member("place", limit.place)
        member("low", limit.low)
        member("high", limit.high)
        if !limit.states.isEmpty { member("is", limit.states) }
        member("hysteresis", limit.hysteresis)
        member("for", Mute.text(limit.patience))
        member("priority", limit.priority.name)
        limit.clauses.writeMembers(to: &self)
    }

    mutating func write(_ range: ValidRange?) {
        guard let range else { return null() }
        object { json in
            if range.low.isFinite { json.member("low", range.low) }
            if range.high.isFinite { json.member("high", range.high) }
        }
    }

    mutating func write(labels: [LabelKey: String]) {
        key("labels")
        object { json in
            for (key, value) in labels.sorted(by: { $0.key < $1.key }) {
                json.key(text: key.text)
                json.value(value)
            }
        }
    }

    fileprivate mutating func write(_ device: Configuration.Device) {
        object { json in
            json.member("device_id", device.id.text)
            json.member("name", device.name)
            json.member("place", device.place)
            json.member("kind", device.kind)
            if let labels = device.labels { json.write(labels: labels) }
            guard !device.metrics.isEmpty else { return }
            json.key("metrics")
            json.array(device.metrics) { json, metric in
                json.object { json in
                    json.member("type", metric.type.text)
                    json.member("name", metric.name)
                    json.member("unit", metric.unit)
                    json.member("role", metric.role)
                    json.member("holds_for", metric.holdsFor)
                    json.member("measures", metric.measures)
                    if let formula = metric.formula {
                        json.key("formula")
                        json.write(formula)
                    }
                    if let service = metric.service {
                        json.key("service")
                        json.write(service)
                    }
                    guard let valid = metric.valid else { return }
                    json.key("valid")
                    json.write(valid)
                }
            }
        }
    }
}
