import Foundation
import Telemetry

/// Reads the rows below one header. Files that were joined, and InfluxDB's exports, have several headers.
struct TableSection {
    let sample: TableSample
    let roles: ColumnRoles
    private(set) var watch: MixtureWatch
    private var stack: StackWatch?
    private let options: HistoryOptions
    private let fallback: DeviceID?
    private let isCommaSeparated: Bool
    private let width: Int
    /// Home Assistant and InfluxDB export series of text beside those of numbers.
    private let hasTextSeries: Bool
    private let place: Int?
    private let valueColumns: [Int]
    /// The value columns that hold only words, and those in which some series may have words.
    private let stateColumns: Set<Int>
    private let wordColumns: Set<Int>
    /// The columns that name a row's series. Rows that agree in them have the same source.
    private let nameColumns: [Int]
    private var sources: [SourceKey: Int] = [:]
    /// For each source, the series of each value column.
    private var series: [Int32] = []
    private var scratch: [UInt8] = []

    private struct SourceKey: Hashable {
        let bytes: [UInt8]

        func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
    }

    /// - Parameter place: The table's number among several side by side, from 0.
    init(
        _ sample: TableSample, _ roles: ColumnRoles, _ options: HistoryOptions, fallback: DeviceID?, separator: UInt8,
        place: Int?
    ) {
        self.place = place
        self.sample = sample
        self.options = options
        self.fallback = fallback
        self.roles = roles
        watch = MixtureWatch(
            sample, free: roles.free,
            values: options.valueColumns.isEmpty && roles.values.count > 1 ? roles.values.map(\.column) : [])
        isCommaSeparated = separator == .comma
        width = max(sample.columns.count, (roles.word ?? 0) + 1)
        let deviceKey = roles.device.map { sample.columns[$0].key }
        hasTextSeries = roles.isInflux || deviceKey == "entityid"
        valueColumns = roles.values.map(\.column)
        let worded = options.purpose == .importing && !sample.isOwnExport ? valueColumns : []
        let isLong = roles.isInflux || roles.device != nil || roles.metric != nil || !roles.tags.isEmpty
        stateColumns = Set(worded.filter { StateColumns.fills(sample.columns[$0]) })
        wordColumns = stateColumns.union(
            worded.filter {
                let column = sample.columns[$0]
                // A column that is empty at first may hold a logger's remarks.
                return isLong && worded.count == 1
                    || (!column.cells.isEmpty || !options.valueColumns.isEmpty)
                        && column.cells.allSatisfy { $0.first?.isLetter == true }
            })
        nameColumns =
            [roles.device, roles.measurement, roles.metric, roles.unit, roles.tagList].compactMap(\.self) + roles.tags
    }

    /// Whether the table is a `timestamp,value` file, whose other columns may only be labels.
    var isPlain: Bool {
        roles.plain != nil && options.deviceColumn == nil && options.metricColumn == nil && options.tagColumns.isEmpty
    }

