/// Notices that tables below each other are of different sensors, although they have the same header.
struct StackWatch {
    private let keyColumns: [Int]
    private let valueColumns: [Int]
    /// The values at the start of the first table, by their times and names.
    private var known: [[String]: Set<[String]>] = [:]
    private var rowsLeft = 0
    private var differingCount = 0

    init(_ sample: TableSample, keys: [Int], values: [Int]) {
        (keyColumns, valueColumns) = (keys, values)
        for row in sample.body.prefix(while: { $0.cells != sample.header?.cells })
        where values.contains(where: { !row[$0].isEmpty }) {
            known[keys.map { row[$0] }, default: []].insert(values.map { row[$0] })
        }
    }

    mutating func seeHeader() { (rowsLeft, differingCount) = (TableSample.rowsCountMax, 0) }

    mutating func see(_ row: TableReader.Row) throws {
        guard rowsLeft > 0 else { return }
        rowsLeft -= 1
        guard known[keyColumns.map(row.text)]?.contains(valueColumns.map(row.text)) == false else { return }
        differingCount += 1
        // The last interval of an earlier export may have been unfinished.
        guard differingCount > max(1, min(TableSample.patternRowsCountMin, known.count / 4)) else { return }
        throw HistoryProblem(
            line: row.line,
            "this table has the header and the times of the first, but other values: give its columns other headings, or save it as a file of its own"
        )
    }
}
