package import Ports
import SQL
package import Telemetry

/// Reads for a report or a summary. The server sends a page as two arrays, which costs a fraction of sending its rows.
extension PostgresStore {
    private static let packedMax = 200_000
    /// `array_send` writes a head, and then each element after its length.
    private static let packedBytes = (head: 20, length: 4, element: 12)

    package func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await pour(series, into: log)
    }

    package func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        try await pour(series, into: summariser)
    }

    private func pour<Sink: ReadingSink>(_ series: Series, into sink: Sink) async throws(StoreError) -> Sink {
        // Two connections let the server use two processors.
        let (session, chunks, doing) = (series.key.hash % 2 == 0 ? historian : searcher, chunks, "reading for a report")
        let (id, map) = try await use(session, doing, isRead: true) { link throws(Failure) in
            (try SeriesLookUp.id(of: series, link), try chunks.map(link))
        }
        var sink = sink
        for window in map.windows(in: sink.window) {
            var (last, count) = ((time: window.range.lowerBound, value: -Double.infinity), Self.packedMax)
            while count == Self.packedMax, !sink.isOverfull {
                try Self.goOn()
                let page = try await use(session, doing, isRead: true) { [last] link throws(Failure) in
                    try Self.packed(id, after: last, before: window.range.upperBound, link)
                }
                count =
                    max(0, min(page.times.count, page.values.count) - Self.packedBytes.head) / Self.packedBytes.element
                for index in 0..<count {
                    last = (
                        PostgresTime.instant(Self.element(index, of: page.times)),
                        Double(bitPattern: UInt64(bitPattern: Self.element(index, of: page.values)))
                    )
                    sink.add(last.value, at: last.time)
                }
            }
        }
        return sink
    }

    private static func element(_ index: Int, of array: [UInt8]) -> Int64 {
        let offset = packedBytes.head + index * packedBytes.element + packedBytes.length
        return array.withUnsafeBytes { Int64(bigEndian: $0.loadUnaligned(fromByteOffset: offset, as: Int64.self)) }
    }

    private static func packed(
        _ id: Int64, after last: (time: Instant, value: Double), before end: Instant, _ link: Link
    )
        throws(Failure) -> (times: [UInt8], values: [UInt8])
    {
        let rows = try link.query(
            """
            SELECT array_send(array_agg(time)), array_send(array_agg(value)) FROM (
                SELECT time, value FROM readings WHERE series = $1 AND time >= $2 AND time < $3 AND (time, value) > ($2, $4)
                ORDER BY time, value LIMIT $5) AS page
            """, [.int64(id), .time(last.time), .time(end), .double(last.value), .int64(Int64(packedMax))])
        return rows.isNull(0, 0) ? ([], []) : (rows.bytes(0, 0), rows.bytes(0, 1))
    }
}
