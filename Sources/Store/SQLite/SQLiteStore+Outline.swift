import CDatabases
package import Ports
package import Telemetry

/// Charts over long ranges: from the series' outline where it has one, otherwise reduced inside SQLite's scan, which is
/// several times faster than returning the rows.
extension SQLiteStore {
    /// Up to this many readings per point, reading all of them is as fast.
    private static let readingsPerPointMin = 20

    private struct Plan {
        let id: Int64
        let last: Instant
        /// The part of the range that the outline covers, and its points there. The rest must be scanned.
        var outlined: Range<Instant>
        var points: [HistoryPoint] = []
    }

    package func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]? {
        let query = HistoryQuery(series: series, from: from, to: to, after: nil, limit: 0)
        let plan = try await read("planning a chart") { try Self.plan(query, points: points, $0) }
        guard let plan else { return nil }
        let rest = plan.outlined.upperBound
        // Two readers share the work.
        let middle = min(to, max(rest, Instant(microseconds: rest.microseconds / 2 + plan.last.microseconds / 2)))
        async let second = reduced(plan.id, from: middle, to: to, points: points)
        let head = await reduced(plan.id, from: from, to: plan.outlined.lowerBound, points: points)
        let first = await reduced(plan.id, from: rest, to: middle, points: points)
        return try head.get() + plan.points + first.get() + (await second).get()
    }

    /// - Returns: nil if the range has few readings.
    private static func plan(
        _ query: HistoryQuery, points: Int, _ connection: SQLiteConnection
    ) throws(StoreError) -> Plan? {
        let id = try query.id(connection)
        func time(_ order: String, skipping offset: Int = 0) throws(StoreError) -> Instant? {
            try connection.int64(
                """
                SELECT time FROM readings WHERE series = $1 AND time >= $2 AND time < $3
                ORDER BY time \(order) LIMIT 1 OFFSET $4
                """, [.int64(id), .time(query.from), .time(query.to), .int64(Int64(offset))]
            ).map(Instant.init(microseconds:))
        }
        guard try time("ASC", skipping: points * readingsPerPointMin) != nil, let first = try time("ASC"),
            let last = try time("DESC")
        else { return nil }
        var plan = Plan(id: id, last: last, outlined: first..<first)
        // Starting at the first reading leaves out points whose readings have expired.
        let start = Stretch.first(from: first)
        guard let through = try SQLiteOutliner.end(of: id, connection) else { return plan }
        let end = Stretch.holding(min(through, last))
        // Fewer stretches would make a coarse chart.
        guard end > start, 2 * (end - start) >= Int64(points) else { return plan }
        plan.outlined = Stretch.start(of: start)..<Stretch.start(of: end)
        plan.points = try outlinePoints(
            of: id, in: plan.outlined, anomaliesMax: max(points, SQLiteLimits.chartAnomaliesMax), connection)
        return plan
    }

    /// The outline's points, with all anomalies unless there are more than `anomaliesMax`.
    private static func outlinePoints(
        of id: Int64, in range: Range<Instant>, anomaliesMax: Int, _ connection: SQLiteConnection
    ) throws(StoreError) -> [HistoryPoint] {
        func select(from table: String, _ more: String) throws(StoreError) -> [HistoryPoint] {
            try connection.select(
                "SELECT time, value, score, result FROM \(table) WHERE series = $1 AND time >= $2 AND time < $3 \(more)",
                [.int64(id), .time(range.lowerBound), .time(range.upperBound)]
            ) { HistoryPoint(time: $0.time(0), value: $0.double(1), score: $0.double(2), result: $0.result(3)) }
        }
        let outline = try select(from: "outline_points", "ORDER BY time, value")
        let anomalies = try select(
            from: "readings INDEXED BY anomalies_by_series", "AND result = 1 LIMIT \(anomaliesMax + 1)")
        guard anomalies.count <= anomaliesMax else { return outline }
        return (outline.filter { $0.result != .anomaly } + anomalies).sorted {
            ($0.time, $0.value) < ($1.time, $1.value)
        }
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
