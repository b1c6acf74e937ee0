import Telemetry

/// What a fact is about. Its texts are stored, and compared as bytes.
package struct FactKey: Hashable, Comparable, Sendable {
    /// A node keeps and hands on the kinds of later releases without knowing them.
    package let kind: String
    /// The id of a device, a limit, a person and so on.
    package let subject: String
    package let metric: String
    package let field: String

    package init(_ kind: String, _ subject: String, metric: String = "", field: String = "") {
        (self.kind, self.subject, self.metric, self.field) = (kind, subject, metric, field)
    }

    package var texts: [String] { [kind, subject, metric, field] }

    package static func == (one: FactKey, other: FactKey) -> Bool {
        ByteOrder.areEqual(one.field, other.field) && ByteOrder.areEqual(one.metric, other.metric)
            && ByteOrder.areEqual(one.subject, other.subject) && ByteOrder.areEqual(one.kind, other.kind)
    }

    /// See `ByteText`. It saves a dictionary four rounds of SipHash.
    package func _rawHashValue(seed: Int) -> Int {
        func hash(_ text: String, _ seed: Int) -> Int { DeviceID(unchecked: text)._rawHashValue(seed: seed) }
        return hash(field, hash(metric, hash(subject, hash(kind, seed))))
    }

    package static func < (one: FactKey, other: FactKey) -> Bool {
        func order(_ one: String, _ other: String) -> Bool? {
            ByteOrder.areEqual(one, other) ? nil : ByteOrder.precedes(one, other)
        }
        return order(one.kind, other.kind) ?? order(one.subject, other.subject) ?? order(one.metric, other.metric)
            ?? ByteOrder.precedes(one.field, other.field)
    }
}

/// One setting of the plant, as stores, disks and peers hold it (docs/develop/decisions/0064).
package struct Fact: Hashable, Sendable {
    package let key: FactKey
    /// Empty once the setting was removed. The fact stays, so that no older copy brings the setting back.
    package let value: FactValue
    package let version: Int64

    /// A database can add up eight million digests of this size.
    private static let digestBits: UInt64 = 40

    package init(_ key: FactKey, _ value: FactValue, version: Int64) {
        (self.key, self.value, self.version) = (key, value, version)
    }

    /// The one rule by which copies are joined. Of equal versions a removal wins, and else any that all agree on.
    package func outdates(_ other: Fact?) -> Bool {
        guard let other else { return true }
        return version == other.version ? value < other.value : version > other.version
    }

    /// Sums of digests are stored: never change this hash.
    package var digest: Int64 {
        var hash = FNV1a(seed: UInt64(bitPattern: version))
        for text in [key.kind, key.subject, key.metric, key.field, value.text] { hash.combine(text.utf8) }
        return Int64(SeededGenerator.mixed(hash.value) >> (64 - Self.digestBits))
    }
}
