/// Writes the rows of a sheet as CSV. Each row keeps its number as its line, unless a cell has a line break.
struct SheetRows {
    /// The size of a sheet, and more than the 32,767 characters of a cell.
    private static let rowsMax = 1 << 20
    private static let columnsMax = 1 << 14
    private static let cellBytesMax = 1 << 18

    private let formats: CellFormats
    private let paddedWidth: Int
    /// The finished rows.
    var csv: [UInt8] = []
    private(set) var width = 0
    private(set) var isDamaged = false

    private var row = 0
    private var texts: [String] = []
    private var column = 0
    private var cell: [String: String] = [:]
    private var content = ""
    private var isInContent = false
    private var isInReadingAid = false

    /// - Parameter width: A sheet leaves out the empty cells at the end of a row, and CSV does not.
    init(_ formats: CellFormats, paddedTo width: Int) { (self.formats, paddedWidth) = (formats, width) }

    mutating func take(_ piece: XMLPiece) {
        guard !isDamaged else { return }
        switch piece {
        case .start("row", let about): beginRow(about["r"].flatMap { Int($0) } ?? row + 1)
        case .start("c", let about):
            (cell, content, column) = (about, "", about["r"].flatMap(Self.column(of:)) ?? column + 1)
        case .start("rPh", _): isInReadingAid = true
        case .end("rPh"): isInReadingAid = false
        case .start("v", _), .start("t", _): isInContent = !isInReadingAid
        case .end("v"), .end("t"): isInContent = false
        case .text(let text) where isInContent:
            content += text
            isDamaged = content.utf8.count > Self.cellBytesMax
        case .end("c") where !content.isEmpty: endCell()
        case .end("row"):
            width = max(width, texts.count)
            if !texts.isEmpty { texts += repeatElement("", count: max(0, paddedWidth - texts.count)) }
            csv += Array(texts.joined(separator: ",").utf8) + [UInt8(ascii: "\n")]
        default: break
        }
    }

    private mutating func beginRow(_ number: Int) {
        isDamaged = number <= row || number > Self.rowsMax
        guard !isDamaged else { return }
        csv += repeatElement(UInt8(ascii: "\n"), count: number - row - 1)
        (row, texts, column) = (number, [], 0)
    }

    private mutating func endCell() {
        guard column > texts.count, column <= Self.columnsMax,
            let text = formats.text(of: content, type: cell["t"], style: cell["s"].flatMap { Int($0) } ?? 0)
        else { return isDamaged = true }
        texts += repeatElement("", count: column - texts.count - 1)
        let needsQuotes = text.utf8.contains(where: "\",;|\t\r\n".utf8.contains)
        texts.append(needsQuotes ? "\"" + text.replacing("\"", with: "\"\"") + "\"" : text)
    }

    /// `AB7` is in column 28.
    private static func column(of reference: String) -> Int? {
        let letters = reference.utf8.prefix { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
        return (1...3).contains(letters.count) ? letters.reduce(0) { 26 * $0 + Int($1 - UInt8(ascii: "A")) + 1 } : nil
    }
}
