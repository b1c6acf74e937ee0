import Foundation

/// Where the rows of a table have their time: in one column, in a date and a time of day, or in a column for each part.
struct TimeColumns {
    let columns: [Int]
    /// The text that follows each column's cell when they are joined.
    private let joints: [[UInt8]]
    private let numbers: CellTime.Numbers
    private let hasClockColumn: Bool
    /// Whether the time of day is written as `0630` or `063000`.
    private let hasCompactClock: Bool
    /// The columns of AM or PM and of the zone, whose cells follow the time of day.
    private(set) var suffixes: [Int] = []
    /// What the headings and titles say about the times.
    private(set) var zone: FileZone?
    private(set) var unclearZone: String?
    private(set) var order: HistoryOptions.DateOrder?

    init(_ sample: TableSample, _ options: HistoryOptions, among free: [Int]) throws {
        let given = try options.timeColumns.map { try sample.column($0, option: "--time-column") }
        columns = given.isEmpty ? try Self.find(sample, options, among: free) : given
        let first = sample.columns[columns[0]]
        let clock = columns.count == 2 ? sample.columns[columns[1]] : nil
        hasClockColumn =
            clock.map { !$0.isMostly(\.isNumber) || Self.isCompactClock($0) || Self.isDottedClock($0) } ?? false
        hasCompactClock = clock.map(Self.isCompactClock) ?? false
        let isYear = columns.count > 2 && first.isMostly { $0 == .number }
        var joints = Array(((isYear ? ["-", "-"] : []) + [" ", ":", ":"]).prefix(columns.count - 1))
        joints.append(joints.last == " " ? ":00" : "")
        self.joints = joints.map { Array($0.utf8) }
        let isHourly =
            !first.cells.isEmpty
            && first.cells.allSatisfy { cell in
                Int(cell) != nil && cell.count == 10
                    && cell.withBytes { CellTime.read($0, numbers: .dateAndHour) } != nil
            }
        numbers =
            isHourly
            ? .dateAndHour : Self.isSerial(first) ? .serial : options.purpose == .importing ? .epoch : .anyEpoch
        readHints(sample)
        findSuffixes(sample, among: free)
    }

    @inline(__always)
    func time(of row: TableReader.Row, scratch: inout [UInt8]) -> CellTime? {
        if columns.count == 1, suffixes.isEmpty { return CellTime.read(row[columns[0]], numbers: numbers) }
        scratch.removeAll(keepingCapacity: true)
        guard columns.allSatisfy({ !row[$0].isEmpty }), suffixes.allSatisfy({ !row[$0].isEmpty }) else { return nil }
        guard hasClockColumn else {
            for (column, joint) in zip(columns, joints) {
                scratch += row[column]
                scratch += joint
            }
            appendSuffixes(of: row, to: &scratch)
            return scratch.withUnsafeBufferPointer(TimeScanner.time)
        }
        scratch += "1970-01-01 ".utf8
        for (index, byte) in row[columns[1]].enumerated() {
            if hasCompactClock, index == 2 || index == 4 { scratch.append(UInt8(ascii: ":")) }
            scratch.append(byte)
        }
        appendSuffixes(of: row, to: &scratch)
        guard let day = CellTime.read(row[columns[0]], numbers: numbers), day.microseconds % CellTime.day == 0,
            let clock = scratch.withUnsafeBufferPointer({ CellTime.read($0, numbers: .epoch) })
        else { return nil }
        return CellTime(microseconds: day.microseconds + clock.microseconds, date: day.date, zone: clock.zone)
    }

    private func appendSuffixes(of row: TableReader.Row, to text: inout [UInt8]) {
        for column in suffixes {
            text.append(UInt8(ascii: " "))
            text += row[column]
        }
    }

    private mutating func findSuffixes(_ sample: TableSample, among free: [Int]) {
        let all = sample.columns
        let before = times(in: sample)
        guard before.first?.zone == .absent else { return }
        // A column such as `Milking` or `Shift` may hold AM and PM beside times of a 24-hour clock.
        let next = (columns.last ?? 0) + 1
        if free.contains(next), ["", "ampm", "meridiem"].contains(all[next].key),
            all[next].cells.contains(where: { ["am", "pm"].contains($0.lowercased()) })
        {
            suffixes = [next]
            if times(in: sample).isEmpty { suffixes = [] }
        }
        guard zone == nil, let column = free.first(where: { Headings.zones.contains(all[$0].key) }),
            let name = all[column].cells.first
        else { return }
        suffixes.append(column)
        // A bare number such as -300 may count minutes.
        if Int(name) != nil && name.count != 5 || times(in: sample).count(where: { $0.zone == .applied }) < before.count
        {
            suffixes.removeLast()
            unclearZone = all[column].heading
        }
    }

    private func times(in sample: TableSample) -> [CellTime] {
        var (found, scratch) = ([CellTime](), [UInt8]())
        for row in sample.body {
            row.withView { if let time = time(of: $0, scratch: &scratch) { found.append(time) } }
        }
        return found
    }

