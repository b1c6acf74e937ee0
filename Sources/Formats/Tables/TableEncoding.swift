/// The encodings in which spreadsheets and loggers save text.
package enum TableEncoding: String, Sendable {
    case utf8 = "UTF-8"
    case utf16LittleEndian = "UTF-16"
    case utf16BigEndian = "UTF-16BE"
    case windows1252 = "Windows-1252"

    /// The bytes at the start of a file that decide between UTF-16 and the other encodings.
    static let sampleBytesCount = 512
    static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    private static let signatures: [(start: [UInt8], kind: String)] = [
        ([0x50, 0x4B, 3, 4], "a zip archive, an .ods workbook, or an .xlsx workbook in a pipe"),
        ([0xD0, 0xCF, 0x11, 0xE0], "a workbook (.xls)"), ([0x1F, 0x8B], "a gzip archive"),
        ([0x28, 0xB5, 0x2F, 0xFD], "a zstd archive"), ([0xFD, 0x37, 0x7A, 0x58, 0x5A], "an xz archive"),
        (Array("BZh91AY".utf8), "a bzip2 archive"), (Array("%PDF-".utf8), "a PDF document"),
        (Array("SQLite format 3\0".utf8), "an SQLite database"), (Array("PAR1\u{15}".utf8), "a Parquet table"),
        ([0x89, 0x50, 0x4E, 0x47], "a picture"), ([0xFF, 0xD8, 0xFF], "a picture"),
        ([0xFF, 0xFE, 0, 0], "UTF-32 data"), ([0, 0, 0xFE, 0xFF], "UTF-32 data"),
    ]

    /// The characters of the bytes 0x80 to 0x9F, where Windows-1252 differs from Unicode.
    private static let windowsCharacters = Array("€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".utf16)

    /// Never gives Windows-1252: the first byte that tells it from UTF-8 can come anywhere, so each cell decides.
    init(start: [UInt8]) throws(TableError) {
        if let known = Self.signatures.first(where: { start.starts(with: $0.start) }) {
            throw .notText(kind: known.kind)
        }
        // In UTF-16, one of the two bytes of each digit, separator and line break is zero.
        let pairs = 0..<min(start.count, Self.sampleBytesCount) / 2
        let little = pairs.count { start[2 * $0] != 0 && start[2 * $0 + 1] == 0 }
        let big = pairs.count { start[2 * $0] == 0 && start[2 * $0 + 1] != 0 }
        if start.starts(with: [0xFF, 0xFE]) {
            self = .utf16LittleEndian
        } else if start.starts(with: [0xFE, 0xFF]) {
            self = .utf16BigEndian
        } else if max(little, big) > max(1, pairs.count / 8), !start.starts(with: Self.utf8Mark) {
            self = little > big ? .utf16LittleEndian : .utf16BigEndian
        } else {
            self = .utf8
        }
    }

    /// Decodes a cell as UTF-8 if it is valid, otherwise as Windows-1252.
    static func text(of bytes: UnsafeBufferPointer<UInt8>) -> String {
        if let text = String(validating: bytes, as: UTF8.self) { return text }
        let units = bytes.map { (0x80..<0xA0).contains($0) ? windowsCharacters[Int($0) - 0x80] : UInt16($0) }
        return String(decoding: units, as: UTF16.self)
    }
}

/// Converts UTF-16 to UTF-8 in chunks that may end anywhere. Broken characters become U+FFFD.
struct UTF16Converter {
    private let isBigEndian: Bool
    private var firstByte: UInt8?
    private var leadSurrogate: UInt32?

    init(isBigEndian: Bool) { self.isBigEndian = isBigEndian }

    mutating func convert(_ chunk: UnsafeRawBufferPointer, into output: inout [UInt8]) {
        for byte in chunk {
            guard let first = firstByte.take() else {
                firstByte = byte
                continue
            }
            var unit = isBigEndian ? UInt32(first) << 8 | UInt32(byte) : UInt32(byte) << 8 | UInt32(first)
            if let lead = leadSurrogate.take() {
                if (0xDC00..<0xE000).contains(unit) {
                    unit = 0x10000 + (lead - 0xD800) << 10 + (unit - 0xDC00)
                } else {
                    output += "\u{FFFD}".utf8
                }
            }
            switch unit {
            case 0..<0x80: output.append(UInt8(unit))
            case 0xD800..<0xDC00: leadSurrogate = unit
            default: output += (Unicode.Scalar(unit) ?? "\u{FFFD}").utf8
            }
        }
    }

    func finish(into output: inout [UInt8]) {
        if firstByte != nil || leadSurrogate != nil { output += "\u{FFFD}".utf8 }
    }
}
