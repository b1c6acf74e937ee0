package typealias DeviceMap<Value: Hashable & Sendable> = SplitMap<DeviceID, Value>

/// A dictionary that many readers share. A large one is split into parts, so that a change copies one part and leaves the
/// others shared.
@usableFromInline package struct SplitMap<Key: Hashable & Sendable, Value: Hashable & Sendable>: Sendable {
    private static var unsplitMax: Int { 64 }

    /// None while the map is empty. Then one, and one for each `UInt8` once the map has outgrown `unsplitMax`.
    @usableFromInline var parts: [[Key: Value]] = []
    @usableFromInline package internal(set) var count = 0

    package init(_ values: [Key: Value] = [:]) {
        for (key, value) in values { self[key] = value }
    }

    @inlinable package var isEmpty: Bool { count == 0 }
    package var keys: [Key] { parts.flatMap(\.keys) }
    package var values: [Value] { parts.flatMap(\.values) }

    @inlinable package subscript(key: Key) -> Value? {
        get { isEmpty ? nil : parts[part(of: key)][key] }
        set {
            guard let newValue else { return _ = removeValue(forKey: key) }
            if parts.count <= 1 { makeRoom() }
            if parts[part(of: key)].updateValue(newValue, forKey: key) == nil { count += 1 }
        }
    }

    /// Changes a value without copying it, and adds it first if it is missing.
    @inlinable package mutating func update<Result>(
        _ key: Key, default missing: @autoclosure () -> Value, _ change: (inout Value) -> Result
    ) -> Result {
        if parts.count <= 1 { makeRoom() }
        let number = part(of: key)
        count -= parts[number].count
        defer { count += parts[number].count }
        return change(&parts[number][key, default: missing()])
    }

    @inlinable package mutating func removeValue(forKey key: Key) -> Value? {
        guard !isEmpty, let old = parts[part(of: key)].removeValue(forKey: key) else { return nil }
        count -= 1
        if isEmpty { parts = [] }
        return old
    }

    /// The keys that only one map has, or both with different values. The parts that they share cost nothing.
    package func keys(differingFrom other: Self) -> [Key] {
        guard parts.count == other.parts.count else {
            return keys.filter { self[$0] != other[$0] } + other.keys.filter { self[$0] == nil }
        }
        var found: [Key] = []
        for (own, theirs) in zip(parts, other.parts) where own != theirs {
            for (key, value) in own where theirs[key] != value { found.append(key) }
            for key in theirs.keys where own.index(forKey: key) == nil { found.append(key) }
        }
        return found
    }

    /// Names have a `_rawHashValue` that is much faster than `hashValue`. A dictionary uses its lowest bits.
    @inlinable func part(of key: Key) -> Int {
        parts.count == 1 ? 0 : Int(UInt8(truncatingIfNeeded: key._rawHashValue(seed: 0) >> 24))
    }

    @usableFromInline mutating func makeRoom() {
        if isEmpty { parts = [[:]] }
        guard count >= Self.unsplitMax else { return }
        let whole = exchange(&parts, with: Array(repeating: [:], count: Int(UInt8.max) + 1))[0]
        for (key, value) in whole { parts[part(of: key)][key] = value }
    }
}

extension SplitMap: Hashable, Sequence {
    @usableFromInline package static func == (one: Self, other: Self) -> Bool {
        guard one.count == other.count else { return false }
        return one.parts.count == other.parts.count ? one.parts == other.parts : one.keys(differingFrom: other).isEmpty
    }

    @usableFromInline package func hash(into hasher: inout Hasher) {
        hasher.combine(reduce(0) { $0 &+ [$1.key.hashValue, $1.value.hashValue].hashValue })
    }

    @inlinable package func makeIterator() -> FlattenSequence<[[Key: Value]]>.Iterator { parts.joined().makeIterator() }
}
