package import Ports
package import Telemetry

/// A row of `latest` as both stores select it.
package enum LatestTable {
    package static let columns = """
        devices.name, series.metric, latest.time, latest.value, latest.score, latest.result, latest.late,
            model_ids.name, model_ids.version, latest.last_heard, latest.usual_interval, latest.state
        """

    /// Takes a row of an outer join of `series` with `latest`.
    package static func add(_ found: some SQLRow, to saved: inout SavedRows) {
        guard found.isNull(2) else { return saved.rows.append(row(found)) }
        saved.lacking.insert(Slot(of: found.series(0, 1).device))
    }

    private static func row(_ row: some SQLRow) -> LatestRow {
        LatestRow(
            series: row.series(0, 1), time: row.time(2), value: row.double(3),
            verdict: Verdict(result: row.result(5), score: row.double(4), model: row.model(7, 8), isLate: row.bool(6)),
            lastHeard: row.time(9), usualInterval: row.int64(10), state: row.bytes(11))
    }
}

extension SQLStore {
    package func states(of series: [Series]) async throws(StoreError) -> [Series: [UInt8]] {
        guard !series.isEmpty else { return [:] }
        return try await read("reading what is usual") { connection in
            var states: [Series: [UInt8]] = [:]
            for start in stride(from: 0, to: series.count, by: SQLLimits.listedNames) {
                var values: [SQLValue] = []
                let pairs = (start..<start + SQLLimits.listedNames).map { index -> String in
                    let one = index < series.count ? series[index] : nil
                    return "(\(values.add(.text(one?.device.text))), \(values.add(.text(one?.metric.text))))"
                }
                let sql = """
                    WITH asked (name, metric) AS (VALUES \(pairs.joined(separator: ", ")))
                    SELECT devices.name, series.metric, latest.state
                    FROM asked CROSS JOIN devices CROSS JOIN series CROSS JOIN \(connection.dialect.savedRows)
                    WHERE devices.name = asked.name AND series.device = devices.id AND series.metric = asked.metric
                        AND latest.series = series.id
                    """
                let rows = try connection.select(sql, values) { ($0.series(0, 1), $0.bytes(2)) }
                states.merge(rows) { first, _ in first }
            }
            return states
        }
    }
}
