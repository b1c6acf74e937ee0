/// Finds the columns that together give a row its time.
struct TimeSearch {
    /// A column of hours with this many numbers beyond a day counts something else.
    private static let lateHoursMax = 5

    private let sample: TableSample
    private let options: HistoryOptions
    private let free: [Int]
    /// The columns that hold dates, with or without a time of day.
    let dated: [Int]
    /// The columns that hold only a time of day.
    let clocks: [Int]

    private var all: [TableSample.Column] { sample.columns }
    private var days: [Int] { dated.filter { !clocks.contains($0) && isDay($0) } }

    init(_ sample: TableSample, _ options: HistoryOptions, among free: [Int]) {
        (self.sample, self.options, self.free) = (sample, options, free)
        dated = free.filter {
            let column = sample.columns[$0]
            return column.isMostly { $0 == .date }
                || Headings.timeRank(column.heading) > 0 && (column.isMostly(\.isTime) || Self.isSerial(column))
        }
        clocks = free.filter {
            let column = sample.columns[$0]
            if column.isMostly({ $0 == .clock }) { return true }
            // 06.30.00 is a time of day under such a heading, although it also looks like a date.
            return Headings.isClock(column.heading)
                && (column.cells.first.map(TimeScanner.isClock) == true || Self.isCompactClock(column)
                    || Self.isDottedClock(column) || Self.isPartOfDay(column))
        }
    }

    /// - Parameter given: The columns that the user named. A date gets its time of day, and a time of day its date.
    func columns(given: [Int]) throws -> [Int] {
        var columns = given.isEmpty ? try find() : given
        if given.count == 1, clocks.contains(given[0]), case let days = days, !days.isEmpty {
            columns = [days.first { clock(of: $0) == given[0] } ?? days.last { $0 < given[0] } ?? days[0], given[0]]
        } else if given.count == 1,
            repeats(given[0]) || clock(of: given[0]).map({ Headings.isClock(all[$0].heading) }) == true
        {
            columns = try completed(given[0])
        } else if given.count == 2, clocks.contains(given[0]), !clocks.contains(given[1]) {
            columns.reverse()
        }
        if columns.count == 2, case let hours = all[columns[1]], !Self.isCompactClock(hours),
            Set(hours.cells.compactMap { Int($0) }).count(where: { $0 > 24 }) >= Self.lateHoursMax
        {
            throw noClock(columns[1])
        }
        return columns
    }

    /// The column of the times of day at which the intervals start, if the ends in `columns` have no date of their own.
    func startClock(for columns: [Int]) -> Int? {
        guard columns.count == 2, let start = clock(of: columns[0]), start < columns[1],
            Headings.isStart(all[start].heading) || Headings.isEnd(all[columns[1]].heading)
        else { return nil }
        return start
    }

    /// The column in which the intervals end that start in `columns`.
    func end(after columns: [Int]) -> Int? {
        guard columns.contains(where: { Headings.isStart(all[$0].heading) }) else { return nil }
        return (dated + clocks).first { !columns.contains($0) && Headings.isEnd(all[$0].heading) }
    }

    func times(_ column: Int) -> [CellTime] {
        let numbers: CellTime.Numbers = Self.isSerial(all[column]) ? .serial : .epoch
        return all[column].cells.compactMap { $0.withBytes { CellTime.read($0, numbers: numbers) } }
    }

    func isDay(_ column: Int) -> Bool { times(column).allSatisfy { $0.microseconds % CellTime.day == 0 } }

    private func rank(_ column: Int) -> Int { Headings.timeRank(all[column].heading) }

    private func repeats(_ column: Int) -> Bool { Set(all[column].cells).count < all[column].cells.count }

    private func parts(_ keys: String) -> [Int] {
        keys.words.map { key in free.first { all[$0].key == key } }.prefix { $0 != nil }.compactMap(\.self)
    }

