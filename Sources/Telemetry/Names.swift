/// Text that is compared, hashed and sorted by its UTF-8 bytes. `String` uses canonical equivalence, which would merge
/// two devices whose names differ only in whether `é` is one scalar or two.
package protocol ByteText: Hashable, Comparable, Sendable, CustomStringConvertible {
    var text: String { get }
}

extension ByteText {
    package static func == (lhs: Self, rhs: Self) -> Bool { ByteOrder.areEqual(lhs.text, rhs.text) }

    package func hash(into hasher: inout Hasher) { ByteOrder.hash(text, into: &hasher) }

    /// `Dictionary` and `Set` call this, and every reading passes several of them.
    package func _rawHashValue(seed: Int) -> Int { NameHash.of(text, seed: seed) }

    package static func < (lhs: Self, rhs: Self) -> Bool { ByteOrder.precedes(lhs.text, rhs.text) }

    package var description: String { text }
}

/// A name chosen by a device.
package protocol ByteName: ByteText {
    static var utf8CountMax: Int { get }
    init(unchecked text: String)
}

extension ByteName {
    /// - Returns: nil unless 1 to `utf8CountMax` bytes of UTF-8 without control characters (C0, DEL, C1).
    package init?(_ text: String) {
        let count = text.utf8.count
        guard count >= 1, count <= Self.utf8CountMax else { return nil }
        for scalar in text.unicodeScalars where scalar.value < 0x20 || (0x7F...0x9F).contains(scalar.value) {
            return nil
        }
        self.init(unchecked: text)
    }
}

/// The name of the device that sent a reading.
package struct DeviceID: ByteName {
    package static let utf8CountMax = 128
    package let text: String

    /// Skips validation, for names read back from the log or the store.
    package init(unchecked text: String) {
        self.text = text
    }

    /// The device's own key, for a table of devices.
    package var key: SeriesKey { SeriesKey(hash: NameHash.of(text)) }
}

/// The measured quantity, such as `temperature` or `humidity`. The API calls it `type`.
package struct Metric: ByteName {
    package static let utf8CountMax = 128
    package let text: String

    /// Skips validation, for names read back from the log or the store.
    package init(unchecked text: String) {
        self.text = text
    }

    /// `cpu` for `cpu[3]`: the instances of a family share one model. Nil for a name of any other form.
    package var family: Metric? { familyBytes.map { Metric(unchecked: String(decoding: $0, as: UTF8.self)) } }

    /// A test that is much faster than asking for the family.
    package var mayBeInstance: Bool { text.utf8.last == UInt8(ascii: "]") }

    /// The name of the family, without the allocation that a copy may need.
    package var familyBytes: Substring.UTF8View? {
        let bytes = text.utf8
        guard mayBeInstance, let bracket = bytes.firstIndex(of: UInt8(ascii: "[")),
            bracket != bytes.startIndex
        else { return nil }
        return bytes[..<bracket]
    }
}

/// One metric of one device: the unit of scoring state, of order, and of history.
@usableFromInline package struct Series: Hashable, Comparable, Sendable {
    package let device: DeviceID
    package let metric: Metric
    /// Computed once, so that no later stage hashes the names again.
    package let key: SeriesKey

    package init(device: DeviceID, metric: Metric) {
        self.init(device: device, metric: metric, hashes: (NameHash.of(device.text), NameHash.of(metric.text)))
    }

    /// - Parameter hashes: Those of the names' bytes, by the `NameHash` of `processSecret`.
    package init(device: consuming DeviceID, metric: consuming Metric, hashes: (device: UInt64, metric: UInt64)) {
        self.device = device
        self.metric = metric
        key = SeriesKey(hash: SeededGenerator.mixed(hashes.metric &+ SeededGenerator.mixed(hashes.device)))
    }

    @usableFromInline package static func == (lhs: Series, rhs: Series) -> Bool {
        lhs.key == rhs.key && lhs.device == rhs.device && lhs.metric == rhs.metric
    }

    @usableFromInline package func hash(into hasher: inout Hasher) { hasher.combine(key) }

    /// See `ByteText`. Unlike `hashValue`, this costs no SipHash.
    @usableFromInline package func _rawHashValue(seed: Int) -> Int { key._rawHashValue(seed: seed) }

    @usableFromInline package static func < (lhs: Series, rhs: Series) -> Bool {
        if lhs.device == rhs.device { return lhs.metric < rhs.metric }
        return lhs.device < rhs.device
    }
}

/// Descriptions leave the key out, because it differs between processes.
extension Series: CustomReflectable {
    @usableFromInline package var customMirror: Mirror {
        Mirror(self, children: ["device": device, "metric": metric], displayStyle: .struct)
    }
}

/// A hash that stands for a series in this process. It replaces the names in tables that can bear a rare collision.
@usableFromInline package struct SeriesKey: Hashable, Sendable {
    /// Never 0.
    @usableFromInline package let hash: UInt64

    init(hash: UInt64) {
        self.hash = max(1, hash)
    }

    @usableFromInline package func _rawHashValue(seed: Int) -> Int {
        Int(truncatingIfNeeded: SeededGenerator.mixed(hash &+ UInt64(truncatingIfNeeded: seed)))
    }
}
