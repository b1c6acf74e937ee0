/// Why a CSV or TSV file, or one of its lines, could not be read.
package enum TableError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The reader has skipped the line and can continue. Every other error ends the file.
    case openQuote(line: Int)
    case rowTooLarge(line: Int)
    /// The file has a known binary format, which `kind` names.
    case notText(kind: String)

    package var line: Int {
        switch self {
        case .openQuote(let line), .rowTooLarge(let line): line
        case .notText: 1
        }
    }

    /// The cause and the remedy, without the line.
    package var reason: String {
        switch self {
        case .openQuote:
            "a quotation mark opens a cell and none closes it: close it, and double the marks within the cell"
        case .rowTooLarge:
            "the row has more than \(RowSplitter.bytesCountMax) bytes or \(RowSplitter.cellsCountMax) cells: "
                + "check that the file is CSV and that its quotation marks are closed"
        case .notText(let kind):
            "the file is \(kind), not text: save or unpack it as CSV"
        }
    }

    package var description: String { "line \(line): \(reason)" }
}
