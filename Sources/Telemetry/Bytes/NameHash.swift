/// A keyed hash of names, so that clients cannot craft collisions.
package struct NameHash: Sendable {
    /// Comes from the random key that Swift gives each process. It affects only table layout, never results.
    package static let processSecret = UInt64(truncatingIfNeeded: 0.hashValue)

    private let secret: UInt64

    package init(secret: UInt64) {
        self.secret = secret
    }

    /// The hash for Swift's own tables, which is several times faster than `Hasher`.
    static func of(_ text: String, seed: Int) -> Int {
        Int(truncatingIfNeeded: SeededGenerator.mixed(of(text) &+ UInt64(truncatingIfNeeded: seed)))
    }

    static func of(_ text: String) -> UInt64 {
        var text = text
        return text.withUTF8 { NameHash(secret: processSecret)(UnsafeRawBufferPointer($0)) }
    }

    package func callAsFunction(_ name: UnsafeRawBufferPointer) -> UInt64 {
        var hash = secret ^ UInt64(truncatingIfNeeded: name.count)
        var offset = 0
        while offset + 8 <= name.count {
            hash = step(hash, name.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
            offset += 8
        }
        // The last word of a long name overlaps the one before it.
        guard name.count < 8 else {
            return SeededGenerator.mixed(
                step(hash, name.loadUnaligned(fromByteOffset: name.count - 8, as: UInt64.self)))
        }
        var tail: UInt64 = 0
        while offset < name.count {
            tail = tail << 8 | UInt64(name[offset])
            offset += 1
        }
        return SeededGenerator.mixed(step(hash, tail))
    }

    /// Folds a word in by the 128-bit product.
    private func step(_ hash: UInt64, _ word: UInt64) -> UInt64 {
        let product = (hash ^ word).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15 ^ (secret | 1))
        return product.high ^ product.low &+ secret
    }
}
