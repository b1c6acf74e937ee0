import Formats
import InputFiles
import Platform
import Telemetry

/// Reads the files of `import`, `simulate --replay`, `train --from` and `evaluate`.
struct HistoryFiles {
    /// The most readings that training and evaluation hold in memory.
    static let loadedCountMax = 100_000_000

    /// This many bad rows never stop an import, so that a short file may have a footer.
    private static let harmlessBadCount = 10

    private(set) var reports: [(name: String, report: HistoryReport)] = []
    /// The series by their numbers, with nil for those that are left out.
    private(set) var entries: [SeriesCatalog.Entry?] = []
    private var joinedNames: [String] = []

    /// - Parameter nameless: The device of a pipe that names none.
    init(
        _ paths: [String], _ options: HistoryOptions, nameless: DeviceID? = nil, take: ([HistoryReading]) throws -> Void
    ) throws {
        let bar = StepBar(steps: 1)
        defer { bar.end() }
        try self.init(paths.map { NamedFile(path: $0, name: $0) }, options, nameless: nameless, bar: bar, take: take)
    }

    init(
        _ files: [NamedFile], _ options: HistoryOptions, nameless: DeviceID?, bar: StepBar?,
        take: ([HistoryReading]) throws -> Void
    ) throws {
        var catalog = SeriesCatalog()
        for named in files {
            let file = try InputFile(named, sheet: options.sheet)
            var reader = HistoryReader(
                options, fallback: Self.device(ofFile: named.name, options) ?? nameless, catalog: catalog)
            do {
                while let chunk = try file.next() {
                    try take(reader.read(chunk))
                    bar?.show(
                        file.position, of: file.bytesCount, "\(file.position / 1_000_000) MB read of \(file.name)")
                }
                try take(reader.finish())
            } catch let problem as HistoryProblem {
                throw Failure("\(file.name)\(problem.line == nil ? ":" : ",") \(problem)")
            }
            catalog = reader.catalog
            reports.append((file.name, reader.report))
        }
        do { entries = try catalog.entries(options) } catch {
            throw Failure("\(reports.map(\.name).abridged): \(error)")
        }
        joinedNames = catalog.joinedNames(in: entries)
    }

    /// The readings of each series of one file, in the file's order.
    /// - Throws: If any row cannot be read.
    static func load(_ path: String, _ options: HistoryOptions) throws -> [(series: Series, readings: [HistoryReading])]
    {
        var all: [HistoryReading] = []
        let files = try HistoryFiles([path], options) { readings in
            all += readings
            guard all.count <= loadedCountMax else {
                throw Failure("\(path) has more than \(loadedCountMax) readings; use a part of it")
            }
        }
        if let bad = files.reports.first?.report.bad, let first = bad.named.first {
            throw Failure("\(path), \(first) (\(bad.count) bad rows). Fix or remove them, then try again")
        }
        files.tellProblems()
        let firsts = Dictionary(zip(files.entries.map { $0?.series }, 0...)) { first, _ in first }
        let numbers = files.entries.map { firsts[$0?.series] ?? 0 }
        return Dictionary(grouping: all) { numbers[$0.series] }.sorted { $0.key < $1.key }.compactMap {
            number, readings in
            files.entries[number].map { ($0.series, readings) }
        }
    }

    /// The times that a node accepts now.
    static var importableSpan: ClosedRange<Instant> {
        let latest = SystemClock().instant.advanced(byMicroseconds: ReadingParser.futureMicrosecondsMax)
        return min(ReadingParser.earliestTime, latest)...latest
    }

    var extent: SeriesCatalog.Extent { SeriesCatalog.Extent(of: entries.compactMap { $0?.extent }) }
    var skippedCount: Int { reports.reduce(0) { $0 + $1.report.bad.count + $1.report.gaps.count } }
    var devices: [String] { Set(entries.compactMap { $0?.series.device }).sorted().map(\.text) }
    var metrics: [String] { Set(entries.compactMap { $0?.series.metric }).sorted().map(\.text) }

    /// Two lines for each file, and one for the readings of all.
    var understanding: ShownText {
        let files: [ShownText] = reports.filter { !$0.report.form.isEmpty }.map { name, report in
            "\(name): \(report.form.joined(separator: ", "))\n\(report.columns)\n"
        }
        let groups = Dictionary(grouping: entries.compactMap(\.self), by: \.series.metric)
        let metrics = groups.sorted { $0.key < $1.key }.map { metric, entries in
            let words = Set(entries.flatMap(\.states.values)).sorted()
            let extent = SeriesCatalog.Extent(of: entries.filter(\.states.isEmpty).map(\.extent))
            let states = words.isEmpty ? "" : " (\(words.abridged))"
            guard extent.count > 0 else { return "\(metric)\(states)" }
            let units = Set(entries.compactMap(\.unit)).sorted().joined(separator: " or ")
            return "\(metric) \(extent.low) to \(extent.high)" + (units.isEmpty ? "" : " " + units) + states
        }
        let extent = extent
        let emptyCount = reports.reduce(0) { $0 + $1.report.emptyCellsCount }
        let left = "\(skippedCount) skipped" + (emptyCount > 0 ? ", \(emptyCount) empty" : "")
        return files.joined(separator: "")
            + "\(extent.count) readings of \(devices.abridged) from \(extent.first) to \(extent.last): \(metrics.abridged); \(left)"
    }

    var problems: [String] {
        let alike = [devices, metrics].flatMap(SeriesCatalog.lookalikes).map {
            "'" + $0.joined(separator: "' and '") + "'"
        }
        var lines = alike.isEmpty ? [] : ["These names look alike but stay apart: \(alike.abridged)"]
        if !joinedNames.isEmpty {
            lines.append(
                "The rows of \(joinedNames.abridged) are read as one series. To keep them apart, pass --device-column or --type-column"
            )
        }
        for (name, report) in reports {
            for skipped in [report.gaps, report.bad] {
                lines += skipped.named.map { "\(name), \($0): skipped" }
                if skipped.count > skipped.named.count {
                    lines.append("\(name): \(skipped.count - skipped.named.count) more skipped")
                }
            }
            lines += report.warnings.map { "\(name): \($0)" }
            if report.readingsCount == 0, reports.count > 1 { lines.append("\(name): no readings") }
        }
        return lines
    }

    func tellProblems() {
        for line in problems { StandardError.put("\(line)") }
    }

    func checkMostlyRead() throws {
        for (name, report) in reports where report.bad.count > max(Self.harmlessBadCount, report.readingsCount / 9) {
            throw Failure(
                "\(name): more than a tenth cannot be read, so nothing was sent. Correct the file or the options, or pass --skip-bad-rows"
            )
        }
    }

    func checkNotEmpty() throws {
        guard extent.count == 0 else { return }
        throw Failure(
            "\(reports.map(\.name).abridged) has no row to send; expected lines such as 2013-07-04 00:00:00,69.88")
    }

    private static func device(ofFile path: String, _ options: HistoryOptions) -> DeviceID? {
        let isNameless =
            path == InputFile.standardInput || ["/dev/stdin", "/dev/fd/", "/proc/"].contains(where: path.hasPrefix)
        let name =
            switch options.purpose {
            case .training: "file"
            case .replay: path == InputFile.standardInput ? "replay" : ReplayName.device(ofFile: path) ?? "replay"
            case .importing: isNameless ? "" : ReplayName.device(ofFile: path) ?? ""
            }
        return DeviceID(name)
    }
}
