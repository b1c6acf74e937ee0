import Foundation

/// Where the rows of a table have their time: in one column, in a date and a time of day, or in a column for each part.
struct TimeColumns {
    let columns: [Int]
    /// The text that follows each column's cell when they are joined.
    private let joints: [[UInt8]]
    private let numbers: CellTime.Numbers
    private let hasClockColumn: Bool
    /// What the headings and titles say about the times.
    private(set) var zone: FileZone?
    private(set) var unclearZone: String?
    private(set) var order: HistoryOptions.DateOrder?

    init(_ sample: TableSample, _ options: HistoryOptions, among free: [Int]) throws {
        let given = try options.timeColumns.map { try sample.column($0, option: "--time-column") }
        columns = given.isEmpty ? try Self.find(sample, options, among: free) : given
        let first = sample.columns[columns[0]]
        hasClockColumn = columns.count == 2 && !sample.columns[columns[1]].isMostly(\.isNumber)
        let isYear = columns.count > 2 && first.isMostly { $0 == .number }
        var joints = Array(((isYear ? ["-", "-"] : []) + [" ", ":", ":"]).prefix(columns.count - 1))
        joints.append(joints.last == " " ? ":00" : "")
        self.joints = joints.map { Array($0.utf8) }
        numbers = Self.isSerial(first) ? .serial : options.purpose == .importing ? .epoch : .anyEpoch
        readHints(sample)
    }

    @inline(__always)
    func time(of row: TableReader.Row, scratch: inout [UInt8]) -> CellTime? {
        if columns.count == 1 { return CellTime.read(row[columns[0]], numbers: numbers) }
        scratch.removeAll(keepingCapacity: true)
        guard columns.allSatisfy({ !row[$0].isEmpty }) else { return nil }
        guard hasClockColumn else {
            for (column, joint) in zip(columns, joints) {
                scratch += row[column]
                scratch += joint
            }
            return scratch.withUnsafeBufferPointer(TimeScanner.time)
        }
        scratch += "1970-01-01 ".utf8
        scratch += row[columns[1]]
        guard let day = CellTime.read(row[columns[0]], numbers: numbers), day.microseconds % CellTime.day == 0,
            let clock = scratch.withUnsafeBufferPointer({ CellTime.read($0, numbers: .epoch) })
        else { return nil }
        return CellTime(microseconds: day.microseconds + clock.microseconds, date: day.date, zone: clock.zone)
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
        unclearZone = title ?? words.first { TimeScanner.isZoneAbbreviation($0) || $0.lowercased() == "local" }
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

    /// Whole numbers under a heading such as `time` are more likely to count seconds than days.
    private static func isSerial(_ column: TableSample.Column) -> Bool {
        let numbers = column.cells.compactMap { $0.withBytes(CellNumber.plain)?.value }
        return !numbers.isEmpty && numbers.allSatisfy(CellTime.serialDays.contains)
            && UnitText.split(column.heading).unit == nil
            && (!Headings.clocks.contains(column.key) || numbers.contains { $0 != $0.rounded() })
    }
}
