import Ports

/// Tracks TimescaleDB problems that need an operator's attention.
struct TimescaleWatch {
    private(set) var troubles: [StoreTrouble] = []
    private var task: Task<Void, Never>?
    private var isOver = false

    /// Starts the polling task at most once.
    mutating func begin(_ look: () -> Task<Void, Never>) {
        if task == nil, !isOver { task = look() }
    }

    mutating func end() {
        isOver = true
        task?.cancel()
    }

    /// - Returns: The new and the resolved problems, compared by cause because their texts may vary.
    mutating func note(_ now: [StoreTrouble]) -> (begun: [StoreTrouble], over: [StoreTrouble]) {
        let old = troubles
        troubles = now
        return (
            now.filter { one in !old.contains { $0.cause == one.cause } },
            old.filter { one in !now.contains { $0.cause == one.cause } }
        )
    }

    // MARK: Queries

    static func troubles(of server: TimescaleServer, _ link: Link) throws(Failure) -> [StoreTrouble] {
        switch server.kind {
        case .none: []
        case .apache: try compressedForApache(link)
        case .community: try failingJobs(link)
        }
    }

    private static func compressedForApache(_ link: Link) throws(Failure) -> [StoreTrouble] {
        let count = try link.query(
            """
            SELECT count(*) FROM timescaledb_information.chunks
            WHERE hypertable_schema = current_schema() AND hypertable_name = 'readings' AND is_compressed
            """
        ).int64(0, 0)
        guard count > 0 else { return [] }
        return [
            StoreTrouble(
                .license,
                "\(count) chunks of old readings are compressed, and timescaledb.license = apache can neither read them "
                    + "nor add to them: set it to timescale in postgresql.conf and restart the server, for good or until "
                    + "they are decompressed (SELECT decompress_chunk(c, true) FROM show_chunks('readings') AS c)")
        ]
    }

    /// The SQLSTATE with which all jobs of older TimescaleDB patch versions fail since PostgreSQL's updates of November
    /// 2026 (18.7, 17.12, 16.16, 15.20); see https://github.com/timescale/timescaledb/releases/tag/2.28.4.
    private static let failsSinceUpdate = "24000"

    /// Reports failing compression and aggregation jobs, which would otherwise go unnoticed.
    private static func failingJobs(_ link: Link) throws(Failure) -> [StoreTrouble] {
        let failed = try link.query(
            """
            SELECT jobs.application_name::text, coalesce(last.sqlerrcode, ''), coalesce(last.err_message, 'no text')
            FROM timescaledb_information.jobs AS jobs
            JOIN timescaledb_information.job_stats AS stats ON stats.job_id = jobs.job_id
            LEFT JOIN LATERAL (
                SELECT sqlerrcode, err_message FROM timescaledb_information.job_errors AS errors
                WHERE errors.job_id = jobs.job_id ORDER BY finish_time DESC LIMIT 1) AS last ON true
            WHERE jobs.scheduled AND stats.last_run_status = 'Failed'
                AND jobs.proc_name IN ('policy_compression', 'policy_refresh_continuous_aggregate')
            ORDER BY jobs.job_id
            """)
        guard failed.count > 0 else { return [] }
        let names = failed.indices.map { failed.text($0, 0) }.joined(separator: ", ")
        let advice =
            failed.text(0, 1) == failsSinceUpdate
            ? "update TimescaleDB to 2.28.4, 2.31.2 or newer, which PostgreSQL's updates since November 2026 need"
            : "see timescaledb_information.job_errors"
        return [
            StoreTrouble(
                .jobs,
                "jobs of TimescaleDB fail (\(names): \(failed.text(0, 2))), so old readings are not compressed: "
                    + advice)
        ]
    }
}
