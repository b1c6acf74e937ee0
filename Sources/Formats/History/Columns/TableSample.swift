/// The first rows of a table, divided into titles, header, units and body.
struct TableSample {
    enum Kind {
        case missing, text, number, clock, date
        /// A number that could be a time.
        case epoch

        init(_ cell: String) {
            let isTime = cell.withBytes { CellTime.read($0, numbers: .epoch) } != nil
            switch cell.withBytes(CellNumber.read) {
            case .missing: self = .missing
            case .number: self = isTime ? .epoch : .number
            case .text:
                self = TimeScanner.isClock(cell) && (!isTime || cell.contains(":")) ? .clock : isTime ? .date : .text
            }
        }

        var isTime: Bool { self == .date || self == .epoch }
        var isNumber: Bool { self == .number || self == .epoch }
    }

    struct Column {
        let heading: String
        let key: String
        /// The body's cells that are not missing.
        var cells: [String] = []
        var kinds: [Kind] = []

        func isMostly(_ test: (Kind) -> Bool) -> Bool { !kinds.isEmpty && 2 * kinds.count(where: test) >= kinds.count }
        /// A sensor may report errors most of the time.
        var hasNumbers: Bool { !kinds.isEmpty && 10 * kinds.count(where: \.isNumber) >= kinds.count }

        /// Whether the cells count up by one from 0 or 1, for too long to be measurements.
        var numbersRows: Bool {
            cells.count >= TableSample.patternRowsCountMin
                && (0...1).contains { start in zip(cells, start...).allSatisfy { Int($0) == $1 } }
        }
    }

    /// Fewer rows may show a pattern by chance.
    static let patternRowsCountMin = 10
    /// A header with this many times of day heads a row for each day.
    private static let clockHeadingsMin = 3
    static let rowsCountMax = 500
    static let bytesCountMax = 2 << 20
    /// A header, and rows of units and of statistics below it.
    private static let headRowsCountMax = 3
    /// The rows between a header and its data that describe numbered channels.
    private static let describingRowsCountMax = 16

    let titles: ArraySlice<Table.Row>
    let header: Table.Row?
    private(set) var units: Table.Row?
    let body: ArraySlice<Table.Row>
    private(set) var columns: [Column] = []

    /// - Parameter isAligned: Whether blanks line the columns up. Their headings may then take two lines.
    init(_ rows: [Table.Row], isAligned: Bool = false) {
        let kinds = rows.map { row in
            // Every row of data has digits. In other rows, words such as "No" and "On" are headings.
            let hasDigits = row.cells.contains { $0.contains(where: \.isNumber) }
            return row.cells.map(Kind.init).map { $0 == .number && !hasDigits ? .text : $0 }
        }
        let data = Self.firstData(rows, kinds)
        let found = Self.header(rows, kinds, data: data)
        let header = found.map { rows[$0] }
        var start = found.map { $0 + 1 } ?? (data == 1 && kinds[0] == [.text] ? 1 : 0)
        if let found, let data {
            let time = kinds[data].firstIndex(where: \.isTime) ?? 0
            while start < min(data, found + Self.headRowsCountMax),
                !kinds[start].contains(where: { $0.isTime || $0.isNumber }),
                kinds[start].dropFirst(time).first == .missing || Self.hasUnits(rows[start])
            {
                if units == nil, Self.hasUnits(rows[start]) { units = rows[start] }
                start += 1
            }
        }
        var headings = header?.cells ?? []
        if let found, let data, start < data, data - start <= Self.describingRowsCountMax,
            let names = Self.names(ofNumbered: headings, in: rows[start..<data])
        {
            units = units ?? rows[(found + 1)..<data].first(where: Self.hasUnits)
            (headings, start) = (names, data)
        } else if isAligned, let found, found > 0, rows[found - 1].line + 1 == rows[found].line,
            rows[found - 1].cells.count(where: { !$0.isEmpty }) > 1, rows[found - 1][0].isEmpty
        {
            headings = headings.indices.map { rows[found - 1][$0] + " " + headings[$0] }
        }
        self.header = header
        titles = rows[..<(found ?? 0)]
        body = rows[start...]
        let width = header?.cells.count ?? rows.dropFirst(data ?? 0).first?.cells.count ?? 0
        columns = (0..<width).map { index in
            let heading = headings.indices.contains(index) ? headings[index] : ""
            return Column(heading: heading.tidied, key: Headings.key(heading))
        }
        for index in body.indices where !rows[index][0].hasPrefix("#") || kinds[index].contains(where: \.isTime) {
            // The rows below another header belong to another table.
            if index > data ?? 0, rows[index].cells.count > 1,
                !kinds[index].contains(where: { $0.isTime || $0.isNumber }),
                rows[index].cells.contains(where: { Headings.timeRank($0) > 1 })
            {
                break
            }
            for (column, kind) in kinds[index].prefix(width).enumerated() where kind != .missing {
                columns[column].cells.append(rows[index][column])
                columns[column].kinds.append(kind)
            }
        }
    }

    /// Whether a cell has a run of characters outside ASCII that is too long for a language of Windows-1252.
    var looksGarbled: Bool {
        columns.flatMap { [$0.heading] + $0.cells.prefix(1) }.contains {
            $0.unicodeScalars.split(whereSeparator: \.isASCII).contains { $0.count > 2 }
        }
    }

    var isOwnExport: Bool { Headings.ownExport.allSatisfy(columns.map(\.key).contains) }

