/// A column of values, with the metric and the unit that its heading gives.
struct ValueColumn {
    /// So many columns without names may be the hours of a day.
    private static let hoursCount = 24

    let column: Int
    /// nil if the heading names no metric, as `value` does not.
    var name: String?
    var unit: String?
    /// The time of day of its values, in a table that has a row for each day.
    var clock: Int64?

    /// - Throws: If two columns would be one series.
    static func named(_ columns: [Int], _ sample: TableSample, _ given: GivenColumns) throws -> [ValueColumn] {
        var (values, clocks) = (named(columns, sample), sample.clockHeadings)
        var seen: [String?: Int] = [:]
        for (index, column) in columns.enumerated() {
            if let clock = clocks.removeValue(forKey: column) {
                values[index] = ValueColumn(column: column, clock: clock)
            }
            if let name = given.values.first(where: { $0.column == column })?.name { values[index].name = name }
            guard values[index].clock == nil, let other = seen.updateValue(column, forKey: values[index].name) else {
                continue
            }
            throw HistoryProblem(
                line: (sample.header ?? sample.body.first)?.line,
                "the columns \(other + 1) and \(column + 1) have no names that tell them apart: "
                    + (columns.count < hoursCount
                        ? "" : "if a row holds a whole day, add a header with times such as 00:15. Otherwise ")
                    + "name each column to read, as in --value-column \(other + 1)=temperature")
        }
        return values
    }

    private static func named(_ columns: [Int], _ sample: TableSample) -> [ValueColumn] {
        let headings = Dictionary(grouping: columns) { sample.columns[$0].heading }
        let stems = Dictionary(grouping: headings.keys.map(UnitText.split), by: \.stem)
        return columns.map { column in
            let heading = sample.columns[column].heading
            var (name, unit, stem) = UnitText.split(heading)
            // The brackets tell `Current (A)` from `Current (B)`, so they stay in the name.
            if stems[stem, default: []].count > 1 { (name, unit) = (heading, unit?.count == 1 ? nil : unit) }
            if let equal = headings[heading], equal.count > 1, !heading.isEmpty {
                // A merged cell above equal headings has its text in the first of its columns.
                func group(_ column: Int) -> String? {
                    sample.titles.last?.cells.prefix(column + 1).last { !$0.isEmpty }?.tidied
                }
                let isApart = Set(equal.compactMap(group)).count == equal.count
                name += "[\((isApart ? group(column) : nil) ?? "\((equal.firstIndex(of: column) ?? 0) + 1)")]"
            }
            let isGeneric =
                name.isEmpty || Headings.values.contains(Headings.key(name)) && UnitText.split(name).stem == name
            return ValueColumn(
                column: column, name: isGeneric ? nil : name,
                unit: unit ?? sample.units.flatMap { UnitText.bare($0[column]) })
        }
    }
}
