import Formats
import Foundation
import HTTPClient
import Plant
import Ports
import Telemetry

/// The edits that bring a flock from its configuration to that of a file.
struct ConfigPlan {
    /// The words for each difference, with the `FactKey.field` of its setting.
    typealias Words = [(field: String, text: String)]

    struct Change {
        enum What: String { case device, metric, limit, receiver }

        let title: String
        var words: Words
        let what: What
        let id: String
        var type: String?
        /// Nil removes a limit.
        let body: [UInt8]?

        var text: String { "\(title): \(words.map(\.text).joined(separator: ", "))" }

        func key(of field: String) -> FactKey {
            let kind =
                what == .limit ? AlarmLimit.kind : what == .receiver ? SetupKind.receiver.rawValue : NameEntry.kind
            return FactKey(kind, id, metric: type ?? "", field: field)
        }

        /// The request that makes this change alone, for a node of 0.3.
        var method: HTTPCall.Method { body == nil ? .delete : what == .limit || what == .receiver ? .put : .patch }

        var path: String {
            switch what {
            case .device: DeviceLookup.path(of: id)
            case .metric: "/devices/-/metrics/-" + NodeClient.query([("device_id", id), ("type", type)])
            case .limit: "/limits/\(id)"
            case .receiver: "/receivers/\(ModelsRequest.encoded(id))"
            }
        }
    }

    private(set) var changes: [Change] = []
    /// The limits and roles by pattern that stay although the file does not have them.
    private(set) var others: [String] = []
    /// Those of the flock before the plan, by their ids.
    private let limits: [String: AlarmLimit]

    /// The body of `POST /changes`.
    var body: [UInt8] {
        JSONWriter.object { json in
            json.key("edits")
            json.array(changes) { json, change in
                json.object { json in
                    json.member("what", change.what.rawValue)
                    json.member("id", change.id)
                    json.member("type", change.type)
                    json.key("set")
                    if let body = change.body { json.value(json: body) } else { json.null() }
                }
            }
        }
    }

    /// A node of 0.3 takes the edits one by one. So receivers come first, whose rules only a node can check. Limits come
    /// after the places that they refer to, and an old limit goes only when the new ones are set.
    /// - Parameter removesOthers: Removes the limits and roles by pattern that the file does not have.
    init(from now: Configuration, to file: Configuration, removesOthers: Bool = false) throws(ConfigFault) {
        let strayRules = now.roles.filter { old in !file.roles.contains { $0.hasPatterns(of: old) } }
        let kept = Set(file.limits.map(\.id))
        limits = Dictionary(now.limits.map { ($0.id, $0) }) { $1 }
        let strayLimits = now.limits.filter { !kept.contains($0.id) }
        // The others count even if they go, because they go last.
        guard file.roles.count + strayRules.count <= RoleRule.countMax else {
            throw ConfigFault(place: "roles", reason: "with those of the node, they are more than \(RoleRule.countMax)")
        }
        guard file.limits.count + strayLimits.count <= AlarmLimit.countMax else {
            throw ConfigFault(
                place: "limits", reason: "with those of the node, they are more than \(AlarmLimit.countMax)")
        }
        try add(file.receivers, to: now.receivers)
        let rules = (
            old: now.roles.sorted(by: RoleRule.precedes),
            new: (file.roles + (removesOthers ? [] : strayRules)).sorted(by: RoleRule.precedes)
        )
        let known = Dictionary(now.devices.map { ($0.id, $0) }) { first, _ in first }
        for device in file.devices {
            let old = known[device.id] ?? Configuration.Device(id: device.id)
            add(device, to: old)
            let metrics = Dictionary(old.metrics.map { ($0.type, $0) }) { first, _ in first }
            for metric in device.metrics {
                let ruled = (rules.old.role(of: device.id, metric.type), rules.new.role(of: device.id, metric.type))
                add(metric, of: device.id, to: metrics[metric.type] ?? .init(type: metric.type), ruled: ruled)
            }
        }
        for rule in file.roles { set(rule, from: now.roles.first { $0.hasPatterns(of: rule) }?.role, to: rule.role) }
        changes += file.limits.map(change(to:)).filter { !$0.words.isEmpty }
        guard removesOthers else {
            others = strayLimits.map { "limit \($0.id)" } + strayRules.map(\.title)
            return
        }
        for rule in strayRules { set(rule, from: rule.role, to: nil) }
        changes += strayLimits.map {
            Change(title: "limit \($0.id)", words: [("", "removed")], what: .limit, id: $0.id, body: nil)
        }
    }

