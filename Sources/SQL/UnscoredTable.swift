package import Ports
import Telemetry

/// The table `unscored_spans`, through which a commit tells owners of the readings that they must look at. It is usually empty.
package enum UnscoredTable {
    package typealias Note = (series: Int64, time: Int64, isScored: Bool)

    /// Times are microseconds in both databases.
    package static let addition = (
        table: "unscored_spans", column: "revision",
        script: """
        CREATE TABLE unscored_spans (
            series bigint PRIMARY KEY, since bigint NOT NULL, through bigint NOT NULL, revision bigint NOT NULL)
        """
    )

    /// The statements that note these readings of a commit. Every writer locks rows in the order of their series.
    package static func noting(_ readings: [Note], _ dialect: SQLDialect) -> [SQLStatement] {
        let spans = Dictionary(readings.map { ($0.series, ($0.time, $0.time)) }) { (min($0.0, $1.0), max($0.1, $1.1)) }
        let unscored = Set(readings.lazy.filter { !$0.isScored }.map(\.series))
        let rows = spans.sorted { $0.key < $1.key }.map {
            ["\($0.key)", "\($0.value.0)", "\($0.value.1)", unscored.contains($0.key) ? "0" : "1"]
        }
        let (least, greatest) = dialect == .sqlite ? ("MIN", "MAX") : ("least", "greatest")
        return SQLValue.parts(of: rows).map {
            let sql = """
                INSERT INTO unscored_spans (series, since, through, revision, is_scored)
                SELECT CAST(c0 AS bigint), CAST(c1 AS bigint), CAST(c2 AS bigint), 1, CAST(c3 AS bigint)
                FROM (\(dialect.rows("$1", 4))) AS given WHERE true
                ON CONFLICT (series) DO UPDATE SET since = \(least)(unscored_spans.since, excluded.since),
                    through = \(greatest)(unscored_spans.through, excluded.through),
                    revision = unscored_spans.revision + 1, is_scored = unscored_spans.is_scored * excluded.is_scored
                """
            return (sql, [$0])
        }
    }
}

extension SQLStore {
    package func unscoredSpans(after id: Int64, limit: Int) async throws(StoreError) -> [UnscoredSpan] {
        try await read("looking for unscored readings") { connection in
            guard try connection.hasRows(in: "unscored_spans") else { return [] }
            let sql = """
                SELECT span.series, devices.name, series.metric, span.since, span.through, span.revision, span.is_scored
                FROM unscored_spans AS span CROSS JOIN series CROSS JOIN devices
                WHERE span.series > $1 AND series.id = span.series AND devices.id = series.device
                ORDER BY span.series LIMIT $2
                """
            return try connection.select(sql, [.int64(id), .limit(limit)]) { row in
                let (since, through) = (Instant(microseconds: row.int64(3)), Instant(microseconds: row.int64(4)))
                return UnscoredSpan(
                    id: row.int64(0), row.series(1, 2), times: since...max(since, through), revision: row.int64(5),
                    isScored: row.int64(6) != 0)
            }
        }
    }

    package func forget(unscored spans: [UnscoredSpan]) async throws(StoreError) {
        try await write("forgetting spans of unscored readings") { connection in
            if connection.dialect.locksRows { try connection.run(SQLDialect.keepDeletionsOut, []) }
            for span in spans.sorted(by: { $0.id < $1.id }) {
                try connection.run(
                    "DELETE FROM unscored_spans WHERE series = $1 AND revision = $2 AND through = $3",
                    [.int64(span.id), .int64(span.revision), .int64(span.times.upperBound.microseconds)])
            }
        }
    }
}
