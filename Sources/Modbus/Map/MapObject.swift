import Formats
import Foundation

/// One object of a register map. Its members may be texts, as the cells of a sheet and the fields of a form are.
struct MapObject {
    /// The member in which an object from a sheet has the line that it begins on.
    static let lineKey = "line"
    /// JSON's numbers from here on are rounded.
    static let exactMax = 0x1p53
    private static let durationUnits: KeyValuePairs<String, Double> = [
        "ms": 1e3, "s": 1e6, "m": 6e7, "h": 3.6e9, "d": 8.64e10,
    ]

    private let tree: JSONTree
    /// Names the object in errors.
    let place: String

    init(_ tree: JSONTree, at path: String, keys: [String]) throws(MapError) {
        self.tree = tree
        place = tree[Self.lineKey]?.text.map { "line \($0)" } ?? path
        guard case .object(let members) = tree else { throw MapError("\(place) must be an object") }
        if let unknown = members.first(where: { $0.key != Self.lineKey && !keys.contains($0.key) }) {
            throw wrong(String(unknown.key.prefix(40)), "is not known: use \(keys.joined(separator: ", "))")
        }
    }

    func wrong(_ key: String, _ reason: String) -> MapError { MapError("\(place): \(key) \(reason)") }

    /// Nil for a member that is missing, null or empty.
    subscript(key: String) -> JSONTree? { tree[key].flatMap { $0 == .null || $0 == .text("") ? nil : $0 } }

    static func text(of value: JSONTree) -> String? {
        guard case .number(let number) = value else { return value.text?.trimmingCharacters(in: .whitespaces) }
        return number.magnitude < exactMax ? Int64(exactly: number).map(String.init) ?? "\(number)" : "\(number)"
    }

    func optional<Value>(_ key: String, _ rule: String, _ parse: (String) -> Value?) throws(MapError) -> Value? {
        guard let member = self[key] else { return nil }
        guard let text = Self.text(of: member) else { throw wrong(key, rule) }
        guard let value = parse(text) else { throw wrong(key, "is '\(text.prefix(40))', but \(rule)") }
        return value
    }

    func required<Value>(_ key: String, _ rule: String, _ parse: (String) -> Value?) throws(MapError) -> Value {
        guard let value = try optional(key, rule, parse) else { throw wrong(key, "is missing: it \(rule)") }
        return value
    }

    func list(_ key: String) throws(MapError) -> [JSONTree] {
        guard case .array(let elements)? = self[key], !elements.isEmpty else {
            throw wrong(key, "must be a list with at least one entry")
        }
        return elements
    }

    func integer(_ key: String, in range: ClosedRange<Int>) throws(MapError) -> Int? {
        try optional(key, "must be a whole number from \(range.lowerBound) to \(range.upperBound)") {
            Self.integer($0).flatMap { range.contains($0) ? $0 : nil }
        }
    }

    /// The parser makes null of `NaN` too, so that is no way to ask for the default.
    func number(_ key: String) throws(MapError) -> Double? {
        guard tree[key] != .null else { throw wrong(key, "must be a number, or left out") }
        return try optional(key, "must be a number, without a mark between its thousands", Self.number)
    }

    /// Takes a decimal comma, unless that may separate thousands.
    static func number(_ text: String) -> Double? {
        let parts = text.replacing("−", with: "-").split(separator: ",", omittingEmptySubsequences: false)
        guard parts.count != 2 || parts[1].count != 3 || Int(parts[0]) == 0 else { return nil }
        return Double(parts.joined(separator: ".")).flatMap { $0.isFinite ? $0 : nil }
    }

    static func integer(_ text: String) -> Int? { number(text).flatMap { Int(exactly: $0) } }

    /// - Returns: Microseconds. A bare number means seconds.
    func duration(_ key: String, in range: ClosedRange<Int64>, _ words: String) throws(MapError) -> Int64? {
        try optional(key, "must be a duration \(words)") { text in
            let (suffix, factor) = Self.durationUnits.first { text.hasSuffix($0.key) } ?? ("", 1e6)
            let number = Self.number(text.dropLast(suffix.count).trimmingCharacters(in: .whitespaces))
            return number.flatMap { Int64(exactly: ($0 * factor).rounded()) }.flatMap { range.contains($0) ? $0 : nil }
        }
    }
}
