import Ports
import Telemetry

/// Continuous aggregates by minute and hour for SQL-based charts, available in the community edition.
extension Timescale {
    static var averages: [String] { [hours, minutes].map(\.name) }

    /// Drops the aggregates under the Apache licence, which stops refreshing them and rejects all inserts into their
    /// table. They can be recomputed, and `keepSmall` recreates them when the licence is restored.
    /// - Returns: false if there are none or the licence allows them.
    static func dropForbiddenAverages(_ link: Link) throws(Failure) -> Bool {
        guard try TimescaleServer.read(link)?.kind == .apache else { return false }
        return try link.transaction { link throws(Failure) in
            var isChanged = false
            for view in averages where try PostgresOpening.hasTable(view, link) {
                try link.script("DROP MATERIALIZED VIEW IF EXISTS \(view)")
                isChanged = true
            }
            return isChanged
        }
    }

    /// Removes the averages of a deleted series, because the server no longer refreshes old ones.
    /// - Parameter start: The start of the first chunk to process.
    /// - Returns: The time to resume from, or nil if no chunks are left.
    static func removeAverages(of series: Parameter, from start: Instant, _ link: Link) throws(Failure) -> Instant? {
        let chunks = try link.query(
            """
            SELECT format('%I.%I', chunk.chunk_schema, chunk.chunk_name), chunk.range_start
            FROM timescaledb_information.chunks AS chunk JOIN timescaledb_information.continuous_aggregates AS view
                ON chunk.hypertable_schema = view.materialization_hypertable_schema
                    AND chunk.hypertable_name = view.materialization_hypertable_name
            WHERE view.view_schema = current_schema() AND view.view_name = ANY ($1) AND chunk.range_start >= $2
            ORDER BY chunk.range_start, chunk.chunk_name LIMIT $3
            """, [.texts(averages), .time(start), .int64(Int64(PostgresLimits.sweptAverageChunksMax) + 1)])
        let isLast = chunks.count <= PostgresLimits.sweptAverageChunksMax
        // Delete from each chunk directly, because a statement on the hypertable would lock all of them.
        _ = try link.pipeline(
            chunks.indices.map { .init("DELETE FROM \(chunks.text($0, 0)) WHERE series = $1", [series]) })
        return isLast ? nil : chunks.time(chunks.count - 1, 1)
    }

    /// The per-minute aggregate. It stores sums and counts so that coarser averages are correct. Values that could
    /// overflow the sum are excluded from it.
    static let minutes = (
        name: "readings_by_minute",
        sql: """
        CREATE MATERIALIZED VIEW readings_by_minute
        WITH (timescaledb.continuous, timescaledb.materialized_only = false) AS
        SELECT series, time_bucket(INTERVAL '1 minute', time) AS minute, count(*) AS readings, sum(value) FILTER (WHERE abs(value) < 1e290) AS sum,
            min(value) AS min, max(value) AS max, max(score) AS score,
            count(*) FILTER (WHERE result = 1) AS anomalies
        FROM readings GROUP BY series, minute WITH NO DATA;
        SELECT add_continuous_aggregate_policy('readings_by_minute',
            start_offset => INTERVAL '\(PostgresLimits.aggregatedAgain)', end_offset => INTERVAL '2 minutes',
            schedule_interval => INTERVAL '1 minute', if_not_exists => true);
        """
    )

    static let hours = (
        name: "readings_by_hour",
        sql: """
        CREATE MATERIALIZED VIEW readings_by_hour
        WITH (timescaledb.continuous, timescaledb.materialized_only = false) AS
        SELECT series, time_bucket(INTERVAL '1 hour', minute) AS hour, sum(readings)::bigint AS readings,
            sum(sum) AS sum, min(min) AS min, max(max) AS max, max(score) AS score,
            sum(anomalies)::bigint AS anomalies
        FROM readings_by_minute GROUP BY series, hour WITH NO DATA;
        SELECT add_continuous_aggregate_policy('readings_by_hour',
            start_offset => INTERVAL '\(PostgresLimits.aggregatedAgain)', end_offset => INTERVAL '2 hours',
            schedule_interval => INTERVAL '30 minutes', if_not_exists => true);
        """
    )
}
