package import Telemetry

/// Takes the stored readings of one series, oldest first.
package protocol ReadingSink: Sendable {
    /// The times whose readings a store is to give next.
    var window: Range<Instant> { get set }
    /// Whether further readings are of no use.
    var isOverfull: Bool { get }

    mutating func add(_ value: Double, at time: Instant)
}

/// Finds the readings around a time in a store, which reads only forwards.
package enum ReadingSearch {
    /// Gives the first readings of a series from a time on, at most so many.
    package typealias Page<Failure: Error> = (Series, Instant, Int) async throws(Failure) -> [HistoryPoint]

    /// This many readings before a time show a series' rhythm, and this many reads search for them.
    private static let leadIn = 64..<512
    private static let searchesMax = 64
    /// A series with so many readings in a day needs no search.
    private static let denseCount = 20
    private static let leadOut = 8

    /// - Returns: nil if the store never saw the series.
    package static func ifKnown<Found, Failure>(_ read: () async throws(Failure) -> Found) async throws(Failure)
        -> Found?
    {
        do { return try await read() } catch {
            guard (error as? StoreError)?.code == .unknownSeries else { throw error }
            return nil
        }
    }

    /// A series that the store never saw has no readings.
    package static func known<Failure>(_ page: () async throws(Failure) -> [HistoryPoint]) async throws(Failure)
        -> [HistoryPoint]
    {
        try await ifKnown(page) ?? []
    }

    /// The last readings before a time. It bisects how far back they begin.
    package static func points<Failure>(of series: Series, before time: Instant, in page: Page<Failure>)
        async throws(Failure) -> [HistoryPoint]
    {
        var (near, far, found) = (1.0, Double(Int64.max / 4), [HistoryPoint]())
        for search in 0..<searchesMax {
            let back = search == 0 ? far : (near * far).squareRoot()
            let from = max(.epoch, time.advanced(byMicroseconds: -Int64(back)))
            let points = try await page(series, from, leadIn.upperBound).filter { $0.time < time }
            if points.count == leadIn.upperBound { far = back } else { (near, found) = (back, points) }
            if leadIn.contains(found.count) || near == far { break }
        }
        return found
    }

    /// The times whose readings decide on a range, however long ago a state began or a meter went out of reach.
    package static func window<Failure>(
        around range: Range<Instant>, of series: Series, isTotal: Bool, in page: Page<Failure>
    ) async throws(Failure) -> Range<Instant> {
        let (margin, day) = (isTotal ? Meter.margin : Course.margin, CalendarUnit.day.length)
        var from = range.lowerBound.advanced(byMicroseconds: -margin - day)
        let lastDay = try await page(series, range.lowerBound.advanced(byMicroseconds: -day), denseCount)
        if lastDay.count(where: { $0.time < range.lowerBound }) < denseCount {
            let before = try await points(of: series, before: range.lowerBound, in: page)
            from = min(before.first?.time ?? from, before.last?.time.advanced(byMicroseconds: -margin) ?? from)
        }
        let after = try await page(series, range.upperBound, leadOut)
        let to = (after.last?.time ?? range.upperBound).advanced(byMicroseconds: isTotal ? margin : 1)
        return from..<max(from, to)
    }
}
