import CDatabases
package import Core
package import Telemetry

/// Charts over long ranges. The rows are reduced inside SQLite's scan, which is several times faster than returning them.
extension SQLiteStore {
    /// Up to this many readings per point, reading all of them is as fast.
    private static let readingsPerPointMin = 20

    package func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]? {
        let query = HistoryQuery(series: series, from: from, to: to, after: nil, limit: 0)
        let plan = try await read("planning a chart") { connection -> (id: Int64, middle: Instant)? in
            let id = try query.id(connection)
            func time(_ order: String, skipping offset: Int) throws(StoreError) -> Int64? {
                try connection.int64(
                    """
                    SELECT time FROM readings WHERE series = $1 AND time >= $2 AND time < $3
                    ORDER BY time \(order) LIMIT 1 OFFSET $4
                    """, [.int64(id), .time(from), .time(to), .int64(Int64(offset))])
            }
            guard let early = try time("ASC", skipping: points * Self.readingsPerPointMin),
                let last = try time("DESC", skipping: 0)
            else { return nil }
            return (id, Instant(microseconds: early / 2 + last / 2))
        }
        guard let (id, middle) = plan else { return nil }
        // Two readers share the work.
        async let second = reduced(id, from: middle, to: to, points: points)
        let first = await reduced(id, from: from, to: middle, points: points)
        return try first.get() + (await second).get()
    }

    /// Keeps four times the chart's points, so that the caller's own reduction finds all that it would have chosen.
    private func reduced(
        _ id: Int64, from: Instant, to: Instant, points: Int
    ) async -> Result<[HistoryPoint], StoreError> {
        do {
            return .success(
                try await read("reading a chart") { connection in
                    var reducer = HistoryReducer(pointsMax: 4 * points)
                    try withUnsafeMutablePointer(to: &reducer) { try Self.scan(id, from, to, into: $0, connection) }
                    return reducer.finish()
                })
        } catch {
            return .failure(error)
        }
    }

    /// The function `take` selects no row. SQLite calls it for each one, in the order of the primary key.
    private static func scan(
        _ id: Int64, _ from: Instant, _ to: Instant, into reducer: UnsafeMutablePointer<HistoryReducer>,
        _ connection: SQLiteConnection
    ) throws(StoreError) {
        let flags = SQLITE_UTF8 | SQLITE_DIRECTONLY
        let result = sqlite3_create_function(
            connection.pointer, "take", 4, flags, reducer,
            { context, _, values in
                guard let values else { return }
                let result = ScoreResult(rawValue: UInt8(truncatingIfNeeded: sqlite3_value_int(values[3]))) ?? .unscored
                sqlite3_user_data(context)?.assumingMemoryBound(to: HistoryReducer.self).pointee.add(
                    HistoryPoint(
                        time: Instant(microseconds: sqlite3_value_int64(values[0])),
                        value: sqlite3_value_double(values[1]), score: sqlite3_value_double(values[2]), result: result))
            }, nil, nil)
        guard result == SQLITE_OK else { throw .sqlite(result, on: connection.pointer) }
        defer { sqlite3_create_function(connection.pointer, "take", 4, flags, nil, nil, nil, nil) }
        try connection.run(
            """
            SELECT 1 FROM readings WHERE series = $1 AND time >= $2 AND time < $3 AND take(time, value, score, result)
            """, [.int64(id), .time(from), .time(to)])
    }
}
