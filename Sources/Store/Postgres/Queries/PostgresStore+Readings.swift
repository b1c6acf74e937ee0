package import Ports
import SQL
package import Telemetry

/// Time range queries. On a hypertable a long range takes one statement per window, so that other queries can
/// interleave and the work stops when the client disconnects.
extension PostgresStore {
    package func history(
        of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int
    ) async throws(StoreError) -> [HistoryPoint] {
        let query = HistoryQuery(from: from, to: to, after: after, limit: limit)
        let chunks = chunks
        let (id, map) = try await use(historian, "reading history", isRead: true) { link throws(Failure) in
            (try SeriesLookUp.id(of: series, link), try chunks.map(link))
        }
        var points: [HistoryPoint] = []
        for window in map.windows(in: query.range) where points.count < query.rowsMax {
            try Self.goOn()
            let left = query.rowsMax - points.count
            points += try await use(historian, "reading history", isRead: true) { link throws(Failure) in
                try query.points(of: id, in: window.range, limit: left, link)
            }
        }
        return points
    }

    package func series(in slots: [Slot]) async throws(StoreError) -> [ListedSeries] {
        let join = "LEFT JOIN (WITH \(ReadingCounts.pending) TABLE pending) AS pending ON pending.series = series.id"
        return try await read("listing series", on: .search) { try SlotSeries.list(slots, pending: join, $0) }
    }

    package func firstTimes(after times: [Int64: Instant]) async throws(StoreError) -> [Int64: Instant] {
        let (doing, chunks) = ("looking for newer readings", chunks)
        let map = try await use(historian, doing, isRead: true) { link throws(Failure) in try chunks.map(link) }
        var found: [Int64: Instant] = [:]
        for window in map.windows(in: (times.values.min() ?? .distantFuture)..<(.distantFuture)) {
            try Self.goOn()
            let open = times.filter { found[$0.key] == nil && $0.value < window.range.upperBound }
            guard !open.isEmpty else { continue }
            let more = try await use(historian, doing, isRead: true) { link throws(Failure) in
                try HistoryQuery.firstTimes(after: open, in: window.range, link)
            }
            found.merge(more, uniquingKeysWith: min)
        }
        return found
    }

    package func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyRow] {
        let chunks = chunks
        let map = try await use(searcher, "reading anomalies", isRead: true) { link throws(Failure) in
            try chunks.map(link)
        }
        var search = PostgresAnomalySearch(query: query)
        for window in map.windows(in: search.range, newestFirst: true) where search.left > 0 {
            try Self.goOn()
            let now = search
            search.take(
                try await use(searcher, "reading anomalies", isRead: true) { link throws(Failure) in
                    try now.find(in: window, link)
                })
        }
        guard let start = search.oldestOpenEnd else { return search.rows }
        for window in map.windows(in: start..<(.distantFuture)) where search.oldestOpenEnd != nil {
            try Self.goOn()
            let now = search
            search.take(
                ends: try await use(searcher, "reading the ends of anomalies", isRead: true) { link throws(Failure) in
                    try now.findEnds(in: window.range, link)
                })
        }
        return search.rows
    }

    package func sample(_ query: SampleQuery) async throws(StoreError) -> [SampledSeries] {
        let doing = "reading a sample of \(query.metric)"
        let chunks = chunks
        var (search, map) = try await use(searcher, doing, isRead: true) { link throws(Failure) in
            (try PostgresSampleSearch(query, link), try chunks.map(link))
        }
        for window in map.windows(in: .distantPast..<(.distantFuture), newestFirst: true) where !search.isDone {
            try Self.goOn()
            let now = search
            search.take(
                try await use(searcher, doing, isRead: true) { link throws(Failure) in
                    try now.find(in: window.range, link)
                })
        }
        return search.samples
    }

    static func goOn() throws(StoreError) {
        guard !Task.isCancelled else { throw StoreError(.unavailable, "the caller cancelled this query") }
    }
}
