import Telemetry

/// What each column of a table holds.
struct ColumnRoles {
    let time: TimeColumns
    /// Whether the table is an export of InfluxDB, whose tags name its series as they do in the line protocol.
    let isInflux: Bool
    let plain: PlainColumns?
    private(set) var device: Int?
    private(set) var metric: Int?
    /// InfluxDB's `_measurement`, which goes before the metric's name.
    private(set) var measurement: Int?
    private(set) var unit: Int?
    /// InfluxDB 1's `tags`, with cells such as `host=a,cpu=1`.
    private(set) var tagList: Int?
    /// The column that marks a row's only value as invalid.
    private(set) var status: Int?
    /// The column in which Starling's own export has the word for a value.
    private(set) var word: Int?
    private(set) var warnings: [String] = []
    /// The columns whose cells go in brackets after the metric's name.
    private(set) var tags: [Int] = []
    var values: [ValueColumn] = []
    /// The columns without a role that the user did not exclude.
    private(set) var free: [Int]

    init(_ sample: TableSample, _ options: HistoryOptions, _ given: GivenColumns) throws {
        (device, metric, tags) = (given.device, given.metric, given.tags)
        let open = given.open
        let time = try TimeColumns(sample, options, given: given.times, among: open)
        self.time = time
        free = open.filter { !(time.columns + time.suffixes).contains($0) }
        plain = PlainColumns(sample, options, among: open).flatMap { time.columns == [$0.time] ? $0 : nil }
        let headings = sample.columns.map { $0.heading.lowercased() }
        let isFlux = headings[time.columns[0]] == "_time"
        // InfluxDB 1 writes the measurement first, and times in nanoseconds.
        let isInfluxQL =
            open.first == 0
            && (headings.starts(with: ["name", "tags", "time"])
                || headings.starts(with: ["name", "time"])
                    && sample.columns[1].cells.first.flatMap { Double($0) } ?? 0 > 1e17)
        isInflux =
            options.deviceColumn == nil && options.tagColumns.isEmpty
            && (isInfluxQL || isFlux && headings.contains { $0 == "_field" || $0 == "_measurement" })
        if isFlux {
            free.removeAll { Headings.influxExtras.contains(sample.columns[$0].key) }
            measurement = take(["measurement"], sample)
            if metric == nil { metric = take(["field"], sample) }
        } else if isInflux {
            measurement = take(["name"], sample)
            tagList = take(["tags"], sample)
        }
        if sample.isOwnExport, options.purpose == .importing { takeOwnColumns(sample) }
        if !isInflux { findNames(sample, valuesCount: given.values.count) }
        let chosen = given.values.isEmpty ? try findValues(sample, options) : given.values.map(\.column)
        free = Set(free).subtracting(chosen).sorted()
        if isInflux {
            let isLong = metric != nil
            tags += free.filter { !sample.columns[$0].heading.isEmpty && (isLong || !sample.columns[$0].hasNumbers) }
            free = Set(free).subtracting(tags).sorted()
        }
        if plain == nil, chosen.count == 1, Headings.values.contains(sample.columns[chosen[0]].key) {
            status = take(["status", "quality"], sample, where: PointStatus.fills)
        }
        values = try ValueColumn.named(chosen, sample, given)
        if device == nil, options.device == nil,
            let empty = free.first(where: {
                Headings.devices.contains(sample.columns[$0].key) && sample.columns[$0].cells.isEmpty
            })
        {
            warnings.append(
                "\(sample.label(empty)) is empty, so the device is named after the file; to name it, pass --device")
        }
        if chosen.count == 1, let wanted = options.metric, metric == nil, measurement == nil,
            given.values.first?.name == nil,
            sample.columns[chosen[0]].key == Headings.key(wanted.text)
        {
            values[0].name = nil
        }
        warnOfUnread(sample, options, given)
    }

