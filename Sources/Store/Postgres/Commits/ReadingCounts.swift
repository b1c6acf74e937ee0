import Ports
import Telemetry

/// Per-series reading counts that have not yet been added to `series.readings`.
///
/// A commit inserts one row of two arrays instead of updating a thousand counters. Those updates would cost as much as
/// the readings, and nodes that write the same series would block each other.
enum ReadingCounts {
    /// The statements that record one commit's counts.
    static func statements(_ counts: [Int64: Int64]) -> [Link.Statement] {
        guard !counts.isEmpty else { return [] }
        let sorted = counts.sorted { $0.key < $1.key }
        return [
            .init(
                "INSERT INTO reading_counts (series, readings) VALUES ($1, $2)",
                [.int64s(sorted.map(\.key)), .int64s(sorted.map(\.value))])
        ]
    }

    /// Folds the pending counts into `series.readings`, unless another node is doing so. Counts of series deleted in
    /// the meantime are dropped.
    /// - Parameter isSeldom: Whether to wait until they are old or many.
    static func settle(isSeldom: Bool = false, _ link: Link) throws(Failure) {
        if isSeldom, try !areDue(link) { return }
        let rowsMax = isSeldom ? PostgresLimits.seldomCounts.rows : PostgresLimits.settledCountsMax
        try link.transaction { link throws(Failure) in
            let turn = try link.query("SELECT pg_try_advisory_xact_lock($1)", [AdvisoryLock.settling])
            guard turn.bool(0, 0) else { return }
            try link.query(
                """
                WITH gone AS (
                    DELETE FROM reading_counts
                    WHERE id IN (SELECT id FROM reading_counts ORDER BY id LIMIT $1)
                    RETURNING series, readings),
                sums AS (
                    SELECT one.series, sum(one.readings)::bigint AS readings
                    FROM gone, unnest(gone.series, gone.readings) AS one (series, readings)
                    GROUP BY one.series)
                UPDATE series SET readings = series.readings + sums.readings FROM sums WHERE series.id = sums.series
                """, [.int64(rowsMax)])
        }
    }

    private static func areDue(_ link: Link) throws(Failure) -> Bool {
        let (age, counts, rows) = PostgresLimits.seldomCounts
        return try link.query(
            """
            SELECT coalesce(abs(extract(epoch FROM now() - min(at))) >= $1 OR sum(cardinality(series)) >= $2, false)
                OR count(*) >= $3
            FROM reading_counts
            """, [.int64(age), .int64(counts), .int64(rows)]
        ).bool(0, 0)
    }

    /// A CTE named `pending` with the counts, by series, that are not yet in `series.readings`.
    static let pending = pending("")

    /// Like `pending`, restricted to the devices in a preceding CTE named `page`.
    static let pendingOfPage = pending(
        "WHERE one.series IN (SELECT series.id FROM page JOIN series ON series.device = page.id)")

    private static func pending(_ chosen: String) -> String {
        """
        pending AS (
            SELECT one.series, sum(one.readings)::bigint AS readings
            FROM (SELECT unnest(series) AS series, unnest(readings) AS readings FROM reading_counts) AS one
            \(chosen) GROUP BY one.series)
        """
    }
}