    /// - Returns: false if the row is the header of another table.
    mutating func read(_ row: TableReader.Row, into resolver: inout ReadingResolver) throws -> Bool {
        guard let time = roles.time.time(of: row, scratch: &scratch),
            try place ?? 0 == 0
                ? resolver.dates.learn(time, line: row.line) : resolver.dates.learn(beside: time, line: row.line)
        else {
            // One table may end before its neighbours.
            if place != nil,
                (roles.time.columns + valueColumns).allSatisfy({ TableSample.Kind(row.text($0)) == .missing })
            {
                return true
            }
            return readTimeless(Table.Row(row), into: &resolver.report)
        }
        if row.count > width, isShifted(row) {
            resolver.report.bad.add(
                line: row.line,
                "\(row.count) cells instead of \(width): put quotes around decimal commas and other separators in cells"
            )
            return true
        }
        guard let source = try source(of: row, &resolver) else { return true }
        let midnight = resolver.dates.midnight(time.date) ?? time.date.midnight(.dmy) ?? 0
        try stack?.see(row)
        watch.see(row, source: source, time: midnight + time.microseconds)
        if let status = roles.status.map(row.text), PointStatus.isInvalid(status) {
            resolver.report.gaps.add(line: row.line, "the value is marked \(status.cited)")
            return true
        }
        var missingCount = 0
        for index in 0..<valueColumns.count {
            let column = valueColumns[index]
            var (series, time) = (Int(series[source * valueColumns.count + index]), time)
            time.microseconds += roles.values[index].clock ?? 0
            var number = CellNumber.plain(row[column])
            if let word = roles.word.map({ CSVWriter.unguarded(row.text($0)) }), sample.columns[column].key == "value",
                StateWord.isValid(word)
            {
                number = CellNumber(value: try resolver.catalog.code(ofState: word, in: series, line: row.line))
            } else if number == nil {
                switch try content(of: row, column, series: &series, &resolver) {
                case .missing:
                    missingCount += 1
                    continue
                case .text where hasTextSeries:
                    resolver.report.gaps.add(
                        line: row.line, "\(row.text(column).cited) in \(sample.label(column)) is text")
                    continue
                case .text: break
                case .number(let found, let unit):
                    number = found
                    if let unit { try resolver.catalog.set(unit: unit, of: series, line: row.line) }
                }
            }
            guard let number, resolver.decimals.learn(number, column: column) else {
                let fault = number == nil ? "is not a finite number" : "does not fit --decimal"
                resolver.report.bad.add(line: row.line, "\(row.text(column).cited) in \(sample.label(column)) \(fault)")
                continue
            }
            try resolver.add(
                .init(time: time, number: number, column: Int16(column), series: Int32(series), line: row.line))
        }
        if missingCount == valueColumns.count {
            resolver.report.gaps.add(line: row.line, "no value")
        } else {
            resolver.report.emptyCellsCount += missingCount
        }
        return true
    }

    /// Reads a cell that is no plain number. A word changes `series` to the one in which it waits.
    private func content(of row: TableReader.Row, _ column: Int, series: inout Int, _ resolver: inout ReadingResolver)
        throws -> CellNumber.Content
    {
        let content = CellNumber.read(row[column])
        guard row[column].first?.isDigit == false, wordColumns.contains(column),
            case let word = row.text(column).narrowed,
            StateWord.looksLikeState(word)
        else { return content }
        if case .number(let number, _) = content {
            resolver.catalog.note(switch: word, as: number.value, in: series)
            return content
        }
        // Among states, `none` is the calm one.
        if case .missing = content, word.lowercased() != "none" || !stateColumns.contains(column) { return content }
        let placed = try resolver.catalog.place(word, in: series, line: row.line, isTextUsual: hasTextSeries)
        resolver.local.fit.share(clockOf: series, with: placed.series)
        series = placed.series
        return .number(CellNumber(value: placed.value), unit: nil)
    }

    private mutating func readTimeless(_ row: Table.Row, into report: inout HistoryReport) -> Bool {
        if row.cells == sample.header?.cells, options.purpose == .importing {
            stack = stack ?? StackWatch(sample, keys: roles.time.columns + nameColumns, values: valueColumns)
            stack?.seeHeader()
        }
        if row.cells == sample.header?.cells || row.cells == sample.units?.cells { return true }
        let text = roles.time.columns.map { row[$0] }.joined(separator: " ")
        let headings = (roles.time.columns + valueColumns).map { sample.columns[$0].heading }
        let hasHeading = row.cells.contains {
            $0.utf8.first?.isDigit == false && (headings.contains($0) || Headings.timeRank($0) > 1)
        }
        if hasHeading, row.cells.count(where: { !$0.isEmpty }) > 1,
            row.cells.allSatisfy({ [.text, .missing].contains(TableSample.Kind($0)) })
        {
            return false
        }
        // A spreadsheet's errors, such as #REF! and ####, are not comments.
        let isComment = row[0].hasPrefix("#") && row[0].contains(where: \.isLowercase)
        if !isComment { report.bad.add(line: row.line, "no timestamp: \(text.cited)") }
        return true
    }

