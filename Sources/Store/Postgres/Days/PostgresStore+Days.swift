import Blocks
import Platform
package import Ports
import SQL
import Synchronization
package import Telemetry

/// Reads for a report or a summary: packed days where there are any, and rows between them.
extension PostgresStore {
    package func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await pour(series, into: log)
    }

    package func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        try await pour(series, into: summariser)
    }

    private static let pouring = "reading for a report"

    private func pour<Sink: ReadingSink>(_ series: Series, into sink: Sink) async throws(StoreError) -> Sink {
        // Two connections let the server use two processors.
        let (session, chunks, window) = (series.key.hash % 2 == 0 ? historian : searcher, chunks, sink.window)
        var (id, map, days) = try await use(session, Self.pouring, isRead: true) { link throws(Failure) in
            let id = try SeriesLookUp.id(of: series, link)
            return (id, try chunks.map(link), try PackedDay.list(of: id, in: window, link))
        }
        let codec = BlockCodec()
        var (sink, from, rowsCount) = (sink, window.lowerBound, 0)
        while !sink.isOverfull {
            for day in days where !sink.isOverfull {
                guard let blocks = day.readings(codec) else { continue }
                rowsCount += try await pourRows(of: id, map.windows(in: from..<max(from, day.start)), session, &sink)
                for block in blocks { Self.add(block, within: window, to: &sink) }
                from = min(day.end, window.upperBound)
            }
            guard days.count == PostgresLimits.packedDaysAtOnceMax, let last = days.last?.end, last < window.upperBound
            else { break }
            try Self.goOn()
            days = try await use(session, Self.pouring, isRead: true) { [id] link throws(Failure) in
                try PackedDay.list(of: id, in: last..<window.upperBound, link)
            }
        }
        rowsCount += try await pourRows(of: id, map.windows(in: from..<window.upperBound), session, &sink)
        backlog.withLock { $0.noteRead(rowsCount, of: id, now: SystemClock().moment) }
        workAhead()
        return sink
    }

    private static func add(_ block: [StoredReading], within window: Range<Instant>, to sink: inout some ReadingSink) {
        let rest = block[block[...].firstIndex(past: { $0.time < window.lowerBound.microseconds })...]
        rest[..<rest.firstIndex(past: { $0.time < window.upperBound.microseconds })].pour(into: &sink)
    }

    /// - Returns: The number of rows.
    private func pourRows(
        of id: Int64, _ windows: [ChunkMap.Window], _ session: PostgresSession, _ sink: inout some ReadingSink
    ) async throws(StoreError) -> Int {
        var count = 0
        for window in windows {
            var next: RawReadings.Key? = (window.range.lowerBound, -.infinity)
            while let last = next, !sink.isOverfull {
                try Self.goOn()
                let page = try await use(session, Self.pouring, isRead: true) { link throws(Failure) in
                    try RawReadings(of: id, after: last, before: window.range.upperBound, link)
                }
                for index in 0..<page.count { sink.add(page[index].value, at: page[index].time) }
                (next, count) = (page.next, count + page.count)
            }
        }
        return count
    }
}
