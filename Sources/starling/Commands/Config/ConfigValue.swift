import Formats
import Ports
import Telemetry

/// A mistake in a configuration.
struct ConfigFault: Error, Equatable, CustomStringConvertible {
    /// `line 7`, or a path such as `limits[2].high`.
    let place: String
    let reason: String

    var description: String { "\(place): \(reason)" }
}

/// A part of a configuration that knows its place, for errors.
struct ConfigValue {
    let tree: JSONTree
    var place = ""
    /// A node's answer may have members that this program does not know.
    var isFromNode = false

    func fault(_ reason: String) -> ConfigFault {
        ConfigFault(place: place.isEmpty ? "the file" : place, reason: reason)
    }

    var isNull: Bool { tree == .null }

    /// - Returns: nil if the member is absent.
    subscript(key: String) -> ConfigValue? { tree[key].map { member(key, $0) } }

    /// - Returns: nil if the member is absent or null.
    func given(_ key: String) -> ConfigValue? { self[key].flatMap { $0.isNull ? nil : $0 } }

    func required(_ key: String) throws(ConfigFault) -> ConfigValue {
        guard let value = given(key) else { throw member(key, .null).fault("is missing") }
        return value
    }

    private func member(_ key: String, _ value: JSONTree) -> ConfigValue {
        ConfigValue(tree: value, place: place.isEmpty ? key : "\(place).\(key)", isFromNode: isFromNode)
    }

    func members() throws(ConfigFault) -> [(key: String, value: ConfigValue)] {
        guard case .object(let members) = tree else { throw fault("must be an object in { }") }
        var seen: Set<[UInt8]> = []
        for own in members where !seen.insert(Array(own.key.utf8)).inserted {
            throw member(own.key, own.value).fault("is there twice")
        }
        return members.map { ($0.key, member($0.key, $0.value)) }
    }

    /// A misspelt member would silently set nothing.
    func allow(_ keys: String...) throws(ConfigFault) { try allow(keys) }

    func allow(_ keys: [String]) throws(ConfigFault) {
        for (key, value) in try members() where !isFromNode && !keys.contains(key) {
            throw value.fault("is unknown; expected one of \(keys.joined(separator: ", "))")
        }
    }

    /// Reads a list in which no two items may have the same `identity`.
    func list<Item>(
        _ read: (ConfigValue) throws(ConfigFault) -> Item, identity: (Item) -> String
    ) throws(ConfigFault) -> [Item] {
        var (items, places): ([Item], [[UInt8]: String]) = ([], [:])
        for value in try elements() {
            let item: Item
            do { item = try read(value) } catch {
                // People find an item by its id sooner than by its number.
                guard let id = (value.tree["id"] ?? value.tree["device_id"])?.text else { throw error }
                throw ConfigFault(place: "\(error.place) (\(id))", reason: error.reason)
            }
            if let first = places.updateValue(value.place, forKey: Array(identity(item).utf8)), !isFromNode {
                throw value.fault("'\(identity(item))' is also in \(first)")
            }
            items.append(item)
        }
        return items
    }

    func elements() throws(ConfigFault) -> [ConfigValue] {
        guard case .array(let elements) = tree else { throw fault("must be a list in [ ]") }
        return elements.enumerated().map { ConfigValue(tree: $1, place: "\(place)[\($0)]", isFromNode: isFromNode) }
    }

    func text() throws(ConfigFault) -> String {
        guard let text = tree.text else { throw fault("must be a text in double quotes") }
        return text
    }

    func number() throws(ConfigFault) -> Double {
        guard case .number(let number) = tree else { throw fault("must be a number such as 7.5, without quotes") }
        return number
    }

    func name<Name: ByteName>(_: Name.Type) throws(ConfigFault) -> Name {
        guard let name = Name(try text()) else {
            throw fault("must be 1 to \(Name.utf8CountMax) bytes without control characters")
        }
        return name
    }
}

extension ConfigValue: WrittenObject {
    func text(_ name: String) throws(ConfigFault) -> String? { try given(name)?.text() }
    func number(_ name: String) throws(ConfigFault) -> Double? { try given(name)?.number() }

    func words(_ name: String) throws(ConfigFault) -> [String]? {
        guard let value = given(name) else { return nil }
        if let one = value.tree.text { return [one] }
        return try value.elements().map { item throws(ConfigFault) in try item.text() }
    }

    func object(_ name: String, of members: [String]) throws(ConfigFault) -> ConfigValue? {
        try given(name)?.allow(members)
        return given(name)
    }

    func fault(in name: String, _ reason: String) -> ConfigFault { member(name, .null).fault(reason) }
}