    private mutating func readHints(_ sample: TableSample) {
        let heading = columns.map { sample.columns[$0].heading + " " + (sample.units?[$0] ?? "") }.joined(
            separator: " ")
        let title = sample.titles.map { $0.cells.joined(separator: " ") }.first {
            ["timezone", "zeitzone", "utcoffset"].contains(where: $0.lowercased().filter(\.isLetter).contains)
        }
        // Windows names a zone by its winter offset, as in "(UTC+01:00) Amsterdam", and "CET" often includes summer time.
        let clearTitle = title.flatMap {
            $0.contains(") ") ? nil : $0.replacingOccurrences(of: "UTC offset", with: "", options: .caseInsensitive)
        }
        zone = FileZone(namedIn: heading) ?? clearTitle.flatMap(FileZone.init(namedIn:))
        let words = heading.split { !$0.isLetter }.map(String.init)
        unclearZone = title ?? ZoneWords.unclear(in: heading)
        let letters = words.joined().lowercased()
        let patterns: [(String, HistoryOptions.DateOrder)] = [("ddmmyy", .dmy), ("mmddyy", .mdy), ("yymmdd", .ymd)]
        order = patterns.first { letters.contains($0.0) }?.1
    }

    private static func find(_ sample: TableSample, _ options: HistoryOptions, among free: [Int]) throws -> [Int] {
        let all = sample.columns
        func rank(_ column: Int) -> Int { Headings.timeRank(all[column].heading) }
        func parts(_ keys: String) -> [Int] {
            keys.words.map { key in free.first { all[$0].key == key } }.prefix { $0 != nil }.compactMap(\.self)
        }
        func times(_ column: Int) -> [CellTime] {
            let numbers: CellTime.Numbers = isSerial(all[column]) ? .serial : .epoch
            return all[column].cells.compactMap { $0.withBytes { CellTime.read($0, numbers: numbers) } }
        }
        func isDay(_ column: Int) -> Bool { times(column).allSatisfy { $0.microseconds % CellTime.day == 0 } }
        if options.purpose != .importing, let named = parts("timestamp").first, !isDay(named) { return [named] }
        var found = free.filter {
            all[$0].isMostly { $0 == .date } || rank($0) > 0 && (all[$0].isMostly(\.isTime) || isSerial(all[$0]))
        }
        if found.isEmpty {
            if case let split = parts("year month day hour minute second"), split.count >= 3 { return split }
            let named = free.filter { rank($0) > 1 }.max { rank($0) < rank($1) }
            found = named.map { [$0] } ?? free.filter { all[$0].isMostly(\.isTime) }
        }
        let clocks = free.filter { column in
            // 06.30.00 is a time of day under such a heading, although it also looks like a date.
            all[column].isMostly { $0 == .clock }
                || Headings.clocks.contains(all[column].key) && all[column].cells.first.map(TimeScanner.isClock) == true
                || Headings.clocks.contains(all[column].key)
                    && (isCompactClock(all[column]) || isDottedClock(all[column]))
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
        guard let column = found.first, found.count == 1 else {
            let example = sample.body.first?.cells.joined(separator: " | ") ?? ""
            throw HistoryProblem(
                line: sample.body.first?.line,
                found.isEmpty
                    ? "no column of \(example.cited) holds times such as 2026-11-20 06:00: name it with --time-column, or set --separator"
                    : "the columns \(found.map(sample.label).abridged) all hold times: choose one with --time-column")
        }
        guard isDay(column) else { return [column] }
        let others = clocks.filter { $0 != column }
        let clock = others.first { Headings.clocks.contains(all[$0].key) } ?? others.first { abs($0 - column) == 1 }
        if let clock { return [column, clock] }
        if options.purpose != .importing, all[column].key == "timestamp" { return [column] }
        if let odd = free.first(where: {
            $0 != column && Headings.clocks.contains(all[$0].key) && !all[$0].cells.isEmpty
        }) {
            throw HistoryProblem(
                line: sample.body.first?.line,
                "\(all[odd].cells[0].cited) in \(sample.label(odd)) is no time of day: save it as 06:30, or pass --ignore-column \(odd + 1)"
            )
        }
        return [column] + parts("hour minute second")
    }

    private static func isCompactClock(_ column: TableSample.Column) -> Bool {
        guard let length = column.cells.first?.utf8.count, length == 4 || length == 6 else { return false }
        return column.cells.allSatisfy {
            $0.utf8.count == length && ("20000101" + $0).withBytes(TimeScanner.time) != nil && Int($0) != nil
        }
    }

    /// Whether the cells are times such as `6.30`. Hours that all end in `.00`, `.25` or `.50` may be decimal.
    private static func isDottedClock(_ column: TableSample.Column) -> Bool {
        let endings = Set(column.cells.map { String($0.suffix(3)) })
        return (endings == [".00"] || !endings.isSubset(of: [".00", ".25", ".50"]))
            && endings.allSatisfy { $0.first == "." } && column.cells.allSatisfy { TimeScanner.isClock($0 + ".00") }
    }

    /// Whole numbers under a heading such as `time` are more likely to count seconds than days.
    private static func isSerial(_ column: TableSample.Column) -> Bool {
        let numbers = column.cells.compactMap { $0.withBytes(CellNumber.plain)?.value }
        return !numbers.isEmpty && numbers.allSatisfy(CellTime.serialDays.contains)
            && UnitText.split(column.heading).unit == nil
            && (!Headings.clocks.contains(column.key) || numbers.contains { $0 != $0.rounded() })
    }
}
