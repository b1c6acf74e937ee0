import Platform
import Telemetry

/// Checks whether the server accepts writes. Administrators enable `default_transaction_read_only` before moving a
/// database, and later writes would be left behind.
///
/// Changes to the server's configuration reach open sessions, but `ALTER DATABASE` and `ALTER ROLE` affect only new
/// ones (https://www.postgresql.org/docs/current/sql-alterdatabase.html), so the catalog is queried for those.
enum WriteSwitch {
    /// If several settings apply, the query picks the one that a new session would get.
    private static let state = """
        SELECT pg_is_in_recovery(), current_setting('default_transaction_read_only')::boolean OR coalesce((
            SELECT split_part(setting, '=', 2)::boolean FROM pg_db_role_setting, unnest(setconfig) AS setting
            WHERE starts_with(setting, 'default_transaction_read_only=')
                AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user))
            ORDER BY setrole <> 0 DESC, setdatabase <> 0 DESC LIMIT 1), false)
        """

    /// - Returns: The reason why the server cannot be used, or nil.
    /// - Parameter toWrite: False for a reading session. It may use a read-only primary, which has all data, but not a
    ///   standby, which may lag.
    static func obstacle(_ link: Link, toWrite: Bool) throws(Failure) -> String? {
        let row = try link.polled(state)
        if row.bool(0, 0) { return "it is a standby" }
        return toWrite && row.bool(0, 1) ? "default_transaction_read_only is on" : nil
    }
}

extension Link {
    /// - Throws: If the server is a standby or read-only.
    func checkWrites(_ url: PostgresURL) throws(Failure) {
        try check(url, toWrite: true)
        writesCheckedAt = SystemClock().moment
    }

    func check(_ url: PostgresURL, toWrite: Bool) throws(Failure) {
        if let obstacle = try WriteSwitch.obstacle(self, toWrite: toWrite) {
            throw .refused(.readOnly, "\(url) is read-only: \(obstacle)")
        }
    }

    /// Whether the last read-only check has expired and must be repeated before the next write.
    var mustCheckWrites: Bool {
        SystemClock().moment.microseconds - writesCheckedAt.microseconds >= PostgresLimits.writesCheckedMicroseconds
    }
}
