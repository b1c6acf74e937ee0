import Ports
import Telemetry

/// The continuous aggregates that 0.1 and 0.2 made. They stay until an operator drops them.
extension Timescale {
    /// The first is built on the second.
    static let averages = ["readings_by_hour", "readings_by_minute"]

    /// Drops the aggregates under the Apache licence, which stops refreshing them and rejects all inserts into their
    /// table.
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
}
