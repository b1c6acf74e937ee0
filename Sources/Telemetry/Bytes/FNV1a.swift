/// The 64-bit FNV-1a hash. Unlike `Hasher` it gives the same value in every process. It does not resist deliberate
/// collisions.
package struct FNV1a {
    package private(set) var value: UInt64

    package init(seed: UInt64 = 0) {
        value = 0xCBF2_9CE4_8422_2325 ^ seed
    }

    /// The hash of the text's UTF-8.
    package static func hash(_ text: String, seed: UInt64 = 0) -> UInt64 {
        var hash = FNV1a(seed: seed)
        var text = text
        text.withUTF8 { for byte in $0 { hash.add(byte) } }
        return hash.value
    }

    /// Adds one field and a terminator, so that ("ab", "c") and ("a", "bc") differ.
    package mutating func combine(_ bytes: some Sequence<UInt8>) {
        // Other targets call this function unspecialised, and then a sequence's own iterator is slow.
        let done: Void? = bytes.withContiguousStorageIfAvailable { for byte in $0 { add(byte) } }
        if done == nil { for byte in bytes { add(byte) } }
        add(0xFF)
    }

    /// The hash as 16 hexadecimal digits.
    package var text: String {
        let digits = String(value, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }

    private mutating func add(_ byte: UInt8) {
        value = (value ^ UInt64(byte)) &* 0x0000_0100_0000_01B3
    }
}
