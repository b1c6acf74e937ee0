/// Compares strings by their UTF-8 bytes, eight at a time, because sorting names dominates the cost of listing a fleet.
package enum ByteOrder {
    package static func precedes(_ one: String, _ other: String) -> Bool {
        withBytes(of: one, other) { one, other in
            guard let place = firstDifference(one, other) else { return one.count < other.count }
            return one[place] < other[place]
        } ?? one.utf8.lexicographicallyPrecedes(other.utf8)
    }

    /// For targets that are built without the optimiser, where a sort is many times slower.
    package static func sorted(_ texts: [String]) -> [String] { texts.sorted(by: precedes) }

    package static func areEqual(_ one: String, _ other: String) -> Bool {
        // Copies of one string have the same bits, and so do equal strings of up to 15 bytes.
        if unsafeBitCast(one, to: (Int, Int).self) == unsafeBitCast(other, to: (Int, Int).self) { return true }
        guard one.utf8.count == other.utf8.count else { return false }
        return withBytes(of: one, other) { firstDifference($0, $1) == nil } ?? one.utf8.elementsEqual(other.utf8)
    }

    static func hash(_ text: String, into hasher: inout Hasher) {
        let done: Void? = text.utf8.withContiguousStorageIfAvailable {
            hasher.combine(bytes: UnsafeRawBufferPointer($0))
        }
        if done == nil { for byte in text.utf8 { hasher.combine(byte) } }
        hasher.combine(0xFF as UInt8)  // a terminator, so that ("ab", "c") and ("a", "bc") differ
    }

    /// - Returns: nil if either string lacks contiguous UTF-8 storage.
    private static func withBytes(
        of one: String, _ other: String, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) -> Bool? {
        one.utf8.withContiguousStorageIfAvailable { one in
            other.utf8.withContiguousStorageIfAvailable { other in
                body(UnsafeRawBufferPointer(one), UnsafeRawBufferPointer(other))
            }
        }.flatMap(\.self)
    }

    /// - Returns: nil if one is a prefix of the other.
    private static func firstDifference(_ one: UnsafeRawBufferPointer, _ other: UnsafeRawBufferPointer) -> Int? {
        let count = min(one.count, other.count)
        var place = 0
        while place + 8 <= count {
            let difference =
                one.loadUnaligned(fromByteOffset: place, as: UInt64.self).littleEndian
                ^ other.loadUnaligned(fromByteOffset: place, as: UInt64.self).littleEndian
            if difference != 0 { return place + difference.trailingZeroBitCount / 8 }
            place += 8
        }
        while place < count {
            if one[place] != other[place] { return place }
            place += 1
        }
        return nil
    }
}
