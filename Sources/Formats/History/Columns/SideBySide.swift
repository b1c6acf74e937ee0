import Telemetry

/// Finds tables that share their rows, but each have their own times.
enum SideBySide {
    /// These times describe a row that has another time as well.
    private static let remarks = "lastchanged lastupdated createdat".words

    /// The roles in each table that has values to read. Most files have one.
    static func roles(in sample: TableSample, _ options: HistoryOptions) throws -> [ColumnRoles] {
        let given = try GivenColumns(sample, options)
        var tables = sample.isOwnExport ? [] : tables(in: sample, options, open: given.open)
        let named = options.metric.flatMap { Int($0.text) == nil ? sample.column(named: $0.text) : nil }
        let wanted = given.values.isEmpty ? [named].compactMap(\.self) : given.values.map(\.column)
        guard tables.count > 1, options.purpose == .importing || !wanted.isEmpty else {
            return [try ColumnRoles(sample, options, given)]
        }
        if !wanted.isEmpty { tables.removeAll { !wanted.contains(where: $0.contains) } }
        var all = try tables.map { try ColumnRoles(sample, options, given.within($0, of: sample)) }
        for alike in Dictionary(grouping: all.indices, by: { [all[$0].device, all[$0].metric] }).values
        where alike.count > 1 {
            let values = try ValueColumn.named(alike.flatMap { all[$0].values.map(\.column) }, sample, given)
            for index in alike { all[index].values = values.filter { tables[index].contains($0.column) } }
        }
        guard options.zone != nil || Set(all.map(\.time.zone?.name)).count == 1 else {
            throw HistoryProblem(
                line: sample.header?.line,
                "the tables beside each other name different time zones: import one at a time with --value-column")
        }
        return all
    }

    private static func tables(in sample: TableSample, _ options: HistoryOptions, open: [Int]) -> [Range<Int>] {
        let (all, search) = (sample.columns, TimeSearch(sample, options, among: open))
        let filled = search.dated.filter { !search.clocks.contains($0) }
        // A table that starts later has no cells in the sample.
        let late = Set(open.filter { all[$0].cells.isEmpty && !all[$0].heading.isEmpty })
        let stems = Set(filled.map { stem(all[$0]) }).subtracting([""])
        let dated = (filled + late.filter { stems.contains(stem(all[$0])) }).sorted()
        guard let first = dated.first, let last = dated.last, first < last else { return [] }
        let timed = Set(dated + search.clocks)
        func hasValues(_ columns: Range<Int>) -> Bool {
            columns.contains {
                !timed.contains($0) && !Headings.isCounter(all[$0].heading)
                    && (all[$0].hasNumbers || late.contains($0) || StateColumns.isEvident(all[$0]))
            }
        }
        let valuesLead =
            hasValues(0..<first) && !(last..<all.count).contains { !late.contains($0) && hasValues($0..<$0 + 1) }
        var (starts, previous) = ([0], first)
        for column in dated.dropFirst() where hasValues(previous..<column) {
            let gap = (previous..<column).last { all[$0].heading.isEmpty && all[$0].cells.isEmpty }
            guard gap != nil || areAlike(first, column, all, search) else { continue }
            let lead = (0..<first).reversed().prefix { stem(all[$0]) == stem(all[column - first + $0]) }.count
            let afterTime = (previous..<column).first { !timed.contains($0) } ?? column
            let start = gap ?? (valuesLead ? afterTime : max(afterTime, column - lead))
            guard hasValues(start..<all.count), hasValues((starts.last ?? 0)..<start) else { continue }
            starts.append(start)
            previous = column
        }
        return zip(starts, starts.dropFirst() + [all.count]).map { $0..<$1 }
    }

    private static func stem(_ column: TableSample.Column) -> String { column.key.filter(\.isLetter) }

    /// Whether a later column of times does the job of the first, and is no other spelling of it or a remark.
    private static func areAlike(_ first: Int, _ other: Int, _ all: [TableSample.Column], _ search: TimeSearch) -> Bool
    {
        if stem(all[first]) == stem(all[other]) { return true }
        let (one, two) = (all[first].heading, all[other].heading)
        let (rank, otherRank) = (Headings.timeRank(one), Headings.timeRank(two))
        return (otherRank > 1 || rank == otherRank || Headings.parts(two).starts(with: Headings.parts(one)))
            && !remarks.contains(all[other].key) && !Headings.isEnd(two) && search.isDay(first) == search.isDay(other)
            && search.times(first).first?.zone == search.times(other).first?.zone
            && FileZone(namedIn: one)?.name == FileZone(namedIn: two)?.name
            && (Set(all[other].cells).count > 1 || all[other].cells.count == 1
                || search.isDay(other) && !search.clocks.isEmpty)
    }
}
