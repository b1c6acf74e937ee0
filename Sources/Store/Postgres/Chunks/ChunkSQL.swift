import Ports
import Telemetry

/// SQL that lists and creates TimescaleDB chunks.
enum ChunkSQL {
    static func read(_ link: Link) throws(Failure) -> ChunkMap {
        let rows = try link.query(
            """
            SELECT range_start, range_end FROM timescaledb_information.chunks
            WHERE hypertable_schema = current_schema() AND hypertable_name = 'readings' ORDER BY range_start
            """)
        return ChunkMap(chunks: rows.indices.map { rows.time($0, 0)..<max(rows.time($0, 0), rows.time($0, 1)) })
    }

    /// Counts the chunks in PostgreSQL's own catalogue, which locks none of them and is far cheaper than `read`.
    static func count(_ link: Link) throws(Failure) -> Int {
        let rows = try link.query("SELECT count(*) FROM pg_inherits WHERE inhparent = to_regclass('readings')")
        return rows.count == 1 ? Int(rows.int64(0, 0)) : 0
    }

    /// Creates chunks of one width in a short transaction. The server creates a chunk when a row needs one, using the
    /// current interval and truncating overlaps. So this changes the interval, inserts placeholder rows and reverts
    /// both, invisibly to other sessions.
    static func make(_ new: ArraySlice<NewChunk>, _ link: Link) throws(Failure) {
        guard let days = new.first?.place.days else { return }
        try link.transaction { link throws(Failure) in
            // Every transaction that creates a chunk also takes this lock and holds it until it ends.
            try link.script("\(link.settings)LOCK TABLE ONLY readings IN SHARE UPDATE EXCLUSIVE MODE")
            let usual = try link.query(
                """
                SELECT (extract(epoch FROM time_interval) * 1000000)::bigint FROM timescaledb_information.dimensions
                WHERE hypertable_schema = current_schema() AND hypertable_name = 'readings' AND dimension_number = 1
                """)
            guard usual.count == 1, !usual.isNull(0, 0) else {
                throw .store(StoreError(.unusable, "the hypertable readings has no chunks by time: restore a backup"))
            }
            let width = max(usual.int64(0, 0), days * 86_400_000_000)
            let made = try link.pipeline([
                setWidth(width),
                .init(
                    """
                    INSERT INTO readings (series, time, value, score, model, result, late)
                    SELECT 0, time, 0, 0, 0, 0, true FROM unnest($1) AS new (time) RETURNING tableoid::regclass::text
                    """, [.times(new.map(\.time))]),
                setWidth(usual.int64(0, 0)),
            ])[1]
            let names = Set(made.indices.map { made.text($0, 0) }).sorted()
            _ = try link.pipeline(names.map { .init("DELETE FROM \($0) WHERE series = 0") })
        }
    }

    private static func setWidth(_ microseconds: Int64) -> Link.Statement {
        .init("SELECT set_chunk_time_interval('readings', $1)", [.int64(microseconds)])
    }
}
