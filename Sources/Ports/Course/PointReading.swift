package import Telemetry

/// What it takes to read the course of a series in a range.
package struct PointReading {
    /// A time with the same settings. Like a line of the log, it is read by itself.
    package struct Part {
        package let range: Range<Instant>
        package let window: Range<Instant>
        package let sieve: ErrorSieve
        package let course: Course
        fileprivate let measure: Measure?
        fileprivate let formerUnit: String?
        fileprivate let unitSpan: Range<Instant>
    }

    /// Oldest first.
    package private(set) var parts: [Part] = []
    private let series: Series
    private let unit: String
    private let archive: any ArchiveService

    private static let pageMax = 5_000

    /// - Parameter isMeter: Whether to read it as a total if neither a person nor the detector knows better.
    package init(_ series: Series, in range: Range<Instant>, _ node: any NodeService, isMeter: Bool = false)
        async throws(StoreError)
    {
        (self.series, archive) = (series, node.archive)
        unit = node.names[series.device].text(.unit(series.metric)) ?? ""
        let usual = try await archive.usual(of: series, from: range.upperBound, to: range.upperBound)
        let (history, row) = (try await archive.settings(of: series), try await node.fleet.device(series.device))
        for (index, (from, terms)) in history.steps.enumerated() {
            let span = from..<max(from, history.steps.dropFirst(index + 1).first?.from ?? .distantFuture)
            guard span.overlaps(range) || span.contains(range.lowerBound) else { continue }
            let (own, unitSpan) = (range.clamped(to: span), history.unitSpan(at: index))
            let measure = usual.measure(set: terms.measure) ?? (isMeter ? .total : nil)
            let window = try await ReadingSearch.window(around: own, of: series, isTotal: measure == .total) {
                (series, from, limit) async throws(StoreError) in
                try await node.archive.history(of: series, from: from, to: .distantFuture, after: nil, limit: limit)
            }
            parts.append(
                Part(
                    range: own, window: window,
                    sieve: history.sieve(usual, for: measure),
                    course: Course(holding: terms.holding, lastHeard: row?.lastHeard), measure: measure,
                    formerUnit: terms.formerUnit, unitSpan: unitSpan))
        }
    }

    /// Passes on the time for which each value held, oldest first.
    /// - Parameter take: Also gets the range of the part that is being read. Each part begins with the stays before that.
    package func forEachStay(at now: Instant, _ take: (Course.Stay, _ range: Range<Instant>) throws -> Void)
        async throws
    {
        for part in parts {
            var (course, sieve, page) = (part.course, part.sieve, [HistoryPoint]())
            repeat {
                try Task.checkCancellation()
                page = try await archive.history(
                    of: series, from: part.window.lowerBound, to: part.window.upperBound, after: page.last,
                    limit: Self.pageMax)
                for one in page {
                    if sieve.isError(one.value, at: one.time) {
                        course.takeError(at: one.time)
                    } else if let stay = course.take(one.value, at: one.time) {
                        try take(stay, part.range)
                    }
                }
            } while page.count == Self.pageMax
            if let stay = course.finish(at: now) { try take(stay, part.range) }
        }
    }

    package func summary(by period: CalendarUnit, at now: Instant, periodsMax: Int = .max) async throws(StoreError)
        -> PointSummary
    {
        var summary = PointSummary()
        for part in parts where summary.periods.count <= periodsMax {
            var summariser = Summariser(
                part.range, by: period, on: archive.localClock, sieve: part.sieve, course: part.course,
                measure: part.measure, periodsMax: periodsMax)
            (summariser.window, summariser.unitSpan) = (part.window, part.unitSpan)
            summariser = try await archive.summarise(series, with: summariser)
            summariser.finish(at: now)
            summary.add(summariser) { period in
                part.formerUnit.map { period.measured(in: $0, UnitConversion(from: $0, to: unit)) } ?? period
            }
        }
        return summary
    }
}

/// The summaries of all parts of a `PointReading`.
package struct PointSummary: Sendable {
    package private(set) var periods: [PeriodSummary] = []
    /// See `Summariser`.
    package private(set) var leftOut = 0
    package private(set) var gaps: [Range<Instant>] = []

    fileprivate mutating func add(_ part: Summariser, shown: (PeriodSummary) -> PeriodSummary) {
        leftOut += part.leftOut
        gaps += part.gaps.prefix(Course.gapsMax - gaps.count)
        for period in part.periods.map(shown) {
            guard let last = periods.last, last.span == period.span else {
                periods.append(period)
                continue
            }
            let whole = last.followed(by: period)
            (periods[periods.count - 1], leftOut) = (whole, leftOut + last.count + period.count - whole.count)
        }
    }
}
