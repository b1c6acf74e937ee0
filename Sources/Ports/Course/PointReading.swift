package import Telemetry

/// What it takes to read the course of a series in a range.
package struct PointReading {
    package let sieve: ErrorSieve
    package let course: Course
    package let window: Range<Instant>
    private let series: Series
    private let range: Range<Instant>
    private let measure: Measure?
    private let archive: any ArchiveService

    /// - Parameter isMeter: Whether to read it as a total if neither a person nor the detector knows better.
    package init(_ series: Series, in range: Range<Instant>, _ node: any NodeService, isMeter: Bool = false)
        async throws(StoreError)
    {
        (self.series, self.range, archive) = (series, range, node.archive)
        let usual = try await node.archive.usual(of: series, from: range.upperBound, to: range.upperBound)
        let (names, row) = (node.names, try await node.fleet.device(series.device))
        course = Course(holding: names.roles.holding(of: series), lastHeard: row?.lastHeard)
        measure = usual.measure(of: series.metric, in: names[series.device]) ?? (isMeter ? .total : nil)
        sieve = ErrorSieve(valid: names.roles.validRange(of: series), codes: usual.errorCodes(of: measure))
        window = try await ReadingSearch.window(around: range, of: series, isTotal: measure == .total) {
            (series, from, limit) async throws(StoreError) in
            try await node.archive.history(of: series, from: from, to: .distantFuture, after: nil, limit: limit)
        }
    }

    package func summary(by unit: CalendarUnit, at now: Instant, periodsMax: Int = .max) async throws(StoreError)
        -> Summariser
    {
        var summariser = Summariser(
            range, by: unit, on: archive.localClock, sieve: sieve, course: course, measure: measure,
            periodsMax: periodsMax)
        summariser.window = window
        summariser = try await archive.summarise(series, with: summariser)
        summariser.finish(at: now)
        return summariser
    }
}
