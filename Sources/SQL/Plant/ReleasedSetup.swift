import Foundation
import Plant
package import Ports
import Telemetry

/// Converts between facts and the one JSON document in which 0.3 keeps people, keys, receivers, the broker and maps.
package enum ReleasedSetup {
    private typealias Object = [String: Any]

    /// Where a kind stands in the document. The members that are not named here make up its secret.
    private struct Shape {
        let kind: SetupKind
        let home: String
        var texts: [String] = []
        var list: (name: String, member: String)?
    }

    private static let shapes: [Shape] = [
        Shape(kind: .person, home: "people", texts: ["name", "role"], list: ("places", "place")),
        Shape(kind: .key, home: "keys", texts: ["name"], list: ("devices", "device")),
        Shape(kind: .receiver, home: "receivers", texts: ["name"], list: ("rules", "rule")),
        Shape(kind: .broker, home: "broker", list: ("topics", "topic")),
        Shape(kind: .link, home: "links", texts: ["address", "map"]),
    ]
    private static let format = 3

    /// The facts' versions are those of the revisions in which they were changed or removed.
    /// - Returns: nil for a text that is no such document.
    package static func facts(in document: String) -> [Fact]? {
        guard let root = object(document), let origin = root["origin"] as? String else { return nil }
        var facts: [FactKey: Fact] = [.origin: Fact(.origin, FactValue([("id", origin)]), version: 1)]
        for (id, revision) in root["changedIn"] as? Object ?? [:] {
            let kind = String(id.prefix { $0 != "/" })
            let key = FactKey(kind, String(id.dropFirst(kind.count + 1)))
            guard SetupKind(rawValue: kind) != nil, let revision = (revision as? NSNumber)?.int64Value else { continue }
            facts[key] = Fact(key, .removed, version: PlantChange.id(at: revision))
        }
        for shape in shapes {
            for item in root[shape.home] as? [Object] ?? [root[shape.home] as? Object].compactMap(\.self) {
                let name = shape.texts.first.flatMap { item[$0] as? String } ?? ""
                let key = FactKey(shape.kind.rawValue, shape.kind == .person ? SetupKind.folded(name) : name)
                facts[key] = Fact(key, value(of: item, shape), version: facts[key]?.version ?? 0)
            }
        }
        return Array(facts.values)
    }

    static func document(of facts: [Fact]) throws -> String {
        let origin = facts.first { $0.key == .origin }?.value["id"] ?? ""
        var root: Object = ["version": format, "origin": origin, "forgottenThrough": 0]
        var changedIn: Object = [:]
        for shape in shapes {
            let own = facts.filter { $0.key.kind == shape.kind.rawValue }
            let items = own.filter { !$0.value.isRemoved }.map { item(of: $0.value, shape) }
            if shape.kind == .broker { root[shape.home] = items.first } else { root[shape.home] = items }
            for fact in own {
                let id = shape.kind == .broker ? fact.key.kind : "\(fact.key.kind)/\(fact.key.subject)"
                changedIn[id] = PlantChange.tick(of: fact.version)
            }
        }
        if (root["links"] as? [Object])?.isEmpty == true { root["links"] = nil }
        root["changedIn"] = changedIn
        return try text(root)
    }

    private static func value(of item: Object, _ shape: Shape) -> FactValue {
        var rest = item
        var members: [(name: String, text: String?)] = shape.texts.map { ($0, rest.removeValue(forKey: $0) as? String) }
        if let (name, member) = shape.list {
            members += (rest.removeValue(forKey: name) as? [String] ?? []).map { (member, $0) }
        }
        return FactValue(members + [(FactValue.secret, rest.isEmpty ? nil : try? text(rest))])
    }

    private static func item(of value: FactValue, _ shape: Shape) -> Object {
        var item = value[FactValue.secret].flatMap(object) ?? [:]
        for name in shape.texts { item[name] = value[name] }
        // A person of all places has no list.
        if let (name, member) = shape.list, shape.kind != .person || value[member] != nil {
            item[name] = value.list(member)
        }
        return item
    }

    private static func object(_ text: String) -> Object? {
        try? JSONSerialization.jsonObject(with: Data(text.utf8)) as? Object
    }

    private static func text(_ object: Object) throws -> String {
        String(decoding: try JSONSerialization.data(withJSONObject: object, options: .sortedKeys), as: UTF8.self)
    }
}
