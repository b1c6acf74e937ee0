/// Writes CSV (RFC 4180) in UTF-8 that a spreadsheet can open safely.
package struct CSVWriter: Sendable {
    package private(set) var bytes: [UInt8]
    private var isWithinRow = false

    /// - Parameter byteOrderMark: Excel needs the mark to read the file as UTF-8.
    package init(byteOrderMark: Bool = false) { bytes = byteOrderMark ? TableEncoding.utf8Mark : [] }

    /// Writes a user's text, with an apostrophe before it if a spreadsheet would run it as a formula.
    package mutating func text(_ cell: String) { plain(Self.needsGuard(cell) ? "'" + cell : cell) }

    /// Writes a number or a time, which must keep a leading minus sign.
    package mutating func plain(_ cell: String) {
        if isWithinRow { bytes.append(.comma) }
        isWithinRow = true
        let text = cell.utf8
        // Other separators are quoted too, because spreadsheets in many countries split at them.
        let needsQuotes =
            text.first == 0x20 || text.last == 0x20 || text.starts(with: TableEncoding.utf8Mark)
            || text.contains {
                $0 < 0x20 || $0 == .quote || $0 == .comma || $0 == .semicolon || $0 == UInt8(ascii: "|")
            }
        guard needsQuotes else { return bytes += text }
        bytes.append(.quote)
        for byte in text {
            if byte == .quote { bytes.append(.quote) }
            bytes.append(byte)
        }
        bytes.append(.quote)
    }

    package mutating func endRow() {
        bytes += [.carriageReturn, .lineFeed]
        isWithinRow = false
    }

    /// Writes a whole row of `text` cells.
    package mutating func row(_ cells: [String]) {
        for cell in cells { text(cell) }
        endRow()
    }

    /// Removes the apostrophe that `text` added, and no other.
    package static func unguarded(_ cell: String) -> String {
        cell.utf8.first == UInt8(ascii: "'") && needsGuard(cell) ? String(cell.unicodeScalars.dropFirst()) : cell
    }

    /// Text that already looks guarded gets one more apostrophe, which makes the guard reversible.
    private static func needsGuard(_ cell: String) -> Bool {
        cell.unicodeScalars.first { $0 != "'" && $0 != " " }.map("=+-@\t\r\n＝＋－＠".unicodeScalars.contains) ?? false
    }
}
