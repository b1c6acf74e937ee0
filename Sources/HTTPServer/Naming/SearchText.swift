import Foundation

/// Text as a search compares it: without letter case, accents and differences of width.
enum SearchText {
    /// Latin, Greek and Cyrillic accents, and the optional vowel points of Hebrew and Arabic. The marks of other
    /// scripts, such as Devanagari and Thai, are part of the spelling.
    private static let accents: [ClosedRange<UInt32>] = [0x300...0x36F, 0x591...0x5BD, 0x5C1...0x5C2, 0x64B...0x65F]
    /// Letters that Unicode does not decompose.
    private static let plain: [Unicode.Scalar: String] = [
        "ß": "ss", "ς": "σ", "ı": "i", "ø": "o", "ł": "l", "đ": "d", "æ": "ae", "œ": "oe",
    ]

    static func folded(_ text: String) -> [UInt8] {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text.utf8.map { $0 >= 0x41 && $0 <= 0x5A ? $0 | 0x20 : $0 } }
        var bytes: [UInt8] = []
        for scalar in text.decomposedStringWithCompatibilityMapping.lowercased().unicodeScalars {
            if accents.contains(where: { $0.contains(scalar.value) }) { continue }
            if let letters = plain[scalar] { bytes += letters.utf8 } else { bytes += scalar.utf8 }
        }
        return bytes
    }

    static func occurs(_ word: [UInt8], in text: [UInt8]) -> Bool {
        guard let first = word.first else { return true }
        return text.indices.contains { text[$0] == first && text[$0...].starts(with: word) }
    }
}

extension String {
    package var withoutOuterBlanks: String { trimmingCharacters(in: .whitespacesAndNewlines) }
}
