import Telemetry

/// Turns the times and numbers of cells into readings. It holds them back while a later row may settle an ambiguity.
struct ReadingResolver {
    struct Draft {
        let time: CellTime
        let number: CellNumber
        let column: Int16
        let series: Int32
        let line: Int
    }

    /// 80 MB, which is twelve days of a hundred series with a reading a minute.
    static let heldCountMax = 2_000_000
    /// Held readings are tried again whenever this many more have arrived.
    private static let retryCount = 1024
    /// Numbers that loggers commonly write for a missing value. They can also be measurements.
    private static let placeholders: [Double] = [-999, -999.9, -6999, -7999, -9999, -99999, -3276.8, -32768]

    var dates: DateOrderSearch
    var decimals: DecimalSearch
    var local: LocalTimes
    var catalog: SeriesCatalog
    var report = HistoryReport()
    var readings: [HistoryReading] = []
    /// Whether `1.234` is read with a decimal point and a warning if the whole file leaves it open.
    var fallsBackToPoint = false
    /// Whether a date that the whole file leaves open has its year last.
    var prefersYearLast = false
    private let span: ClosedRange<Int64>
    private let missingValues: [Double]
    private let isImport: Bool
    private var hasSeenPlaceholder = false
    private var held: [Draft] = []

    init(_ options: HistoryOptions, catalog: SeriesCatalog) {
        dates = DateOrderSearch(given: options.dateOrder)
        decimals = DecimalSearch(given: options.decimalMark)
        local = LocalTimes(options)
        span = options.span.lowerBound.microseconds...options.span.upperBound.microseconds
        missingValues = options.missingValues
        isImport = options.purpose == .importing
        self.catalog = catalog
    }

    @inline(__always)
    mutating func add(_ draft: Draft) throws {
        if held.isEmpty, try resolve(draft) { return }
        held.append(draft)
        if held.count % Self.retryCount == 0 { try release() }
        if held.count >= Self.heldCountMax { try settle() }
    }

    mutating func finish() throws {
        try settle()
        try decimals.check()
        for (row, series, time) in try local.finish(&report) { emit(time, row.value, series: series, line: row.line) }
        catalog.settleWords(&report)
        report.form += [decimals.description, dates.description, local.description].compactMap(\.self)
    }

    /// Releases all held readings, or throws the question that the user must answer.
    mutating func settle() throws {
        try release()
        while let first = held.first {
            if case let date = first.time.date, dates.midnight(date) == nil {
                guard
                    dates.assumeCustom(for: date, prefersYearLast: prefersYearLast || date.form == .dotted && !isImport)
                else {
                    throw dates.question(date, line: first.line)
                }
                if date.third < 100 {
                    report.warn(
                        "line \(first.line): \(date.text) is read with its year last; if it comes first, pass --date-order ymd"
                    )
                }
                try release()
                continue
            }
            guard fallsBackToPoint, !decimals.assumesPoint, first.number.mark == .point, first.time.date.form != .dotted
            else {
                throw DecimalSearch.question(first.number, line: first.line)
            }
            report.warnings.append(
                "line \(first.line): read as \(first.number.value); if its point separates thousands, pass --decimal comma"
            )
            decimals.assumesPoint = true
            try release()
        }
    }

    private mutating func release() throws {
        var count = 0
        while count < held.count, try resolve(held[count]) { count += 1 }
        if count == held.count { held = [] } else { held.removeFirst(count) }
    }

    @inline(__always)
    private mutating func resolve(_ draft: Draft) throws -> Bool {
        guard let midnight = dates.midnight(draft.time.date),
            let value = decimals.value(draft.number, column: Int(draft.column), line: draft.line)
        else { return false }
        let (time, series) = (midnight + draft.time.microseconds, Int(draft.series))
        let utc =
            draft.time.zone == .applied
            ? time
            : try local.utc(
                time, isUnclear: draft.time.zone == .unclear, value: value, series: series, line: draft.line)
        if let utc { emit(utc, value, series: series, line: draft.line) }
        return true
    }

    private mutating func emit(_ microseconds: Int64, _ value: Double, series: Int, line: Int) {
        let reading = HistoryReading(time: Instant(microseconds: microseconds), value: value, series: series)
        guard span.contains(microseconds) else {
            let fault =
                microseconds < span.lowerBound ? "before 2000" : "in the future (see --time-zone and --date-order)"
            return report.bad.add(line: line, "\(reading.time) is \(fault)")
        }
        if missingValues.contains(value) { return report.gaps.add(line: line, "\(value) is a missing value") }
        if value < 0, !hasSeenPlaceholder, Self.placeholders.contains(value) {
            hasSeenPlaceholder = true
            report.warn("line \(line): \(value) is read as a value; if it marks a missing one, pass --missing \(value)")
        }
        catalog.count(reading)
        report.readingsCount += 1
        readings.append(reading)
    }
}
