/// How a file was understood, and what was left out.
package struct HistoryReport: Hashable, Sendable {
    /// A count of problems, with the first few.
    package struct Skipped: Hashable, Sendable {
        package static let namedCountMax = 20

        package private(set) var count = 0
        package private(set) var named: [HistoryProblem] = []

        mutating func add(line: Int, count more: Int = 1, _ reason: @autoclosure () -> String) {
            count += more
            if named.count < Self.namedCountMax { named.append(HistoryProblem(line: line, reason())) }
        }
    }

    /// Encoding, separator, decimal mark, order of dates and time zone.
    package internal(set) var form: [String] = []
    /// The role of each column.
    package internal(set) var columns = ""
    package internal(set) var warnings: [String] = []
    package internal(set) var readingsCount = 0
    /// Rows and cells that could not be read.
    package internal(set) var bad = Skipped()
    /// Rows whose values are all empty or marked as missing.
    package internal(set) var gaps = Skipped()
    /// Missing values in rows that have others.
    package internal(set) var emptyCellsCount = 0

    mutating func warn(_ warning: String?) {
        if let warning, warnings.count < Skipped.namedCountMax, !warnings.contains(warning) { warnings.append(warning) }
    }
}

extension String {
    /// The start of a file's text, in quotes, for a message.
    var cited: String { "'" + String(unicodeScalars.prefix(60)) + "'" }

    func withBytes<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
        var text = self
        return text.withUTF8(body)
    }

    /// The text with single plain spaces, and none at its ends.
    var tidied: String { split(whereSeparator: \.isWhitespace).joined(separator: " ") }

    /// The tidied text with ASCII for full-width characters and typographic signs.
    var narrowed: String {
        let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
            switch scalar.value {
            case 0xFF01...0xFF5E: Unicode.Scalar(UInt8(scalar.value - 0xFEE0))
            case 0x2010...0x2014, 0x2212: "-"
            case 0x2019: "'"
            default: scalar
            }
        }
        return String(String.UnicodeScalarView(scalars)).tidied
    }

    /// The text within `="…"`, which exports write to keep a spreadsheet from reformatting a cell.
    var withoutFormula: String { hasPrefix("=\"") && hasSuffix("\"") ? String(dropFirst(2).dropLast()) : self }

    var words: [String] { split(whereSeparator: \.isWhitespace).map(String.init) }
}

extension [String] {
    /// The first few items, and the number of the others.
    package var abridged: String {
        let shownMax = 12
        return prefix(shownMax).joined(separator: ", ") + (count > shownMax ? " and \(count - shownMax) more" : "")
    }
}
