import Telemetry

/// A table that fits a terminal. Nothing is cut: cells wrap, or each row becomes a block of lines.
enum FittedTable {
    private static let gap = 2
    /// A column that wraps keeps this width, because a narrower one is hard to read.
    private static let wrappedWidthMin = 16

    /// - Parameter width: nil for a pipe or a file, where each row stays one line.
    static func text(_ header: [String], _ rows: [[String]], width: Int? = StandardOutput.columns) -> ShownText {
        guard let width, !rows.isEmpty else { return TextTable.text(header, rows) }
        let all = ([header] + rows).map { row in
            header.indices.map { row.indices.contains($0) ? ShownText.harmless(row[$0]) : "" }
        }
        let used = header.indices.filter { column in all.dropFirst().contains { !$0[column].isEmpty } }
        let cells = all.map { row in used.map { row[$0] } }
        guard let widths = widths(of: cells, within: width) else { return blocks(cells, width: width) }
        return TextTable.text(rows: cells.flatMap { lines(of: $0, widths: widths) })
    }

    /// Narrows the widest columns first.
    /// - Returns: nil if the table cannot fit without breaking a word.
    private static func widths(of rows: [[String]], within width: Int) -> [Int]? {
        let columns = rows[0].indices.map { column in rows.map { $0[column] } }
        var widths = columns.map { $0.map(TextColumns.count).max() ?? 0 }
        let least = zip(columns, widths).map { cells, whole in
            let words = cells.flatMap { $0.split(separator: " ") }.map { TextColumns.count(String($0)) }
            return min(whole, max(words.max() ?? 0, wrappedWidthMin))
        }
        while widths.reduce(0, +) + gap * (widths.count - 1) > width {
            let narrowable = widths.indices.filter { widths[$0] > least[$0] }
            guard let widest = narrowable.max(by: { widths[$0] < widths[$1] }) else { return nil }
            widths[widest] -= 1
        }
        return widths
    }

    private static func blocks(_ rows: [[String]], width: Int) -> ShownText {
        let header = rows[0]
        let left = header.map(TextColumns.count).max() ?? 0
        let widths = [left, max(width - left - gap, wrappedWidthMin)]
        let blocks = rows.dropFirst().map { row in
            zip(header, row).filter { !$1.isEmpty }.flatMap { lines(of: [$0, $1], widths: widths) }
        }
        return TextTable.text(rows: Array(blocks.joined(separator: [[]])))
    }

    private static func lines(of row: [String], widths: [Int]) -> [[String]] {
        let cells = zip(row, widths).map { wrapped($0, width: $1) }
        return (0..<(cells.map(\.count).max() ?? 0)).map { line in cells.map { line < $0.count ? $0[line] : "" } }
    }

    /// A word that is wider than a line stays whole, so that an id can still be copied.
    static func wrapped(_ text: String, width: Int) -> [String] {
        guard TextColumns.count(text) > width else { return [text] }
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, TextColumns.count("\(last) \(word)") <= width {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}
