package import Telemetry

/// The series of all files of one command, numbered in the order in which they appear.
package struct SeriesCatalog: Sendable {
    /// A series as the files name it. `--device` and `--type` apply when all names are known.
    struct Name: Hashable {
        /// nil if the file has no column of devices.
        var device: DeviceID?
        /// The device that is named after the file.
        var fallback: DeviceID?
        var metric: Metric?
        /// See `SeriesWords.number`.
        var isOfWords = false
    }

    package struct Extent: Hashable, Sendable {
        package private(set) var count = 0
        package private(set) var first = Instant.distantFuture
        package private(set) var last = Instant.distantPast
        package private(set) var low = Double.infinity
        package private(set) var high = -Double.infinity
        /// Equal for equal times and values, in any order.
        private(set) var digest: UInt64 = 0

        package init(of parts: [Extent] = []) { for part in parts { add(part) } }

        fileprivate init(_ reading: HistoryReading) {
            (count, first, last, low, high) = (1, reading.time, reading.time, reading.value, reading.value)
            digest = ImportPart.mark(time: reading.microseconds, value: reading.value, seed: 0)
        }

        fileprivate mutating func add(_ other: Extent) {
            count += other.count
            digest &+= other.digest
            if other.first.microseconds < first.microseconds { first = other.first }
            if other.last.microseconds > last.microseconds { last = other.last }
            (low, high) = (min(low, other.low), max(high, other.high))
        }
    }

    package struct Entry: Hashable, Sendable {
        package let series: Series
        package let unit: String?
        package let extent: Extent
        /// The word for each value that stands for one.
        package let states: [Double: String]
    }

    static let seriesCountMax = 1_000_000
    static let noDevice = HistoryProblem(
        "neither a column nor the file's name gives a device: pass --device or --device-column")

    /// Whether the series come from a `timestamp,value` file, where they may be parts of one recording.
    var isPlain = false
    private var sequence = RowSequence()
    private var numbers: [Name: Int] = [:]
    private var names: [Name] = []
    private var units: [String?] = []
    private var extents: [Extent] = []
    private var words: [Int: SeriesWords] = [:]
    private var states: [Int: [Double: String]] = [:]
    /// The words such as `on` that were read as 1 and 0, and how many cells had them.
    private var switches: [Int: (words: [Double: String], count: Int)] = [:]

    package init() {}

    mutating func number(of name: Name, line: Int) throws -> Int {
        if let known = numbers[name] { return known }
        guard names.count < Self.seriesCountMax else { throw Self.tooMany(line: line) }
        numbers[name] = names.count
        names.append(name)
        units.append(nil)
        extents.append(Extent())
        return names.count - 1
    }

    static func tooMany(line: Int) -> HistoryProblem {
        HistoryProblem(
            line: line,
            "there are more than \(seriesCountMax) series: check --device-column and --type-column, or import in parts")
    }

    mutating func set(unit: String, of series: Int, line: Int) throws {
        if unit == "%", units[series]?.contains("%") == true { return }
        if let known = units[series], !UnitText.areSame(known, unit) {
            throw HistoryProblem(
                line: line,
                "the unit of \(names[series].metric?.text ?? "the values") changes from \(known.cited) to \(unit.cited): "
                    + "export the values in one unit (in Grafana, without 'Formatted data'), or pass a column of units as --tag-column. "
                    + "If these are two sensors, import each with --value-column COLUMN=METRIC"
            )
        }
        units[series] = unit
    }

    /// Takes a word that the file calls a state.
    /// - Returns: The value that stands for it.
    mutating func code(ofState word: String, in series: Int, line: Int) throws -> Double {
        let code = StateWord.code(of: word)
        states[series, default: [:]][code] = word
        guard states[series, default: [:]].count <= StateWord.countMax else {
            throw HistoryProblem(
                line: line, "a series has more than \(StateWord.countMax) states: pass --ignore-column state")
        }
        return code
    }

    /// Takes a word that may be a state.
    /// - Returns: The series and the value of its reading.
    mutating func place(_ word: String, in series: Int, line: Int, isTextUsual: Bool) throws -> (
        series: Int, value: Double
    ) {
        var name = names[series]
        name.isOfWords = true
        var known =
            try words.removeValue(forKey: series)
            ?? SeriesWords(number: number(of: name, line: line), first: (word, line), isTextUsual: isTextUsual)
        defer { words[series] = known }
        return (known.number, known.code(of: word))
    }

    mutating func note(switch word: String, as value: Double, in series: Int) {
        switches[series, default: ([:], 0)].words[value] = word
        switches[series]?.count += 1
    }

    /// Leaves out free text, and the words of a series that measures: `OPEN` from a broken probe is not 1 °C.
    mutating func settleWords(_ report: inout HistoryReport) {
        for (series, own) in words.sorted(by: { $0.key < $1.key }) where extents[own.number].count > 0 {
            let measures = units[series] != nil || extents[series].count > switches[series]?.count ?? 0
            guard measures || own.isFreeText else {
                (states[own.number], states[series]) = (own.states, switches[series]?.words)
                continue
            }
            states[series] = nil
            let count = exchange(&extents[own.number], with: Extent()).count
            let fault = measures ? "is not a finite number" : "is one of more than \(StateWord.countMax) words"
            report.readingsCount -= count
            let list: WritableKeyPath<HistoryReport, HistoryReport.Skipped> = own.isTextUsual ? \.gaps : \.bad
            report[keyPath: list].add(
                line: own.first.line, count: count, "\(own.first.word.cited) \(fault)")
        }
    }

    mutating func count(_ reading: HistoryReading) {
        extents[reading.series].add(Extent(reading))
        if isPlain { sequence.see(reading) }
    }

    /// The series by their numbers, with nil for those that have no readings or that the options leave out.
    package func entries(_ options: HistoryOptions) throws -> [Entry?] {
        var kept = names.indices.filter { extents[$0].count > 0 }
        try select(options.device, \.device, "--device", from: &kept)
        try select(options.metric, \.metric, "--type", from: &kept)
        // A replay of one series is named after its file, whatever its columns say.
        let isOne =
            options.purpose != .importing && options.deviceColumn == nil && options.metricColumn == nil
            && options.valueColumns.isEmpty
            && (kept.count == 1
                || isPlain && (differingNames(of: kept).isEmpty || RowSequence.areSuccessive(kept.map { extents[$0] })))
        var entries = [Entry?](repeating: nil, count: names.count)
        for number in kept {
            let name = names[number]
            guard let device = options.device ?? (isOne ? name.fallback : nil) ?? name.device ?? name.fallback else {
                throw Self.noDevice
            }
            let metric = options.metric ?? (isOne ? nil : name.metric) ?? Metric(unchecked: "value")
            entries[number] = Entry(
                series: Series(device: device, metric: metric), unit: units[number], extent: extents[number],
                states: states[number] ?? [:])
        }
        return entries
    }

    /// One entry for each series, in their order. Several numbers may stand for one.
    package static func joined(_ entries: [Entry?]) -> [Entry] {
        Dictionary(grouping: entries.compactMap(\.self), by: \.series).sorted { $0.key < $1.key }.map { series, parts in
            Entry(
                series: series, unit: parts.compactMap(\.unit).first, extent: Extent(of: parts.map(\.extent)),
                states: parts.reduce(into: [:]) { $0.merge($1.states) { first, _ in first } })
        }
    }

    /// The different names that `entries` joins in one series.
    package func joinedNames(in entries: [Entry?]) -> [String] {
        guard isPlain else { return [] }
        let groups = Dictionary(grouping: entries.indices.filter { entries[$0] != nil }) { entries[$0]?.series }
        return Set(groups.values.flatMap(differingNames)).sorted().map(\.cited)
    }

    private func differingNames(of series: [Int]) -> [String] {
        let devices = Set(series.compactMap { names[$0].device?.text })
        let metrics = Set(series.compactMap { names[$0].metric?.text })
        return [devices, metrics].filter { $0.count > 1 }.flatMap(\.self)
    }

    /// Groups of names that differ only in case, spacing, a final point or the encoding of their letters.
    package static func lookalikes(among names: [String]) -> [[String]] {
        let groups = Dictionary(grouping: names) { name in
            let plain = name.narrowed.lowercased()
            return plain.last == "." ? String(plain.dropLast()) : plain
        }
        return groups.filter { $0.value.count > 1 }.sorted { $0.key < $1.key }.map(\.value)
    }

    private func select<Part: ByteName>(
        _ wanted: Part?, _ part: (Name) -> Part?, _ option: String, from kept: inout [Int]
    ) throws {
        guard let wanted else { return }
        let found = Set(kept.compactMap { part(names[$0]) })
        if found.contains(wanted) {
            let nameless = isPlain && found.count > 1 ? nil : wanted
            kept.removeAll { part(names[$0]) ?? nameless != wanted }
        } else if found.count > 1 {
            let parts = kept.map { extents[$0] }
            if isPlain, RowSequence.areSuccessive(parts) || sequence.takeTurns(parts) { return }
            throw HistoryProblem(
                "\(option) \(wanted.text.cited) is not among \(found.sorted().map(\.text.cited).abridged), and one name would "
                    + "mix their readings: choose one of them, or pass --ignore-column for their column")
        }
    }
}
