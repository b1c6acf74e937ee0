/// An open-addressing hash table of indices (linear probing, at most half full). The caller stores the keys.
@usableFromInline package struct OpenTable: Sendable {
    /// The low half of a key's hash, which spares the look at most other keys, and its index plus 1. Both are 0 in an
    /// empty bucket.
    @usableFromInline typealias Bucket = (hash: UInt32, place: UInt32)

    /// Their count is a power of two, and `mask` is one less.
    @usableFromInline var buckets: [Bucket]
    @usableFromInline var mask: Int
    private var count = 0

    private static let smallest = [Bucket](repeating: (0, 0), count: 16)

    package init(reserving count: Int = 0) {
        var size = Self.smallest.count
        while size < count * 2 { size *= 2 }
        buckets = size == Self.smallest.count ? Self.smallest : [Bucket](repeating: (0, 0), count: size)
        mask = size - 1
    }

    @inlinable @inline(__always) package func find(_ hash: UInt64, where isKey: (Int) -> Bool) -> Int? {
        let hash = UInt32(truncatingIfNeeded: hash)
        var number = Int(hash) & mask
        while case let bucket = buckets[number], bucket.place != 0 {
            if bucket.hash == hash, isKey(Int(bucket.place) - 1) { return Int(bucket.place) - 1 }
            number = (number + 1) & mask
        }
        return nil
    }

    /// Asks for the memory at which `find` begins.
    @inlinable @inline(__always) package func prefetch(_ hash: UInt64) {
        buckets.prefetchHead()
        buckets.prefetch(Int(truncatingIfNeeded: hash) & mask)
    }

    package mutating func insert(_ index: Int, hash: UInt64) {
        count += 1
        if count * 2 > buckets.count { grow() }
        put((UInt32(truncatingIfNeeded: hash), UInt32(index + 1)))
    }

    private mutating func grow() {
        let old = exchange(&buckets, with: [Bucket](repeating: (0, 0), count: buckets.count * 2))
        mask = buckets.count - 1
        for bucket in old where bucket.place != 0 { put(bucket) }
    }

    private mutating func put(_ bucket: Bucket) {
        var number = Int(bucket.hash) & mask
        while buckets[number].place != 0 { number = (number + 1) & mask }
        buckets[number] = bucket
    }
}
