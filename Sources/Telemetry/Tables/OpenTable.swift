/// An open-addressing hash table of indices (linear probing, at most half full). The caller stores the keys.
@usableFromInline package struct OpenTable: Sendable {
    /// Each bucket holds an index plus 1, or 0 if empty. The count is a power of two.
    @usableFromInline var places: [UInt32]
    private var count = 0

    private static let smallest = [UInt32](repeating: 0, count: 16)

    package init(reserving count: Int = 0) {
        var size = Self.smallest.count
        while size < count * 2 { size *= 2 }
        places = size == Self.smallest.count ? Self.smallest : [UInt32](repeating: 0, count: size)
    }

    @inlinable @inline(__always) package func find(_ hash: UInt64, where isKey: (Int) -> Bool) -> Int? {
        let mask = places.count - 1
        var place = Int(truncatingIfNeeded: hash) & mask
        while places[place] != 0 {
            let index = Int(places[place]) - 1
            if isKey(index) { return index }
            place = (place + 1) & mask
        }
        return nil
    }

    /// - Parameter hashOf: The hash of an index that was inserted before.
    package mutating func insert(_ index: Int, hash: UInt64, hashOf: (Int) -> UInt64) {
        count += 1
        if count * 2 > places.count { grow(hashOf) }
        put(UInt32(index + 1), hash: hash)
    }

    private mutating func grow(_ hashOf: (Int) -> UInt64) {
        let old = exchange(&places, with: [UInt32](repeating: 0, count: places.count * 2))
        for place in old where place != 0 { put(place, hash: hashOf(Int(place) - 1)) }
    }

    private mutating func put(_ value: UInt32, hash: UInt64) {
        let mask = places.count - 1
        var place = Int(truncatingIfNeeded: hash) & mask
        while places[place] != 0 { place = (place + 1) & mask }
        places[place] = value
    }
}