    private func find() throws -> [Int] {
        if options.purpose != .importing, let named = parts("timestamp").first, !isDay(named) { return [named] }
        var found = dated
        if found.isEmpty {
            if case let split = parts("year month day hour minute second"), split.count >= 3 { return split }
            let named = free.filter { rank($0) > 1 }.max { rank($0) < rank($1) }
            found = named.map { [$0] } ?? free.filter { all[$0].isMostly(\.isTime) }
            if found.isEmpty { found = free.filter { rank($0) > 0 && all[$0].cells.isEmpty } }
        }
        if let plain = PlainColumns(sample, options, among: free), case let column = all[plain.time],
            column.isMostly(\.isTime), 2 * Set(column.cells).count > column.cells.count,
            !Headings.isCounter(column.heading), !column.key.contains("local"), clocks.isEmpty || !isDay(plain.time),
            // A meter's count can look like a Unix time.
            column.kinds.contains(.date) || rank(plain.time) > 0 || column.key == "t" || found.allSatisfy(isDay)
        {
            return [plain.time]
        }
        func prefer(_ test: (Int) -> Bool) { if found.contains(where: test) { found = found.filter(test) } }
        prefer { !clocks.contains($0) }
        prefer { rank($0) > 0 }
        if clocks.isEmpty { prefer { !isDay($0) || all[$0].key == "timestamp" } }
        let best = found.map(rank).max()
        prefer { rank($0) == best }
        prefer { times($0).first?.zone == .applied || FileZone(namedIn: all[$0].heading) != nil }
        if options.purpose != .importing, free.first == 0, found.isEmpty || found.first == 0 { found = [0] }
        if found.count == 2, let start = found.first(where: { Headings.isStart(all[$0].heading) }),
            found.contains(where: { $0 != start && Headings.isEnd(all[$0].heading) })
        {
            found = [start]
        }
        guard let column = found.first, found.count == 1 else {
            let example = sample.body.first?.cells.joined(separator: " | ") ?? ""
            throw HistoryProblem(
                line: sample.body.first?.line,
                found.isEmpty
                    ? "no column of \(example.cited) holds times such as 2026-11-20 06:00: name it with --time-column, or set --separator"
                    : "the columns \(found.map(sample.label).abridged) all hold times: choose one with --time-column")
        }
        return try completed(column)
    }

    private func clock(of day: Int) -> Int? {
        let (days, others) = (days, clocks.filter { $0 != day })
        if days.count > 1, days.count == others.count, let index = days.firstIndex(of: day) { return others[index] }
        return others.first { Headings.clocks.contains(all[$0].key) }
            ?? others.first { repeats(day) && Headings.isStart(all[$0].heading) } ?? others.first { abs($0 - day) == 1 }
            ?? others.first { repeats(day) && Headings.isClock(all[$0].heading) }
    }

    private func completed(_ column: Int) throws -> [Int] {
        guard isDay(column) else { return [column] }
        if let clock = clock(of: column) { return [column, clock] }
        if options.purpose != .importing, all[column].key == "timestamp" { return [column] }
        let odd = free.first { $0 != column && Headings.clocks.contains(all[$0].key) && !all[$0].cells.isEmpty }
        if let odd { throw noClock(odd) }
        return [column] + parts("hour minute second")
    }

    private func noClock(_ column: Int) -> HistoryProblem {
        HistoryProblem(
            line: sample.body.first?.line,
            "\(all[column].cells[0].cited) in \(sample.label(column)) is no time of day: save it as 06:30. "
                + "If it is no part of the time, pass --ignore-column \(column + 1)")
    }

    /// Whether the cells are fractions of a day, as a spreadsheet keeps times of day.
    static func isPartOfDay(_ column: TableSample.Column) -> Bool {
        column.cells.contains { $0.count > 8 }
            && column.cells.allSatisfy { $0.withBytes(CellNumber.plain).map { (0...1).contains($0.value) } == true }
    }

    static func isCompactClock(_ column: TableSample.Column) -> Bool {
        guard let length = column.cells.first?.utf8.count, length == 4 || length == 6 else { return false }
        return column.cells.allSatisfy {
            $0.utf8.count == length && ("20000101" + $0).withBytes(TimeScanner.time) != nil && Int($0) != nil
        }
    }

    /// Whether the cells are times such as `6.30`. Hours that all end in `.00`, `.25` or `.50` may be decimal.
    static func isDottedClock(_ column: TableSample.Column) -> Bool {
        let endings = Set(column.cells.map { String($0.suffix(3)) })
        return (endings == [".00"] || !endings.isSubset(of: [".00", ".25", ".50"]))
            && endings.allSatisfy { $0.first == "." } && column.cells.allSatisfy { TimeScanner.isClock($0 + ".00") }
    }

    /// Whole numbers under a heading such as `time` are more likely to count seconds than days.
    static func isSerial(_ column: TableSample.Column) -> Bool {
        let numbers = column.cells.compactMap { $0.withBytes(CellNumber.plain)?.value }
        return !numbers.isEmpty && numbers.allSatisfy(CellTime.serialDays.contains)
            && UnitText.split(column.heading).unit == nil
            && (!Headings.clocks.contains(column.key) || numbers.contains { $0 != $0.rounded() })
    }
}
