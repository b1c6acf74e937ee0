/// Narrows down the order of day, month and year from all dates of a file.
struct DateOrderSearch {
    typealias Order = HistoryOptions.DateOrder

    private var possible: [Order]
    private let isGiven: Bool
    private var last: CellTime?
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
        last = time
        return true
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
        if date.form == .dotted, left.contains(.dmy) { left = [.dmy] }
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
}
