package import Ports

/// A kind of setting. A type that conforms is stored, copied to all nodes, audited and undone without further code.
///
/// A member called `place` follows its place to a new path, and one called `secret` stays out of the history.
package protocol PlantSetting: Sendable {
    /// It is stored: never rename.
    static var kind: String { get }

    var key: FactKey { get }
    /// It must have a member.
    var factValue: FactValue { get }

    /// - Returns: nil for a value that this release cannot read.
    init?(_ key: FactKey, _ value: FactValue)
}

extension PlantSetting {
    /// - Returns: nil also for a removed fact, and for one of another kind.
    package init?(_ fact: Fact?) {
        guard let fact, fact.key.kind == Self.kind, !fact.value.isRemoved else { return nil }
        self.init(fact.key, fact.value)
    }
}

/// The kinds whose types are in the target `Setup`, which has the ciphers for their secrets.
package enum SetupKind: String, CaseIterable, Sendable {
    case person, key, receiver, broker, link
    /// A random mark that the first change of the set-up leaves. It tells the store of another flock from an earlier state.
    case origin

    /// Whether facts of this kind must never get into another flock.
    var isPrivate: Bool { self == .person || self == .key || self == .origin }

    /// The subject of a person's fact. A phone capitalises the first letter by itself, so case does not count. Nor do
    /// characters that nobody sees.
    package static func folded(_ name: String) -> String {
        let seen = String(name.unicodeScalars.filter { !$0.properties.isDefaultIgnorableCodePoint })
        return seen.split(whereSeparator: \.isWhitespace).joined(separator: " ").lowercased()
    }
}

extension FactKey {
    package static let origin = FactKey(SetupKind.origin.rawValue, "")
    /// Whoever takes a new version of this fact forgets the names of deleted devices, which would else pile up.
    package static let sweep = FactKey("sweep", "")
}
