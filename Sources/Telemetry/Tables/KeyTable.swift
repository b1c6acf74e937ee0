/// A small value for each series' key. A lookup reads one cache line, where a `Dictionary` reads three.
@usableFromInline package struct KeyTable<Value: BitwiseCopyable & Sendable>: Sendable {
    /// Open addressing with linear probing, at most three quarters full. An empty bucket has the hash 0.
    @usableFromInline var buckets: [(hash: UInt64, value: Value)] = []
    @usableFromInline package internal(set) var count = 0

    @inlinable package init() {}

    @inlinable package func contains(_ key: SeriesKey) -> Bool { self[key] != nil }

    /// Look before `updateValue` where most values stay. A write takes the cache line away from the other cores.
    @inlinable package subscript(key: SeriesKey) -> Value? {
        guard count > 0, case let bucket = buckets[place(of: key.hash)], bucket.hash != 0 else { return nil }
        return bucket.value
    }

    /// See `Prefetch`.
    @inlinable package func prefetch(_ key: SeriesKey) {
        if count > 0 { buckets.prefetch(Int(truncatingIfNeeded: key.hash) & (buckets.count - 1)) }
    }

    /// - Returns: The value that the key had before.
    @inlinable @discardableResult
    package mutating func updateValue(_ value: Value, forKey key: SeriesKey) -> Value? {
        if count * 4 >= buckets.count * 3 { grow(filler: value) }
        let place = place(of: key.hash)
        let old = buckets[place]
        buckets[place] = (key.hash, value)
        guard old.hash == 0 else { return old.value }
        count += 1
        return nil
    }

    /// The bucket that has the hash, or the empty one where it belongs.
    @inlinable func place(of hash: UInt64) -> Int {
        let mask = buckets.count - 1
        var place = Int(truncatingIfNeeded: hash) & mask
        while buckets[place].hash != 0, buckets[place].hash != hash { place = (place + 1) & mask }
        return place
    }

    @inlinable mutating func grow(filler: Value) {
        let old = buckets
        buckets = .init(repeating: (0, filler), count: max(16, old.count * 2))
        for bucket in old where bucket.hash != 0 { buckets[place(of: bucket.hash)] = bucket }
    }
}

/// A set of series' keys.
package typealias KeySet = KeyTable<Void>

extension KeySet {
    package init(_ keys: [SeriesKey]) {
        self.init()
        // Keys in the order of another table's buckets would pile up in a table that grows step by step.
        while keys.count * 4 > buckets.count * 3 { grow(filler: ()) }
        for key in keys { insert(key) }
    }

    package mutating func insert(_ key: SeriesKey) { updateValue((), forKey: key) }

    package func subtracting(_ other: KeySet) -> KeySet {
        let own = buckets.lazy.filter { $0.hash != 0 }.map { SeriesKey(hash: $0.hash) }
        return KeySet(Array(own.filter { !other.contains($0) }))
    }
}
