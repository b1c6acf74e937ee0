import Blocks
import Platform
package import Ports
import SQL
import Synchronization
package import Telemetry

/// Reads a series for a report or a summary: packed days where there are any, and rows between them.
private struct DayReader {
    let store: PostgresStore
    let series: Series

    private static let pouring = "reading for a report"

    /// Two connections let the server use two processors.
    private var session: PostgresSession { series.key.hash % 2 == 0 ? store.historian : store.searcher }

    func pour<Sink: ReadingSink>(into sink: Sink) async throws(StoreError) -> Sink {
        let (series, chunks, window) = (series, store.chunks, sink.window)
        var (id, map, days) = try await store.use(session, Self.pouring, isRead: true) { link throws(Failure) in
            let id = try SeriesLookUp.id(of: series, link)
            return (id, try chunks.map(link), try PackedDay.list(of: id, in: window, link))
        }
        let codec = BlockCodec()
        var (sink, from, rowsCount) = (sink, window.lowerBound, 0)
        while !sink.isOverfull {
            for day in days where !sink.isOverfull {
                guard let blocks = day.readings(codec) else { continue }
                rowsCount += try await pourRows(of: id, map.windows(in: from..<max(from, day.start)), &sink)
                for block in blocks { Self.add(block, within: window, to: &sink) }
                from = min(day.end, window.upperBound)
            }
            guard days.count == PostgresLimits.packedDaysAtOnceMax, let last = days.last?.end, last < window.upperBound
            else { break }
            try PostgresStore.goOn()
            days = try await store.use(session, Self.pouring, isRead: true) { [id] link throws(Failure) in
                try PackedDay.list(of: id, in: last..<window.upperBound, link)
            }
        }
        rowsCount += try await pourRows(of: id, map.windows(in: from..<window.upperBound), &sink)
        store.backlog.withLock { $0.noteRead(rowsCount, of: id, now: SystemClock().moment) }
        store.workAhead()
        return sink
    }

    private static func add(_ block: [StoredReading], within window: Range<Instant>, to sink: inout some ReadingSink) {
        let rest = block[block[...].firstIndex(past: { $0.time < window.lowerBound.microseconds })...]
        rest[..<rest.firstIndex(past: { $0.time < window.upperBound.microseconds })].pour(into: &sink)
    }

    /// - Returns: The number of rows.
    private func pourRows(
        of id: Int64, _ windows: [ChunkMap.Window], _ sink: inout some ReadingSink
    ) async throws(StoreError) -> Int {
        var count = 0
        for window in windows {
            var next: RawReadings.Key? = (window.range.lowerBound, -.infinity)
            while let last = next, !sink.isOverfull {
                try PostgresStore.goOn()
                let page = try await store.use(session, Self.pouring, isRead: true) { link throws(Failure) in
                    try RawReadings(of: id, after: last, before: window.range.upperBound, link)
                }
                for index in 0..<page.count { sink.add(page[index].value, at: page[index].time) }
                (next, count) = (page.next, count + page.count)
            }
        }
        return count
    }
}

extension PostgresStore {
    package func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await DayReader(store: self, series: series).pour(into: log)
    }

    package func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        try await DayReader(store: self, series: series).pour(into: summariser)
    }
}
