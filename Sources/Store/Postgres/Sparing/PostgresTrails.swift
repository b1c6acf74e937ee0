import Ports
import SQL
import Telemetry

/// A query for the readings that follow some saved rows, within a few chunks. See `SavedRows.later`.
struct PostgresTrails: Sendable {
    /// A trail ends with the reading that makes it too long, and a flush may come a little later.
    static let reach = 3 * RowTrail.lengthMax
    private static let seriesMax = 2_000

    private let asked: [(id: Int64, series: Series, time: Instant)]
    private let window: Range<Instant>

    /// - Returns: The queries in the order of their times.
    static func queries(after rows: [LatestRow], ids: [Int64], in map: ChunkMap) -> [Self] {
        let all = zip(ids, rows).filter { RowTrail.mayFollow($1.age, $1.verdict) }
            .map { (id: $0, series: $1.series, time: $1.time) }.sorted { $0.id < $1.id }
        guard let first = all.map(\.time).min(), let last = all.map(\.time).max() else { return [] }
        return map.windows(in: first..<last.advanced(byMicroseconds: reach)).flatMap { window in
            let own = all.filter { window.range.overlaps($0.time..<$0.time.advanced(byMicroseconds: reach)) }
            return stride(from: 0, to: own.count, by: seriesMax).map {
                Self(asked: Array(own[$0...].prefix(seriesMax)), window: window.range)
            }
        }
    }

    /// See `SavedRows.silentSince`.
    static func silences(after saved: SavedRows, ids: [Int64], in store: PostgresStore) async throws(StoreError)
        -> [Series: Instant]
    {
        let followed = saved.followed.map { (id: ids[$0], row: saved.rows[$0]) }
        var starts: [Series: Instant] = [:]
        for first in stride(from: 0, to: followed.count, by: seriesMax) {
            let part = Array(followed[first...].prefix(seriesMax))
            let found = try await store.use(store.reader, "reading the silences after latest rows", isRead: true) {
                link throws(Failure) in
                try silences(after: part, link)
            }
            starts.merge(found, uniquingKeysWith: min)
        }
        return starts
    }

    private static func silences(after asked: [(id: Int64, row: LatestRow)], _ link: Link) throws(Failure) -> [Series:
        Instant]
    {
        let rows = try link.query(
            """
            SELECT asked.place, silence.start FROM unnest($1, $2) WITH ORDINALITY AS asked (series, time, place), LATERAL (
                SELECT start FROM silences
                WHERE series = asked.series AND start >= asked.time AND coalesce(ended, start) = start
                ORDER BY start LIMIT 1) AS silence
            """, [.int64s(asked.map(\.id)), .times(asked.map(\.row.time))])
        var starts: [Series: Instant] = [:]
        for index in rows.indices {
            let place = Int(clamping: rows.int64(index, 0)) - 1
            if asked.indices.contains(place) { starts[asked[place].row.series] = rows[index].time(1) }
        }
        return starts
    }

    func points(_ link: Link) throws(Failure) -> [Series: [HistoryPoint]] {
        let rows = try link.query(
            """
            SELECT asked.place, later.* FROM unnest($1, $2) WITH ORDINALITY AS asked (series, time, place), LATERAL (
                SELECT time, value, score, result FROM readings
                WHERE series = asked.series AND time > asked.time AND time >= $3 AND time < $4
                    AND time <= asked.time + interval '\(Self.reach) microseconds'
                ORDER BY time, value LIMIT \(2 * RowTrail.readingsMax)) AS later
            """,
            [.int64s(asked.map(\.id)), .times(asked.map(\.time)), .time(window.lowerBound), .time(window.upperBound)])
        var trails = [[HistoryPoint]](repeating: [], count: asked.count)
        for index in rows.indices {
            let (row, place) = (rows[index], Int(clamping: rows.int64(index, 0)) - 1)
            guard trails.indices.contains(place) else { continue }
            trails[place].append(
                HistoryPoint(time: row.time(1), value: row.double(2), score: row.double(3), result: row.result(4)))
        }
        return Dictionary(zip(asked.map(\.series), trails).filter { !$1.isEmpty }) { first, _ in first }
    }
}