    private mutating func warnOfUnread(_ sample: TableSample, _ options: HistoryOptions, _ given: GivenColumns) {
        let among = (values.first?.column ?? 0, values.last?.column ?? 0)
        if let end = time.end {
            warnings.append(
                "each value is stored at the start of its interval; for the end in \(sample.label(end)), pass --time-column \(end + 1)"
            )
        } else if let other = time.dated.first(where: { free.contains($0) && among.0 < $0 && $0 < among.1 }) {
            warnings.append(
                "the times in \(sample.label(other)) are not read; if they belong to the values after them, head them \(sample.label(time.columns[0]))"
            )
        }
        let worded = free.filter { StateColumns.fills(sample.columns[$0]) && Set(sample.columns[$0].cells).count > 1 }
        if options.purpose == .importing, given.values.isEmpty, !worded.isEmpty {
            warnings.append(
                "the words in \(worded.map(sample.label).abridged) are not read; if they are states, import them with --value-column"
            )
        }
    }

    /// The headings of Starling's export leave no doubt, whatever the names in its cells look like.
    private mutating func takeOwnColumns(_ sample: TableSample) {
        if device == nil { device = take(["deviceid"], sample) }
        if metric == nil { metric = take(["type"], sample) }
        unit = take(["unit"], sample)
        // The page of release 0.3 joined the exports of several metrics under a header that may lack this column.
        word = take(["state"], sample) ?? (sample.columns.last?.key == "unit" ? sample.columns.count : nil)
        free.removeAll { Headings.ownRemarks.contains(sample.columns[$0].key) }
    }

    func description(_ sample: TableSample) -> String {
        let roles: [(String, [Int?])] = [
            ("time", time.columns + time.suffixes), ("device", [device]), ("metric", [measurement, metric]),
            ("tags", tags), ("tags", [tagList]),
            ("unit", [unit]), ("status", [status]),
            ("values", values.map(\.column)),
            ("not read", free.filter { !sample.columns[$0].cells.isEmpty || !sample.columns[$0].heading.isEmpty }),
        ]
        return roles.map { ($0, $1.compactMap { $0.map(sample.label) }) }.filter { !$1.isEmpty }
            .map { "\($0): \($1.abridged)" }.joined(separator: "; ")
    }

    private mutating func take(
        _ keys: [String], _ sample: TableSample, where fits: (TableSample.Column) -> Bool = { _ in true }
    ) -> Int? {
        for key in keys {
            if let index = free.firstIndex(where: { sample.columns[$0].key == key && fits(sample.columns[$0]) }) {
                return free.remove(at: index)
            }
        }
        return nil
    }

    private mutating func findNames(_ sample: TableSample, valuesCount: Int) {
        func isText(_ column: TableSample.Column) -> Bool { column.isMostly { $0 == .text } }
        func isName(_ column: TableSample.Column) -> Bool {
            isText(column) || !column.cells.isEmpty && !column.cells.contains { $0.contains(".") || $0.contains(",") }
        }
        let hasValue = valuesCount == 1 || free.contains { Headings.values.contains(sample.columns[$0].key) }
        guard free.count + valuesCount > 1 else { return }
        if let plain, numeric(sample) == [plain.value], Headings.devices.contains(sample.columns[plain.value].key) {
            return
        }
        if device == nil { device = take(Headings.devices, sample) { isName($0) && !Self.isNameplate($0, sample) } }
        if device == nil {
            device = take(Headings.possibleDevices, sample) {
                $0.key == "id"
                    ? 2 * Set($0.cells).count <= $0.cells.count && isName($0) : isText($0) || hasValue && isName($0)
            }
        }
        guard hasValue || valuesCount == 0 && numeric(sample).count == 1 else { return }
        if metric == nil { metric = take(Headings.metrics, sample) { isText($0) || hasValue && isName($0) } }
        if metric == nil, hasValue { metric = take(Headings.possibleMetrics, sample, where: isName) }
        // A unit can also be a machine, as in "AHU 2".
        unit = take(Headings.units, sample) { $0.cells.contains(where: UnitText.isKnown) }
    }

    /// Some loggers write their serial number in the first row only.
    private static func isNameplate(_ column: TableSample.Column, _ sample: TableSample) -> Bool {
        column.cells.count == 1 && sample.body.count > 1 && column.key.hasPrefix("serial")
    }

