import Platform

/// The SHA-256 of a key. Generated keys have 256 random bits (`KeyGenerator`), so a plain digest cannot be reversed. A
/// user-chosen key can be brute-forced from its digest.
package struct KeyDigest: Hashable, Sendable {
    private let words: InlineWords

    private struct InlineWords: Hashable, Sendable {
        var first: UInt64 = 0
        var second: UInt64 = 0
        var third: UInt64 = 0
        var fourth: UInt64 = 0
    }

    /// - Parameter bytes: The 32 bytes of the digest. Shorter input is padded with zeros.
    package init(_ bytes: some Sequence<UInt8>) {
        var words = InlineWords()
        for (place, byte) in bytes.prefix(32).enumerated() {
            let shifted = UInt64(byte) << UInt64(56 - 8 * (place % 8))
            switch place / 8 {
            case 0: words.first |= shifted
            case 1: words.second |= shifted
            case 2: words.third |= shifted
            default: words.fourth |= shifted
            }
        }
        self.words = words
    }

    package init(of key: String) {
        self.init(SHA256.hash(Array(key.utf8)))
    }

    /// Compares in constant time.
    package func isEqual(to other: KeyDigest) -> Bool {
        let difference =
            (words.first ^ other.words.first) | (words.second ^ other.words.second)
            | (words.third ^ other.words.third) | (words.fourth ^ other.words.fourth)
        return difference == 0
    }

    /// The first 64 bits, which identify the key in hash tables.
    package var hash: UInt64 { words.first }

    /// 64 hexadecimal digits.
    package var text: String {
        [words.first, words.second, words.third, words.fourth].map { word in
            let digits = String(word, radix: 16)
            return String(repeating: "0", count: 16 - digits.count) + digits
        }.joined()
    }
}
