/// A dictionary by device for values that many readers share. It is split into parts, so that a change copies one part
/// and leaves the others shared.
package struct DeviceMap<Value: Hashable & Sendable>: Hashable, Sendable, Sequence {
    private static var partsCount: Int { 256 }

    /// Empty while the map is, so that equal maps have equal parts.
    private var parts: [[DeviceID: Value]] = []
    package private(set) var count = 0

    package init(_ values: [DeviceID: Value] = [:]) {
        for (device, value) in values { self[device] = value }
    }

    package var isEmpty: Bool { parts.isEmpty }

    package subscript(device: DeviceID) -> Value? {
        get { isEmpty ? nil : parts[Self.part(of: device)][device] }
        set {
            guard let newValue else { return _ = removeValue(forKey: device) }
            if isEmpty { parts = Array(repeating: [:], count: Self.partsCount) }
            if parts[Self.part(of: device)].updateValue(newValue, forKey: device) == nil { count += 1 }
        }
    }

    package mutating func removeValue(forKey device: DeviceID) -> Value? {
        guard !isEmpty, let old = parts[Self.part(of: device)].removeValue(forKey: device) else { return nil }
        count -= 1
        if count == 0 { parts = [] }
        return old
    }

    package func makeIterator() -> FlattenSequence<[[DeviceID: Value]]>.Iterator { parts.joined().makeIterator() }

    private static func part(of device: DeviceID) -> Int {
        Int(SeededGenerator.mixed(FNV1a.hash(device.text, seed: 0)) % UInt64(partsCount))
    }
}