    private func numeric(_ sample: TableSample) -> [Int] {
        free.filter { index in
            let column = sample.columns[index]
            let isIndex =
                index == 0 && sample.header != nil
                && (column.heading.isEmpty
                    || column.numbersRows && free.dropFirst().contains { sample.columns[$0].hasNumbers })
            if sample.header != nil, column.heading.isEmpty, free.count > 1, column.numbersRows { return false }
            return column.hasNumbers && !isIndex && !Self.isNameplate(column, sample)
                && !Headings.isCounter(column.heading)
                && !(Headings.isClock(column.heading) && TimeSearch.isCompactClock(column))
                && !(TimeSearch.isSerial(column) && time.dated.contains(index) && Headings.isBound(column.heading))
                && !(column.isMostly(\.isTime) && Headings.timeRank(column.heading) > 0)
        }
    }

    private mutating func findValues(_ sample: TableSample, _ options: HistoryOptions) throws -> [Int] {
        let all = sample.columns
        let clocks = sample.clockHeadings
        if !clocks.isEmpty, time.columns.count == 1 { return free.filter { clocks[$0] != nil } }
        var numeric = numeric(sample)
        let worded = options.purpose == .importing && !isInflux ? free.filter { StateColumns.fills(all[$0]) } : []
        let states = worded.filter { StateColumns.isEvident(all[$0]) || numeric.isEmpty && worded.count == 1 }
        if numeric.isEmpty { numeric = states }
        let keys = Headings.values + (device.map { all[$0].key } == "entityid" ? ["state"] : [])
        let generic = keys.compactMap { key in free.first { all[$0].key == key } }.first
        let wantsOne = options.metric != nil || options.purpose != .importing || metric != nil
        guard wantsOne else {
            // A sensor that was added later has no cells in the sample.
            let late = free.filter {
                all[$0].cells.isEmpty && !all[$0].heading.isEmpty && !Headings.isCounter(all[$0].heading)
                    && !Headings.devices.contains(all[$0].key)
            }
            let found = Set(numeric + (generic == nil ? states : []) + late + [generic].compactMap(\.self)).sorted()
            guard !found.isEmpty else { throw Self.choice(among: [], sample) }
            return found.filter { generic == nil || !Headings.annotations.contains(all[$0].key) }
        }
        let wanted = options.metric?.text ?? ""
        if metric == nil, !wanted.isEmpty, Int(wanted) == nil, let named = sample.column(named: wanted),
            free.contains(named), plain == nil || all[named].hasNumbers
        {
            return [named]
        }
        if let column = plain?.value, free.contains(column), numeric.contains(column) || numeric.isEmpty,
            generic.map({
                $0 == column || !all[$0].hasNumbers || all[$0].numbersRows
                    || Headings.resembles(all[column].heading, wanted)
            }) ?? true
        {
            let others = numeric.filter { $0 != column }
            if column == generic || others.isEmpty || wanted.isEmpty { return [column] }
            let rivals = others.filter { Headings.resembles(all[$0].heading, wanted) }
            // In `temp_in,temp_out` both columns fit `temperature`, so their position decides.
            let stem = String(wanted.prefix(while: \.isLetter))
            if rivals.isEmpty || Headings.resembles(all[column].heading, stem) {
                warnings.append(
                    "no column is named \(wanted.cited), so \(sample.label(column)) is read; to read "
                        + "\(others.map(sample.label).abridged), pass --value-column")
                return [column]
            }
        }
        if let generic { return [generic] }
        if options.purpose != .importing, time.columns == [0], free.contains(1), numeric.isEmpty || numeric.contains(1),
            numeric.count <= 1 || wanted.isEmpty || Headings.key(wanted).hasPrefix(all[1].key)
        {
            return [1]
        }
        guard numeric.count == 1 else { throw Self.choice(among: numeric, sample) }
        // A model judges every device with its metric, so training does not assume that two names mean the same.
        guard options.purpose != .training || metric != nil || wanted.isEmpty || sample.header == nil else {
            throw HistoryProblem(
                line: sample.header?.line,
                "no column is named \(wanted.cited): to train it from \(sample.label(numeric[0])), pass --value-column \(numeric[0] + 1)"
            )
        }
        return numeric
    }

    private static func choice(among columns: [Int], _ sample: TableSample) -> HistoryProblem {
        HistoryProblem(
            line: (sample.header ?? sample.body.first)?.line,
            columns.isEmpty
                ? "no column beside the time holds numbers or states: name one with --value-column, or set --separator"
                : "the columns \(columns.map(sample.label).abridged) all hold numbers: choose with --value-column")
    }
}