    /// The time of day of each column whose heading is one, in a table that has a row for each day.
    var clockHeadings: [Int: Int64] {
        let hasSpans = TimeSpan.fills(columns.map(\.heading))
        var clocks: [Int: Int64] = [:]
        for (index, column) in columns.enumerated() where column.heading.contains(":") {
            let text = hasSpans ? column.heading.withBytes { TableEncoding.text(of: TimeSpan.cut($0)) } : column.heading
            if let clock = CellTime.clock(text), clock.zone == .absent { clocks[index] = clock.microseconds }
        }
        if let last = clocks.keys.max(), clocks[last] == 0, clocks[last - 1] ?? 0 > CellTime.day / 2 {
            clocks[last] = CellTime.day
        }
        return clocks.count >= Self.clockHeadingsMin ? clocks : [:]
    }

    /// A column's name in a message.
    func label(_ column: Int) -> String {
        columns[column].heading.isEmpty ? "column \(column + 1)" : columns[column].heading.cited
    }

    func column(named name: String) -> Int? {
        if let exact = columns.firstIndex(where: { $0.heading == name }) { return exact }
        if let number = Int(name), number >= 1, number <= columns.count { return number - 1 }
        let key = Headings.key(name)
        let unit = UnitText.split(name).unit
        let similar = columns.indices.filter { !key.isEmpty && columns[$0].key == key }.filter {
            guard let unit, let own = UnitText.split(columns[$0].heading).unit else { return true }
            return !UnitText.differ(unit, own)
        }
        return similar.count == 1 ? similar.first : nil
    }

    func column(_ name: String, option: String) throws -> Int {
        if let column = column(named: name) { return column }
        throw HistoryProblem(
            line: header?.line,
            "\(option) \(name.cited) names no single column: give the name or number of one of "
                + columns.indices.map(label).abridged)
    }

    /// Names the channels that a header only numbers, by the rows that describe them.
    /// - Returns: nil unless such rows have texts for all of them.
    private static func names(ofNumbered headings: [String], in rows: ArraySlice<Table.Row>) -> [String]? {
        let numbered = headings.indices.filter { Int(headings[$0]) != nil }
        let worded = rows.filter { row in !hasUnits(row) && numbered.allSatisfy { Kind(row[$0]) == .text } }
        guard !numbered.isEmpty, let last = worded.last else { return nil }
        let telling = worded.filter { row in Set(numbered.map { row[$0] }).count > 1 }
        var names = headings
        for column in numbered {
            names[column] = (telling.isEmpty ? [last] : telling).map { $0[column] }.joined(separator: " ")
        }
        return names
    }

    /// The first row with a time and a number, or else the first that comes close.
    private static func firstData(_ rows: [Table.Row], _ kinds: [[Kind]]) -> Int? {
        let found = kinds.indices.filter {
            kinds[$0].contains(where: \.isTime)
                && kinds[$0].count(where: \.isNumber) > (kinds[$0].contains(.date) ? 0 : 1)
        }
        // A title line such as `Start,2026-11-20,Interval,60` looks like data, but stands above the header.
        let header =
            rows.indices.first { row in
                kinds[row].count { $0 == .text } > 1 && !kinds[row].contains(where: \.isTime)
                    && rows[row].cells.contains { Headings.timeRank($0) > 1 }
            } ?? 0
        let above = found.prefix { $0 < header }
        let areTitles =
            above.count < found.count && above.count <= headRowsCountMax
            && above.allSatisfy { kinds[$0].first == .text }
        return found.dropFirst(areTitles ? above.count : 0).first ?? kinds.firstIndex {
            $0.count(where: \.isNumber) > 1
        } ?? kinds.lastIndex { $0.contains(where: \.isTime) }
    }

    private static func header(_ rows: [Table.Row], _ kinds: [[Kind]], data: Int?) -> Int? {
        if let data, data > 0, !kinds[data - 1].contains(where: { $0.isTime || $0.isNumber }),
            kinds[data - 1].count(where: { $0 == .clock }) >= clockHeadingsMin
        {
            return data - 1
        }
        let above = (0..<(data ?? rows.count)).filter {
            kinds[$0].count > 1 && !kinds[$0].contains(.date) && !kinds[$0].contains(.clock)
        }
        guard let data else {
            return above.first { rows[$0].cells.contains { Headings.timeRank($0) > 1 } } ?? above.first
        }
        let filled = kinds[data].indices.filter { kinds[data][$0] != .missing && kinds[data][$0] != .text }
        func cover(_ row: Int) -> Int { filled.count { !rows[row][$0].isEmpty } }
        func rank(_ row: Int) -> Int { filled.map { Headings.timeRank(rows[row][$0]) }.max() ?? 0 }
        let near = above.suffix(headRowsCountMax).filter { cover($0) > 0 }
        let named = above.filter { cover($0) > 1 && rank($0) > (near.contains($0) ? 0 : 1) }
        if let last = named.last(where: { !hasUnits(rows[$0]) }) ?? named.first,
            !near.contains(where: { $0 > last && cover($0) > cover(last) && !hasUnits(rows[$0]) })
        {
            return last
        }
        let worded = near.filter { !kinds[$0].contains(where: \.isNumber) || kinds[$0].first == .missing }
        return worded.last { !hasUnits(rows[$0]) && cover($0) == worded.map(cover).max() } ?? worded.first
    }

    private static func hasUnits(_ row: Table.Row) -> Bool {
        let cells = row.cells.dropFirst().compactMap(UnitText.bare)
        return !cells.isEmpty && 2 * cells.count(where: UnitText.isKnown) >= cells.count
            && !row.cells.contains { Headings.timeRank($0) > 2 }
    }
}
