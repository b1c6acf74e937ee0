import Ports
import SQL
import Telemetry

/// The cached summary of a series for long charts. For each ten-minute stretch it holds the lowest and highest
/// non-anomalous reading, and the lowest, highest and highest-scoring anomaly, unmodified.
///
/// An outline is computed on first use, once its stretch is well in the past. A commit that adds a late reading deletes
/// the outline in the same transaction, so outlines are correct on every kind of server (docs/develop/decisions/0014).
enum Outline {
    /// The length of a stretch as an SQL interval.
    static let stretchInterval = "INTERVAL '10 minutes'"

    /// The stretches between two readings that are old enough to have outlines.
    /// - Parameter now: The server's time.
    static func stretches(from oldest: Instant, through newest: Instant, now: Instant) -> Range<Int64> {
        let closed = now.advanced(byMicroseconds: -PostgresLimits.outlinedAfterMicroseconds)
        let first = Stretch.holding(oldest)
        return first..<max(first, min(Stretch.holding(newest) + 1, Stretch.holding(closed)))
    }

    // MARK: Invalidation

    /// The outlines that committing these rows invalidates. Usually none, since recent stretches have no outline.
    /// - Parameter now: The server's time at the start of the transaction.
    static func removal(for rows: [PostgresCommitRow], now: Instant) -> (
        series: Set<Int64>, statements: [Link.Statement]
    ) {
        let newest = now.advanced(byMicroseconds: -PostgresLimits.outlinedAfterMicroseconds / 2)
        var series: [Int64] = []
        var stretches: [Instant] = []
        // Rows are in key order, so those of one stretch are adjacent.
        for row in rows where row.time < newest {
            let start = Stretch.start(holding: row.time)
            if series.last == row.series, stretches.last == start { continue }
            series.append(row.series)
            stretches.append(start)
        }
        guard !series.isEmpty else { return ([], []) }
        return (Set(series), [turn] + removal(of: series, stretches))
    }

    /// Keeps other sessions from saving outlines that miss this transaction's uncommitted changes.
    static var turn: Link.Statement {
        .init(
            "SELECT \(PackedDay.awareness) FROM (SELECT pg_advisory_xact_lock_shared($1)) AS turn",
            [AdvisoryLock.outlining])
    }

    /// Waits for any outlining in progress, and for the commits of old readings.
    static func takeSoleTurn(_ link: Link) throws(Failure) {
        try link.query(
            "SELECT \(PackedDay.awareness) FROM (SELECT pg_advisory_xact_lock($1)) AS turn", [AdvisoryLock.outlining])
    }

    /// Deletes the outlines given as parallel arrays of series and stretch starts, and their packed days.
    static func removal(of series: [Int64], _ stretches: [Instant]) -> [Link.Statement] {
        let own = Link.Statement(
            """
            DELETE FROM outlines USING unnest($1, $2) AS changed (series, stretch)
            WHERE outlines.series = changed.series AND outlines.stretch = changed.stretch
            """, [.int64s(series), .times(stretches)])
        return [own, PackedDay.removal(of: series, stretches)]
    }

    // MARK: Rows

    static let columns = """
        stretch, low_time, low, low_score, low_result, high_time, high, high_score, high_result,
            peak_time, peak, peak_score, \(anomalyColumns.joined(separator: ", "))
        """

    /// The lowest and the highest anomaly.
    private static let anomalyColumns = ["bottom_time", "bottom", "bottom_score", "top_time", "top", "top_score"]
    static let addition = (
        table: "outlines", column: "top_score",
        script: "ALTER TABLE outlines "
            + anomalyColumns.map { "ADD COLUMN \($0) \($0.hasSuffix("_time") ? "timestamptz" : "double precision")" }
            .joined(separator: ", ")
    )
    /// Starling 0.3 leaves those columns empty. Its outline of a stretch with anomalies counts as missing.
    static let isWhole = "(outlines.peak IS NULL OR outlines.top IS NOT NULL)"
    static let completing = """
        ON CONFLICT (series, stretch) DO UPDATE
        SET \(anomalyColumns.map { "\($0) = excluded.\($0)" }.joined(separator: ", ")) WHERE NOT \(isWhole)
        """

    /// Points of one row of `columns`.
    struct Row {
        let stretch: Int64
        let extremes: [HistoryPoint]
        let anomalies: Set<HistoryPoint>

        init(_ rows: Rows, _ row: Int) {
            func point(_ column: Int32, _ result: ScoreResult? = nil) -> HistoryPoint? {
                rows.isNull(row, column)
                    ? nil
                    : HistoryPoint(
                        time: rows.time(row, column), value: rows.double(row, column + 1),
                        score: rows.double(row, column + 2), result: result ?? rows[row].result(column + 3))
            }
            stretch = Stretch.holding(rows.time(row, 0))
            extremes = [point(1), point(5)].compactMap(\.self)
            anomalies = Set([9, 12, 15].compactMap { point($0, .anomaly) })
        }
    }

    /// Computes the outlines of series $1 between the stretch starts $2 and $3. A stretch without readings gets an
    /// empty outline so that it is not scanned again. Each subquery repeats the whole range so that the planner
    /// excludes other chunks.
    static let made = """
        SELECT stretches.stretch, low.time AS low_time, low.value AS low, low.score AS low_score,
            low.result AS low_result, high.time AS high_time, high.value AS high, high.score AS high_score,
            high.result AS high_result, peak.time AS peak_time, peak.value AS peak, peak.score AS peak_score,
            bottom.time AS bottom_time, bottom.value AS bottom, bottom.score AS bottom_score,
            top.time AS top_time, top.value AS top, top.score AS top_score
        FROM generate_series($2::timestamptz, $3::timestamptz - \(stretchInterval), \(stretchInterval))
            AS stretches (stretch)
        LEFT JOIN (
            SELECT date_bin(\(stretchInterval), time, 'epoch') AS stretch,
                min(value) FILTER (WHERE result <> 1) AS low, max(value) FILTER (WHERE result <> 1) AS high,
                min(value) FILTER (WHERE result = 1) AS bottom, max(value) FILTER (WHERE result = 1) AS top,
                max(score) FILTER (WHERE result = 1) AS peak
            FROM readings WHERE series = $1 AND time >= $2 AND time < $3 GROUP BY 1) AS found
            ON found.stretch = stretches.stretch
        \(first("low", where: "value = found.low AND result <> 1"))
        \(first("high", where: "value = found.high AND result <> 1 AND found.high > found.low"))
        \(first("peak", where: "score = found.peak AND result = 1"))
        \(first("bottom", where: "value = found.bottom AND result = 1"))
        \(first("top", where: "value = found.top AND result = 1"))
        ORDER BY stretches.stretch
        """

    /// Joins the first such reading of a stretch.
    private static func first(_ name: String, where condition: String) -> String {
        """
        LEFT JOIN LATERAL (
            SELECT time, value, score, result FROM readings
            WHERE found.\(name) IS NOT NULL AND series = $1 AND time >= $2 AND time < $3
                AND time >= found.stretch AND time < found.stretch + \(stretchInterval) AND \(condition)
            ORDER BY time LIMIT 1) AS \(name) ON true
        """
    }
}