    /// What the node has made of the plan, by its answer to `POST /changes`.
    /// - Returns: nil if that is no such answer.
    func lines(after answer: JSONTree) -> [String]? {
        guard let kept = answer["unchanged"], let followed = answer["followed"], let listed = answer["restated"],
            let read = try? Configuration(answers: ["limits": listed])
        else { return nil }
        let unchanged = Set(kept.elements.map(FactKey.init(edit:)))
        let restated = Dictionary(read.limits.map { ($0.id, $0) }) { $1 }
        let own: [String] = changes.compactMap { planned in
            var made = planned
            if planned.what == .limit, let limit = restated[planned.id] { made = change(to: limit) }
            made.words.removeAll { unchanged.contains(planned.key(of: $0.field)) }
            return made.words.isEmpty ? nil : made.text
        }
        return own + followed.elements.map { "\(FactKey(edit: $0).title): follows these changes" }
    }

    private mutating func add(_ receivers: [Configuration.Receiver], to now: [Configuration.Receiver])
        throws(ConfigFault)
    {
        func rules(_ text: String) -> [String] {
            text.split { $0 == "," || $0.isNewline }.map { $0.trimmingCharacters(in: .whitespaces) }.filter {
                !$0.isEmpty
            }
        }
        for (index, receiver) in receivers.enumerated() {
            let namesakes = now.filter { $0.name == receiver.name }
            guard let old = namesakes.first(where: \.isStored) else {
                throw ConfigFault(
                    place: "receivers[\(index)] (\(receiver.name))",
                    reason: namesakes.isEmpty
                        ? "there is no such receiver; add it on the page first, because a file holds no address"
                        : "the nodes' settings define it; change its rules there")
            }
            // To name an heir changes nothing here. To name its metric does, because other devices may send that too.
            let alike = old.portableRules.map {
                zip(rules(old.rules), $0).map { RuleChoices($0, of: .device) == nil ? $0 : $1 }
            }
            guard ![rules(old.rules), alike].contains(rules(receiver.rules)) else { continue }
            changes.append(
                Change(
                    title: "receiver \(receiver.name)", words: [("", Self.words("rules", old.rules, receiver.rules))],
                    what: .receiver, id: receiver.name,
                    body: JSONWriter.object { $0.member("rules", receiver.rules) }))
        }
    }

    private mutating func add(_ device: Configuration.Device, to old: Configuration.Device) {
        var words: Words = []
        let body = JSONWriter.object { json in
            json.member("name", Self.changed("name", old.name, device.name, &words))
            json.member("place", Self.changed("place", old.place, device.place, &words))
            json.member("kind", Self.changed("kind", old.kind, device.kind, &words))
            guard let labels = device.labels else { return }
            var patch: [LabelKey: String] = [:]
            for key in Set(labels.keys).union((old.labels ?? [:]).keys).sorted() {
                patch[key] = Self.changed(
                    "label \(key)", as: NameField.label(key).stored.field, old.labels?[key], labels[key] ?? "", &words)
            }
            if !patch.isEmpty { json.write(labels: patch) }
        }
        patch("device \(device.id)", words, of: device.id.text, nil, body)
    }

    /// - Parameter ruled: The role that the rules give to the series, before and after the plan.
    private mutating func add(
        _ metric: Configuration.OfMetric, of device: DeviceID, to old: Configuration.OfMetric,
        ruled: (old: String?, new: String?)
    ) {
        var words: Words = []
        let body = JSONWriter.object { json in
            json.member("name", Self.changed("name", old.name, metric.name, &words))
            json.member("unit", Self.changed("unit", old.unit, metric.unit, &words))
            json.member("holds_for", Self.changed("holds_for", old.holdsFor, metric.holdsFor, &words))
            json.member("measures", Self.changed("measures", old.measures, metric.measures, &words))
            // A node does not say whether a role is the series' own or a rule's. If the rule changes, it is set anyway.
            if let role = metric.role {
                let (before, after) = (old.role ?? ruled.old, role.isEmpty ? ruled.new : role)
                if before != after || ruled.old != ruled.new {
                    let text = before == after ? "role stays \(after ?? "")" : Self.words("role", before, after)
                    words.append(("role", text))
                    json.key("role")
                    json.value(role.isEmpty ? nil : role)
                }
            }
            if let valid = metric.valid, valid != old.valid ?? nil {
                words.append(("valid", "valid \(Self.words(of: old.valid ?? nil)) → \(Self.words(of: valid))"))
                json.key("valid")
                json.write(valid)
            }
            if let formula = metric.formula, formula != old.formula ?? nil {
                words.append(("formula", "formula \(Self.words(of: old.formula ?? nil)) → \(Self.words(of: formula))"))
                json.key("formula")
                json.write(formula)
            }
            if let service = metric.service, service != old.service ?? nil {
                words.append(("service", "service \(Self.words(of: old.service ?? nil)) → \(Self.words(of: service))"))
                json.key("service")
                json.write(service)
            }
        }
        patch("device \(device), \(metric.type)", words, of: device.text, metric.type.text, body)
    }

