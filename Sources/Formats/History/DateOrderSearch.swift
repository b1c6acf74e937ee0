/// Narrows down the order of day, month and year from all dates of a file.
struct DateOrderSearch {
    typealias Order = HistoryOptions.DateOrder

    private var possible: [Order]
    private let isGiven: Bool
    private var last: CellTime?
    /// Whether two rows in a row had the same date, so that a change of the date is a step of one day.
    private var hasSeveralADay = false
    private var cache: (date: CellTime.Date, midnight: Int64)?

    init(given: Order?) {
        possible = given.map { [$0] } ?? Order.allCases
        isGiven = given != nil
    }

    var description: String? {
        guard last != nil, possible.count == 1 else { return nil }
        return possible[0] == .dmy ? "day first" : possible[0] == .mdy ? "month first" : "year first"
    }

    /// - Returns: false if the date does not exist in any order.
    /// - Throws: If it exists only in an order that is ruled out, because the other dates may then be misread.
    @inline(__always)
    mutating func learn(_ time: CellTime, line: Int) throws -> Bool {
        if time.date.form == .certain { return midnight(time.date) != nil }
        if time.date != last?.date, try !narrow(time, line: line) { return false }
        if time.date == last?.date { hasSeveralADay = true }
        last = time
        return true
    }

    /// Learns from a date of another table in the same row, which says nothing about the step from row to row.
    mutating func learn(beside time: CellTime, line: Int) throws -> Bool {
        let kept = last.take()
        defer { last = kept }
        return try learn(time, line: line)
    }

    /// - Returns: nil while the possible orders disagree.
    @inline(__always)
    mutating func midnight(_ date: CellTime.Date) -> Int64? {
        if let cache, cache.date == date { return cache.midnight }
        guard let midnight = date.midnight(possible[0]),
            date.form == .certain || possible.dropFirst().allSatisfy({ date.midnight($0) == midnight })
        else { return nil }
        cache = (date, midnight)
        return midnight
    }

    /// Takes the order that is customary for a date which the rows leave open.
    /// - Parameter prefersYearLast: Whether the kind of file, or the command's purpose, speaks against a leading year.
    /// - Returns: false if the user must say.
    mutating func assumeCustom(for date: CellTime.Date, prefersYearLast: Bool) -> Bool {
        let yearLast = possible.filter { $0 != .ymd }
        guard
            let order = date.form == .dotted && yearLast.contains(.dmy) ? .dmy : yearLast.count == 1 ? yearLast[0] : nil
        else { return false }
        // Files are more often recent than old.
        let isRecent = !possible.contains(.ymd) || date.third >= date.first
        guard prefersYearLast || date.form == .dotted && isRecent else { return false }
        possible = [order]
        return true
    }

    func question(_ date: CellTime.Date, line: Int) -> HistoryProblem {
        HistoryProblem(
            line: line,
            "the date \(date.text) is ambiguous, and the other rows do not show which number is the day: pass "
                + possible.map { "--date-order \($0.rawValue)" }.joined(separator: " or "))
    }

    private mutating func narrow(_ time: CellTime, line: Int) throws -> Bool {
        let date = time.date
        var left = possible.filter { date.midnight($0) != nil }
        guard !left.isEmpty else {
            guard date.midnight(.dmy) != nil || date.midnight(.mdy) != nil else { return false }
            throw HistoryProblem(
                line: line,
                "the date \(date.text) does not fit the order \(possible[0].rawValue)\(isGiven ? "" : " of the rows above"): "
                    + "correct the file, or pass another --date-order")
        }
        if date.form == .dotted, let last, hasSeveralADay,
            case let steady = left.filter({ Self.passesMidnight(from: last, to: time, $0) }), !steady.isEmpty
        {
            left = steady
        }
        // With two-digit years, the number that changes from one row to the next is not the year.
        if let last, left.count > 1, left.contains(.ymd) {
            if last.date.third == date.third, last.date.first != date.first {
                left.removeAll { $0 == .ymd }
            } else if last.date.first == date.first, last.date.second == date.second,
                last.microseconds != time.microseconds
            {
                left = [.ymd]
            }
        }
        possible = left
        return true
    }

    private static func passesMidnight(from last: CellTime, to time: CellTime, _ order: Order) -> Bool {
        guard let before = last.date.midnight(order), let after = time.date.midnight(order) else { return false }
        return abs(after + time.microseconds - before - last.microseconds) < CellTime.day / 2
    }
}
