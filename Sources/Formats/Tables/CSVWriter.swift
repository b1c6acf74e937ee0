/// Writes CSV (RFC 4180) in UTF-8 that a spreadsheet can open safely.
package struct CSVWriter: Sendable {
    package private(set) var bytes: [UInt8]
    private var isWithinRow = false
    private let decimalComma: Bool

    /// - Parameters:
    ///   - byteOrderMark: Excel needs the mark to read the file as UTF-8.
    ///   - decimalComma: A spreadsheet that writes 4,5 expects semicolons between cells.
    package init(byteOrderMark: Bool = false, decimalComma: Bool = false) {
        (bytes, self.decimalComma) = (byteOrderMark ? TableEncoding.utf8Mark : [], decimalComma)
    }

    package mutating func number(_ number: Double?) {
        separate()
        let text = number.map { abs($0) < 1e15 && $0 == $0.rounded() ? "\(Int64($0))" : "\($0)" } ?? ""
        bytes += text.utf8.map { $0 == UInt8(ascii: ".") && decimalComma ? .comma : $0 }
    }

    private mutating func separate() {
        if isWithinRow { bytes.append(decimalComma ? .semicolon : .comma) }
        isWithinRow = true
    }

    /// Writes a user's text, with an apostrophe before it if a spreadsheet would run it as a formula.
    package mutating func text(_ cell: String) { plain(Self.needsGuard(cell) ? "'" + cell : cell) }

    /// Writes a number or a time, which must keep a leading minus sign.
    package mutating func plain(_ cell: String) {
        separate()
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