    private mutating func set(_ rule: RoleRule, from old: SeriesRole?, to new: SeriesRole?) {
        guard old != new else { return }
        let body: JSONTree = ["role": new.map { .text($0.rawValue) } ?? .null]
        patch(
            rule.title, [("role rule", "\(old?.rawValue ?? "none") → \(new?.rawValue ?? "none")")],
            of: rule.devices.text, rule.metrics.text, body.bytes)
    }

    /// It has no words if the flock has the limit already.
    private func change(to limit: AlarmLimit) -> Change {
        let old = limits[limit.id]
        let body = JSONWriter.object { $0.writeMembers(of: limit) }
        let after = JSONTree(parsing: body[...]) ?? .null
        var words = after.members.map { "\($0.key) \(JSONLayout.line(of: $0.value))" }
        if let old {
            let before = JSONTree(parsing: JSONWriter.object { $0.writeMembers(of: old) }[...]) ?? .null
            words = Set((before.members + after.members).map(\.key)).sorted().compactMap { key in
                let (was, now) = (before[key].map(JSONLayout.line) ?? "none", after[key].map(JSONLayout.line) ?? "none")
                return was.utf8.elementsEqual(now.utf8) ? nil : "\(key) \(was) → \(now)"
            }
        }
        let text = (old == nil ? "new, with " : "") + words.joined(separator: ", ")
        return Change(
            title: "limit \(limit.id)", words: words.isEmpty ? [] : [("", text)], what: .limit, id: limit.id, body: body
        )
    }

    private mutating func patch(_ title: String, _ words: Words, of id: String, _ type: String?, _ body: [UInt8]) {
        guard !words.isEmpty else { return }
        changes.append(
            Change(title: title, words: words, what: type == nil ? .device : .metric, id: id, type: type, body: body))
    }

    /// - Returns: The text to send, or nil if the field stays.
    private static func changed(
        _ field: String, as stored: String? = nil, _ old: String?, _ new: String?, _ words: inout Words
    ) -> String? {
        guard let new, !new.utf8.elementsEqual((old ?? "").utf8) else { return nil }
        words.append((stored ?? field, Self.words(field, old, new)))
        return new
    }

    private static func words(_ field: String, _ old: String?, _ new: String?) -> String {
        "\(field) " + [old ?? "", new ?? ""].map { $0.isEmpty ? "none" : "\"\($0)\"" }.joined(separator: " → ")
    }

    private static func words(of formula: Formula?) -> String {
        guard let formula else { return "none" }
        let operands = formula.terms.map(\.words).joined(separator: " and ")
        return
            "\(formula.operation) of \(operands), times \(AlarmLimit.short(formula.scale)), plus \(AlarmLimit.short(formula.offset))"
    }

    private static func words(of service: ServicePlan?) -> String {
        var json = JSONWriter()
        json.write(service)
        return service == nil ? "none" : String(decoding: json.bytes, as: UTF8.self)
    }

    private static func words(of range: ValidRange?) -> String {
        guard let range else { return "none" }
        let (low, high) = (AlarmLimit.short(range.low), AlarmLimit.short(range.high))
        return range.low.isInfinite ? "up to \(high)" : range.high.isInfinite ? "from \(low)" : "\(low) to \(high)"
    }
}

extension RoleRule {
    fileprivate var title: String { "role of \(metrics.text) on \(devices.text)" }

    fileprivate func hasPatterns(of other: RoleRule) -> Bool {
        devices.text.utf8.elementsEqual(other.devices.text.utf8)
            && metrics.text.utf8.elementsEqual(other.metrics.text.utf8)
    }
}
