package import Ports
package import Telemetry

/// A series' history as people mean it: with the devices that its own has replaced, and without what is struck out.
extension Node {
    private static let pageMax = 5_000

    package func history(of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int)
        async throws(StoreError) -> [HistoryPoint]
    {
        var points: [HistoryPoint] = []
        let (start, isFull) = (max(from, after?.time ?? from), { points.count >= limit })
        try await forEachPart(of: series, in: start..<max(start, to), until: isFull) {
            (own, range) async throws(StoreError) in
            points += try await store.history(
                of: own, from: range.lowerBound, to: range.upperBound, after: after, limit: limit - points.count)
        }
        return points
    }

    package func outline(of series: Series, from: Instant, to: Instant, points: Int) async throws(StoreError)
        -> [HistoryPoint]?
    {
        var reducer = HistoryReducer(pointsMax: points)
        try await forEachPart(of: series, in: from..<max(from, to)) { (own, range) async throws(StoreError) in
            let (from, to) = (range.lowerBound, range.upperBound)
            if let outline = try await store.outline(of: own, from: from, to: to, points: points) {
                for point in outline { reducer.add(point) }
                return
            }
            var page: [HistoryPoint] = []
            repeat {
                page = try await store.history(of: own, from: from, to: to, after: page.last, limit: Self.pageMax)
                for point in page { reducer.add(point) }
            } while page.count == Self.pageMax && !Task.isCancelled
        }
        return reducer.finish()
    }

    package func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        var (summariser, meter) = (summariser, Series?.none)
        try await forEachPart(of: series, in: summariser.range) { (own, range) async throws(StoreError) in
            if exchange(&meter, with: own) ?? own != own { summariser.changeMeter() }
            summariser.window = range
            summariser = try await store.summarise(own, with: summariser)
        }
        return summariser
    }

    package func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        var log = log
        try await forEachPart(of: series, in: log.window) { (own, range) async throws(StoreError) in
            log.window = range
            log = try await store.fill(log, from: own)
        }
        return log
    }

    func unstruck(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyRow] {
        var asked = JournalQuery(.strike, in: query.from..<max(query.from, query.to))
        asked.device = query.device
        let strikes = Dictionary(grouping: try await store.journal(asked), by: \.device)
        return try await store.anomalies(query).filter { row in
            strikes[row.series.device]?.contains { $0.strikes(row.series.metric, at: row.time) } != true
        }
    }

    /// Of a replaced device and its successor, either may lack a metric.
    private func forEachPart(
        of series: Series, in range: Range<Instant>, until isDone: () -> Bool = { false },
        _ read: (Series, Range<Instant>) async throws(StoreError) -> Void
    ) async throws(StoreError) {
        let chain = names.ancestry(of: series.device).map { Series(device: $0, metric: series.metric) }
        for part in try await parts(of: chain, in: range) {
            do { try await part.forEachPart(in: store, until: isDone, read) } catch {
                guard error.code == .unknownSeries, chain.count > 1 else { throw error }
            }
        }
    }

    /// - Parameter chain: Newest first. Each series counts from its first reading on.
    /// - Returns: Oldest first.
    private func parts(of chain: [Series], in range: Range<Instant>) async throws(StoreError) -> [StruckSpans] {
        var (parts, struck, end) = ([StruckSpans](), [JournalEntry](), range.upperBound)
        for series in chain {
            var strikes = JournalQuery(.strike, in: range)
            (strikes.device, strikes.metric, strikes.limit) = (series.device, series.metric, JournalEntry.countMax)
            struck += try await store.journal(strikes)
            let start = min(max(range.lowerBound, try await takeOver(by: series)), end)
            if start < end || chain.count == 1 { parts.insert(StruckSpans(struck, of: series, in: start..<end), at: 0) }
            end = start
        }
        return parts
    }

    private func takeOver(by series: Series) async throws(StoreError) -> Instant {
        guard let end = names[series.device].predecessor?.end else { return .distantPast }
        do {
            return try await store.history(of: series, from: .distantPast, to: end, after: nil, limit: 1).first?.time
                ?? end
        } catch {
            guard error.code == .unknownSeries else { throw error }
            return end
        }
    }
}
