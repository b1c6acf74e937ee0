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
    /// Whether a number up to 1 among the times of day is a fraction of a day. A spreadsheet saves 24:00 as 1.
    private let hasPartsOfDay: Bool
    /// Whether the times are written as `06:00-06:15`.
    private let hasSpans: Bool
    /// Where the intervals start, if their ends are read and the date is that of their start.
    private let startClock: Int?
    /// Where the intervals end, if their starts are read although the user did not choose.
    let end: Int?
    /// All columns that hold dates, read or not.
    let dated: [Int]
    /// The columns of AM or PM and of the zone, whose cells follow the time of day.
    private(set) var suffixes: [Int] = []
    /// What the headings and titles say about the times.
    private(set) var zone: FileZone?
    private(set) var unclearZone: String?
    private(set) var order: HistoryOptions.DateOrder?

    /// - Parameter given: The columns that the user named.
    init(_ sample: TableSample, _ options: HistoryOptions, given: [Int], among free: [Int]) throws {
        let search = TimeSearch(sample, options, among: free)
        columns = try search.columns(given: given)
        dated = search.dated
        startClock = search.startClock(for: columns)
        end = given.isEmpty ? search.end(after: columns) : nil
        hasSpans = TimeSpan.fills(sample.columns[columns[columns.count - 1]].cells)
        let first = sample.columns[columns[0]]
        let clock = columns.count == 2 ? sample.columns[columns[1]] : nil
        hasClockColumn =
            clock.map {
                !$0.isMostly(\.isNumber) || TimeSearch.isCompactClock($0) || TimeSearch.isDottedClock($0)
                    || TimeSearch.isPartOfDay($0)
            } ?? false
        hasPartsOfDay = clock.map { TimeSearch.isPartOfDay($0) || $0.isMostly { $0 == .clock } } ?? false
        hasCompactClock = clock.map(TimeSearch.isCompactClock) ?? false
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
            ? .dateAndHour : TimeSearch.isSerial(first) ? .serial : options.purpose == .importing ? .epoch : .anyEpoch
        readHints(sample)
        findSuffixes(sample, among: free)
    }

    /// Whether the time of day is only the number of an hour.
    var numbersHours: Bool { !hasClockColumn && joints.last?.isEmpty == false }

    @inline(__always)
    func time(of row: TableReader.Row, scratch: inout [UInt8]) -> CellTime? {
        func cell(_ column: Int) -> UnsafeBufferPointer<UInt8> { hasSpans ? TimeSpan.cut(row[column]) : row[column] }
        if columns.count == 1, suffixes.isEmpty { return CellTime.read(cell(columns[0]), numbers: numbers) }
        scratch.removeAll(keepingCapacity: true)
        guard columns.allSatisfy({ !row[$0].isEmpty }), suffixes.allSatisfy({ !row[$0].isEmpty }) else { return nil }
        guard hasClockColumn else {
            for (column, joint) in zip(columns, joints) {
                scratch += cell(column)
                scratch += joint
            }
            appendSuffixes(of: row, to: &scratch)
            return scratch.withUnsafeBufferPointer(TimeScanner.time)
        }
        scratch += "1970-01-01 ".utf8
        if hasPartsOfDay, let part = CellNumber.plain(row[columns[1]])?.value, (0...1).contains(part) {
            let seconds = Int((part * 86_400).rounded())
            scratch += "\(seconds / 3600):\(seconds / 60 % 60):\(seconds % 60)".utf8
        } else {
            for (index, byte) in cell(columns[1]).enumerated() {
                if hasCompactClock, index == 2 || index == 4 { scratch.append(UInt8(ascii: ":")) }
                scratch.append(byte)
            }
        }
        appendSuffixes(of: row, to: &scratch)
        guard let day = CellTime.read(row[columns[0]], numbers: numbers), day.microseconds % CellTime.day == 0,
            let clock = scratch.withUnsafeBufferPointer({ CellTime.read($0, numbers: .epoch) })
        else { return nil }
        let overnight = endsNextDay(row) ? CellTime.day : 0
        return CellTime(
            microseconds: day.microseconds + overnight + clock.microseconds, date: day.date, zone: clock.zone)
    }

    private func endsNextDay(_ row: TableReader.Row) -> Bool {
        func clock(_ column: Int) -> Int64? {
            let text = row.text(column)
            return CellTime.clock(hasCompactClock ? "\(text.prefix(2)):\(text.dropFirst(2).prefix(2))" : text)?
                .microseconds
        }
        guard let start = startClock.flatMap(clock), let end = clock(columns[1]) else { return false }
        // When summer time ends, an interval of the small hours may end up to an hour before its start.
        let isSetBack = start - end < CellTime.hour && (CellTime.hour...4 * CellTime.hour).contains(end)
        return end <= start && !isSetBack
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
}