    /// Whether a row with more cells than its header may have its values in the wrong columns.
    private func isShifted(_ row: TableReader.Row) -> Bool {
        guard (width..<row.count).contains(where: { !row[$0].isEmpty }) else { return false }
        let column = roles.plain?.value ?? 1
        guard options.purpose != .importing, valueColumns == [column] else { return true }
        return isCommaSeparated && !row[column].contains(UInt8(ascii: ".")) && row[column + 1].first?.isDigit == true
    }

    /// - Returns: nil if the row was skipped for its names.
    @inline(__always)
    private mutating func source(of row: TableReader.Row, _ resolver: inout ReadingResolver) throws -> Int? {
        if nameColumns.isEmpty, !series.isEmpty { return 0 }
        scratch.removeAll(keepingCapacity: true)
        for column in nameColumns {
            scratch.append(contentsOf: row[column])
            scratch.append(0)
        }
        if let known = sources[SourceKey(bytes: scratch)] { return known }
        return try addSource(of: row, &resolver)
    }

    private mutating func addSource(of row: TableReader.Row, _ resolver: inout ReadingResolver) throws -> Int? {
        func text(_ column: Int) -> String {
            CSVWriter.unguarded(row.text(column)).trimmingCharacters(in: .whitespaces)
        }
        var tags = roles.tags.map { SeriesTag(name: sample.columns[$0].heading, value: text($0)) }.filter {
            !$0.value.isEmpty
        }
        for pair in roles.tagList.map(text)?.split(separator: ",") ?? [] {
            let name = pair.prefix { $0 != "=" }
            tags.append(SeriesTag(name: String(name), value: String(pair[name.endIndex...].dropFirst())))
        }
        let (deviceName, instance) =
            roles.isInflux
            ? TagRules().place(Dictionary(tags.map { ($0.name, $0.value) }) { first, _ in first })
            : (roles.device.map(text), SeriesName.Instance(tags: tags))
        let device = deviceName.flatMap { DeviceID($0) }
        if let deviceName, device == nil, !isPlain {
            resolver.report.bad.add(
                line: row.line,
                "the device \(deviceName.cited) must be 1 to \(DeviceID.utf8CountMax) bytes without control characters")
            return nil
        }
        guard options.device ?? device ?? fallback != nil else { throw SeriesCatalog.noDevice }
        guard series.count < SeriesCatalog.seriesCountMax else { throw SeriesCatalog.tooMany(line: row.line) }
        var numbers: [Int32] = []
        for value in roles.values {
            let family = family(of: value, text) ?? (tags.isEmpty ? nil : "value")
            let metric = family.flatMap { SeriesName.metric(family: $0, instance: instance) }
            if let family, metric == nil, !isPlain {
                resolver.report.bad.add(line: row.line, "the metric \(family.cited) is empty or has control characters")
                return nil
            }
            let isNamedByFile = options.device == nil && (device == nil || options.purpose != .importing)
            let number = try resolver.catalog.number(
                of: .init(device: device, fallback: isNamedByFile ? fallback : nil, metric: metric), line: row.line)
            if let unit = roles.unit.flatMap({ UnitText.bare(text($0)) }) ?? value.unit {
                do { try resolver.catalog.set(unit: unit, of: number, line: row.line) } catch let problem
                    where roles.plain != nil
                {
                    resolver.report.warn("\(problem)")
                }
            }
            numbers.append(Int32(number))
            resolver.local.fit.share(clockOf: Int(numbers[0]), with: number)
        }
        series += numbers
        sources[SourceKey(bytes: scratch)] = sources.count
        return sources.count - 1
    }

    private func family(of value: ValueColumn, _ text: (Int) -> String) -> String? {
        var parts = [roles.measurement, roles.metric].compactMap { $0.map(text) }
        if let name = value.name, roles.metric == nil || roles.values.count > 1 { parts.append(name) }
        if parts.count > 1, parts.last == "value" { parts.removeLast() }
        return parts.isEmpty ? nil : parts.joined(separator: "_")
    }
}
