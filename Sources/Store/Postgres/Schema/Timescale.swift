import Logging
import Ports

/// The optional TimescaleDB features. Query results are the same with and without them, except for the last
/// digits of normal readings' scores (`PostgresCommitRows.cutScores`).
///
/// The community edition compresses old chunks; the Apache edition has only chunks. The table
/// layout is chosen once, in an empty database. If the extension is added later, an operator must convert the table.
enum Timescale {
    /// Creates the extension in an empty database if the server preloaded it, as shown by the loader's setting. Without
    /// the loader the statement would terminate the connection.
    static func install(_ link: Link, log: Logger) throws(Failure) {
        let offered = try link.query(
            """
            SELECT EXISTS (SELECT 1 FROM pg_available_extensions WHERE name = 'timescaledb')
                AND NOT EXISTS (SELECT 1 FROM pg_extension WHERE extname = 'timescaledb')
                AND coalesce(current_setting('timescaledb.disable_load', true) = 'off', false)
            """)
        guard offered.bool(0, 0) else { return }
        do throws(Failure) {
            try PostgresOpening.locked(link) { link throws(Failure) in
                if try !PostgresOpening.hasTable("flock", link) {
                    try link.script("CREATE EXTENSION IF NOT EXISTS timescaledb")
                }
            }
        } catch {
            guard case .server = error else { throw error }
            log.warning(
                """
                TimescaleDB is available but this user may not create the extension: the store will be plain \
                PostgreSQL
                """,
                metadata: ["error": "\(error.storeError(doing: "CREATE EXTENSION timescaledb").message)"])
        }
    }

    /// Turns the empty table into a hypertable, or else adds a time index that is small because rows arrive in order.
    static func shape(_ link: Link) throws(Failure) {
        if try TimescaleServer.read(link) == nil {
            try link.script("CREATE INDEX readings_by_time ON readings USING brin (time)")
        } else {
            try link.script(
                """
                SELECT create_hypertable('readings', 'time', chunk_time_interval => INTERVAL
                    '\(PostgresLimits.chunkInterval)', create_default_indexes => false)
                """)
        }
    }

    static func mode(_ link: Link, log: Logger) throws(Failure) -> TimescaleServer {
        guard let server = try TimescaleServer.read(link) else { return .none }
        if try isHypertable(link) { return server }
        log.notice(
            """
            the server has TimescaleDB now, but the readings are in a plain table and stay there: to convert it, \
            stop the nodes and call create_hypertable('readings', 'time', migrate_data => true)
            """)
        return .none
    }

    private static func isHypertable(_ link: Link) throws(Failure) -> Bool {
        try link.query(
            """
            SELECT EXISTS (SELECT 1 FROM timescaledb_information.hypertables
                WHERE hypertable_name = 'readings' AND hypertable_schema = current_schema())
            """
        ).bool(0, 0)
    }

    static func isCompressed(_ link: Link) throws(Failure) -> Bool {
        try link.query(
            """
            SELECT EXISTS (SELECT 1 FROM timescaledb_information.hypertables
                WHERE hypertable_name = 'readings' AND hypertable_schema = current_schema() AND compression_enabled)
            """
        ).bool(0, 0)
    }

    /// Enables compression. It runs at every start because the server may gain the licence later. Failures
    /// are logged and lose no readings.
    static func keepSmall(_ server: TimescaleServer, _ link: Link, log: Logger) throws(Failure) {
        do throws(Failure) {
            try PostgresOpening.locked(link) { link throws(Failure) in
                if server.compressesWell {
                    if try !isCompressed(link) { try link.script(compression) }
                    try link.query(goOnCompressing)
                } else {
                    try link.query(pauseCompressing)
                }
            }
        } catch {
            guard case .server = error else { throw error }
            log.warning(
                "old readings are not compressed; no readings are lost",
                metadata: ["error": "\(error.storeError(doing: "setting TimescaleDB up").message)"])
        }
        if !server.compressesWell {
            log.notice(
                """
                readings are not compressed: TimescaleDB before 2.16 can hardly add to what is compressed already. \
                Update it (ALTER EXTENSION timescaledb UPDATE) and start a node again
                """, metadata: ["version": "\(server.version / 1_000).\(server.version % 1_000)"])
        }
    }

    private static let compression = """
        ALTER TABLE readings SET (timescaledb.compress, timescaledb.compress_segmentby = 'series',
            timescaledb.compress_orderby = 'time, value');
        SELECT add_compression_policy('readings', INTERVAL '\(PostgresLimits.compressAfter)', if_not_exists => true);
        """

    /// Marks a job that Starling paused. Only such jobs are resumed, never one that an administrator stopped.
    private static let pausedByUs = #"'{"paused_by": "starling"}'"#
    private static func changeJob(where state: String, scheduled: Bool, config: String) -> String {
        """
        SELECT count(*) FROM timescaledb_information.jobs AS job
        CROSS JOIN LATERAL alter_job(job.job_id, scheduled => \(scheduled), config => \(config)) AS changed
        WHERE job.proc_name = 'policy_compression' AND job.hypertable_schema = current_schema()
            AND job.hypertable_name = 'readings' AND \(state)
        """
    }
    private static let pauseCompressing = changeJob(
        where: "job.scheduled", scheduled: false, config: "job.config || \(pausedByUs)")
    private static let goOnCompressing = changeJob(
        where: "NOT job.scheduled AND job.config @> \(pausedByUs)", scheduled: true, config: "job.config - 'paused_by'")
}
