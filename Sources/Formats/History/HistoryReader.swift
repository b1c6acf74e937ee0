package import Telemetry

/// Reads the readings of one CSV or TSV file from chunks of bytes, in bounded memory and without I/O.
///
/// A late row can show that earlier ones were misread, so the readings count only after `finish` has returned.
/// Every error is a `HistoryProblem`.
package struct HistoryReader: ~Copyable {
    private let options: HistoryOptions
    private let fallback: DeviceID?
    private var table: TableReader
    private var resolver: ReadingResolver
    /// The tables below the current header, from left to right.
    private var sections: [TableSection] = []
    /// The first rows of a section, until there are enough to tell the roles of its columns.
    private var sample: [Table.Row] = []
    private var sampleBytesCount = 0
    private var sectionsCount = 0
    private var isWindowsText = false

    /// - Parameters:
    ///   - fallback: The device of a file that has no column of devices.
    ///   - catalog: The series of the files before this one.
    package init(_ options: HistoryOptions, fallback: DeviceID?, catalog: SeriesCatalog = SeriesCatalog()) {
        self.options = options
        self.fallback = fallback
        table = TableReader(separator: options.separator, mayBeAligned: true)
        resolver = ReadingResolver(options, catalog: catalog)
    }

    package var catalog: SeriesCatalog { resolver.catalog }
    package var report: HistoryReport { resolver.report }

    package mutating func read(_ chunk: [UInt8]) throws -> [HistoryReading] {
        do { try table.append(chunk) } catch { throw HistoryProblem(error.reason) }
        try readRows()
        return exchange(&resolver.readings, with: [])
    }

    package mutating func finish() throws -> [HistoryReading] {
        do { try table.finish() } catch { throw HistoryProblem(error.reason) }
        try readRows()
        while !sample.isEmpty { try beginSection() }
        try endSection()
        try resolver.finish()
        if sectionsCount > 1 { resolver.report.form.append("\(sectionsCount) tables") }
        return exchange(&resolver.readings, with: [])
    }

    private mutating func readRows() throws {
        while true {
            let row: TableReader.Row?
            do { row = try table.next() } catch {
                guard case .openQuote = error else { throw HistoryProblem(line: error.line, error.reason) }
                resolver.report.bad.add(line: error.line, error.reason)
                continue
            }
            guard let row else { return }
            try read(row)
            if sample.count >= TableSample.rowsCountMax || sampleBytesCount >= TableSample.bytesCountMax {
                try beginSection()
            }
        }
    }

    private mutating func read(_ row: TableReader.Row) throws {
        var isRead = !sections.isEmpty
        for index in sections.indices where isRead { isRead = try sections[index].read(row, into: &resolver) }
        if isRead { return }
        try endSection()
        let kept = Table.Row(row)
        sample.append(kept)
        for (column, cell) in kept.cells.enumerated() {
            sampleBytesCount += MemoryLayout<String>.size + cell.utf8.count
            if cell.utf8.count != row[column].count { isWindowsText = true }
        }
    }

    private mutating func beginSection() throws {
        let found = TableSample(exchange(&sample, with: []), isAligned: table.isAligned)
        sampleBytesCount = 0
        guard let first = found.body.first else { return }
        guard sectionsCount == 0 || found.header != nil else {
            throw HistoryProblem(
                line: first.line, "another table starts here, and its header is unclear: save it as a file of its own")
        }
        let separator = table.separator ?? .comma
        let tables = try SideBySide.roles(in: found, options)
        let next = tables.enumerated().map {
            TableSection(
                found, $1, options, fallback: fallback, separator: separator, place: tables.count > 1 ? $0 : nil)
        }
        let time = tables[0].time
        if sectionsCount == 0 {
            let names: [UInt8: String] = [.comma: "commas", .semicolon: "semicolons", .tab: "tabs"]
            resolver.report.form = [
                (isWindowsText ? .windows1252 : table.encoding ?? .utf8).rawValue,
                table.isAligned
                    ? "lined up by blanks" : "separated by \(names[separator] ?? "'\(Unicode.Scalar(separator))'")",
                found.header.map { "header in line \($0.line)" } ?? "no header",
            ]
            resolver.report.columns = tables.map { $0.description(found) }.joined(separator: "; beside it, ")
            resolver.dates = DateOrderSearch(given: options.dateOrder ?? time.order)
            resolver.decimals.assumesPoint = separator == .comma
            resolver.fallsBackToPoint = separator != .semicolon || options.purpose != .importing
            // The weather stations that line their columns up never put the year first.
            resolver.prefersYearLast = table.isAligned
            resolver.local.unclearZone = time.unclearZone
            resolver.catalog.isPlain = next[0].isPlain
            if isWindowsText, found.looksGarbled {
                resolver.report.warn(
                    "the names do not look like Windows-1252: save the file as CSV UTF-8, or convert it with iconv")
            }
        } else {
            for row in found.titles { resolver.report.bad.add(line: row.line, "between two tables") }
        }
        if let zone = options.zone ?? time.zone, zone.name != resolver.local.zone?.name {
            try resolver.settle()
            resolver.local.zone = zone
        }
        resolver.decimals.widen(to: found.columns.count)
        resolver.local.fit.ownZone = time.zone?.name
        if tables.contains(where: \.time.numbersHours) { resolver.local.fit.numbersHours = true }
        if let own = time.zone?.name, let given = options.zone?.name, own != given {
            resolver.report.warn(
                "the file names the zone \(own), but is read in \(given); to follow the file, leave out --time-zone")
        }
        for roles in tables {
            for warning in roles.warnings { resolver.report.warn(warning) }
            guard let mixture = SensorSearch.mixture(in: found, roles) else { continue }
            guard options.purpose != .importing else { throw mixture }
            resolver.report.warn(mixture.description)
        }
        sectionsCount += next.count
        sections = next
        for row in found.body { try row.withView { try read($0) } }
    }

    private mutating func endSection() throws {
        for ended in exchange(&sections, with: []) {
            let problem =
                ended.sample.isOwnExport && options.purpose == .importing
                ? nil : ended.watch.problem(ended.sample, date: ended.roles.time.columns[0])
            if let problem, options.purpose == .importing { throw problem }
            resolver.report.warn(problem?.description ?? ended.watch.warning)
        }
    }
}
