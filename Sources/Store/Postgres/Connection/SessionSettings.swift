/// The session settings that override the server's and role's defaults. Commits are made durable, and a
/// `synchronous_commit` stronger than `on` is kept. The administrator's read-only setting is respected (`WriteSwitch`).
enum SessionSettings {
    /// The settings for a direct connection, valid for the whole session.
    static let ofSession =
        set(
            everywhere + [
                ("default_transaction_isolation", "'read committed'"), ("default_transaction_deferrable", "'off'"),
            ], isLocal: false) + ", " + fastCompression

    /// Chooses LZ4, if the server has it. Compressing a commit's counts with the default method takes a quarter as long
    /// as storing its readings.
    private static let fastCompression = """
        (SELECT set_config(name, 'lz4', false) FROM pg_settings
        WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals))
        """

    /// Transaction-local settings for pooled connections, where backends change between transactions and are shared
    /// with other programs. On Linux the server also polls for disconnects, so it aborts the transaction of a vanished
    /// client once the pooler has closed the connection.
    static let ofTransaction = Link.Statement(
        set(
            everywhere + [
                (
                    "client_connection_check_interval",
                    "CASE WHEN version() LIKE '%linux%' THEN '\(PostgresLimits.lineCheckMilliseconds)' ELSE '0' END"
                )
            ], isLocal: true))

    /// Begins a transaction with explicit options, because a pooler's sessions may have any defaults.
    static let begin = Link.Statement("BEGIN ISOLATION LEVEL READ COMMITTED, NOT DEFERRABLE")

    private static let everywhere = [
        ("statement_timeout", "'\(PostgresLimits.statementMilliseconds)'"),
        ("lock_timeout", "'\(PostgresLimits.lockMilliseconds)'"),
        ("idle_in_transaction_session_timeout", "'\(PostgresLimits.idleInTransactionMilliseconds)'"),
        ("TimeZone", "'UTC'"), ("standard_conforming_strings", "'on'"), ("client_min_messages", "'warning'"),
        ("jit", "'off'"),
        (
            "synchronous_commit",
            """
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local', 'remote_write') THEN 'on'
            ELSE current_setting('synchronous_commit') END
            """
        ),
    ]

    private static func set(_ settings: [(name: String, value: String)], isLocal: Bool) -> String {
        "SELECT " + settings.map { "set_config('\($0.name)', \($0.value), \(isLocal))" }.joined(separator: ", ")
    }
}
