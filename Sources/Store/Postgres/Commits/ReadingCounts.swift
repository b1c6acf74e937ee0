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
    static func settle(_ link: Link) throws(Failure) {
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
                """, [.int64(PostgresLimits.settledCountsMax)])
        }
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
            FROM reading_counts, unnest(reading_counts.series, reading_counts.readings) AS one (series, readings)
            \(chosen) GROUP BY one.series)
        """
    }
}
