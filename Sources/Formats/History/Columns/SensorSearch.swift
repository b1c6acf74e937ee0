/// Notices a column without a role whose texts name sensors, although no time repeats.
enum SensorSearch {
    /// Rows in which the column changes: at least one in this many.
    private static let changesOneIn = 4
    /// The values jump at least this many times as much between all rows as between the rows of one name.
    private static let jumpsTimes = 4.0
    private static let columnsCountMax = 8

    static func mixture(in sample: TableSample, _ roles: ColumnRoles) -> HistoryProblem? {
        let naming = [roles.device, roles.measurement, roles.metric, roles.tagList].compactMap(\.self) + roles.tags
        let sources = Dictionary(grouping: sample.body) { row in naming.map { row[$0] } }
        guard let rows = sources.values.max(by: { ($0.count, $1[0].line) < ($1.count, $0[0].line) }),
            rows.count >= TableSample.patternRowsCountMin
        else { return nil }
        let values = roles.values.prefix(columnsCountMax).map { value in rows.map { number($0[value.column]) } }
        let texts = roles.free.filter { sample.columns[$0].isMostly { $0 == .text } }.prefix(columnsCountMax)
        return texts.first { column in namesSensors(rows.map { $0[column] }, values) }.map { column in
            HistoryProblem(
                line: rows[0].line,
                "the rows take turns by \(sample.label(column)), so it seems to tell series apart: "
                    + MixtureWatch.remedy(for: column))
        }
    }

    private static func number(_ cell: String) -> Double? {
        guard case .number(let number, _) = cell.withBytes(CellNumber.read) else { return nil }
        return number.value
    }

    private static func namesSensors(_ names: [String], _ values: [[Double?]]) -> Bool {
        let count = Set(names).count
        guard count > 1, 2 * count <= names.count, !names.contains(""),
            changesOneIn * zip(names, names.dropFirst()).count(where: { $0 != $1 }) >= names.count
        else { return false }
        if zip(names, names.dropFirst(count)).allSatisfy({ $0 == $1 }) { return true }
        return values.contains { column in
            let apart = Dictionary(grouping: names.indices) { names[$0] }.values.map { jumps($0.map { column[$0] }) }
            return jumps(column) > jumpsTimes * apart.reduce(0, +)
        }
    }

    private static func jumps(_ values: [Double?]) -> Double {
        let known = values.compactMap(\.self)
        return zip(known, known.dropFirst()).reduce(0) { $0 + abs($1.1 - $1.0) }
    }
}
