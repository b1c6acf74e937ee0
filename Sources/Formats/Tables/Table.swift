/// All rows of a small CSV or TSV file, as text. `TableReader` reads files of any size.
package struct Table: Hashable, Sendable {
    package struct Row: Hashable, Sendable {
        /// The line on which the row starts, from 1.
        package let line: Int
        package let cells: [String]

        package init(line: Int, cells: [String]) {
            self.line = line
            self.cells = cells
        }

        package init(_ row: TableReader.Row) { self.init(line: row.line, cells: (0..<row.count).map(row.text)) }

        /// Cells beyond the row's end are empty.
        package subscript(column: Int) -> String { cells.indices.contains(column) ? cells[column] : "" }
    }

    /// The most rows that may stand above a header.
    package static let titleRowsCountMax = 200

    /// Title lines and the header included, empty rows left out.
    package private(set) var rows: [Row] = []
    package let separator: UInt8

    package init(bytes: [UInt8], separator: UInt8? = nil) throws(TableError) {
        var reader = TableReader(separator: separator)
        try reader.append(bytes)
        try reader.finish()
        while let row = try reader.next() { rows.append(Row(row)) }
        self.separator = reader.separator ?? .comma
    }

    /// Skips the title lines above the first row that `isHeader` accepts.
    package func split(atHeader isHeader: (Row) -> Bool) -> (header: Row, body: ArraySlice<Row>)? {
        rows.prefix(Self.titleRowsCountMax + 1).firstIndex(where: isHeader).map { (rows[$0], rows[($0 + 1)...]) }
    }
}
