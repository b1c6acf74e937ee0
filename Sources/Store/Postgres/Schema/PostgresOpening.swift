import Logging
import Ports
import Telemetry

/// Migrates the schema. Nodes may do so concurrently: an advisory lock serializes them, and only the first has work.
enum PostgresOpening {
    struct Opened: Sendable {
        let flock: FlockID
        let timescale: TimescaleServer
    }

    /// - Parameter fresh: The ID to assign if the database has none yet.
    static func prepare(_ link: Link, fresh: FlockID, _ url: PostgresURL, log: Logger) throws(Failure) -> Opened {
        link.patienceMicroseconds = PostgresLimits.migrationAnswerMicroseconds
        defer { link.patienceMicroseconds = PostgresLimits.answerMicroseconds }
        try checkServer(link, url, log: log)
        try Timescale.install(link, log: log)
        let flock = try locked(link) { link throws(Failure) in try migrate(link, fresh: fresh, url) }
        let timescale = try Timescale.mode(link, log: log)
        if timescale.kind == .community { try Timescale.keepSmall(timescale, link, log: log) }
        return Opened(flock: flock, timescale: timescale)
    }

    /// Runs one transaction under the migration lock, with longer timeouts.
    static func locked<T>(_ link: Link, _ body: (Link) throws(Failure) -> T) throws(Failure) -> T {
        try link.transaction { link throws(Failure) in
            try link.script(
                """
                SET LOCAL statement_timeout = \(PostgresLimits.migrationMilliseconds);
                SET LOCAL lock_timeout = \(PostgresLimits.migrationMilliseconds)
                """)
            try awaitTurn(link)
            return try body(link)
        }
    }

    /// Takes the migration lock until the transaction ends.
    static func awaitTurn(_ link: Link) throws(Failure) {
        try link.query("SELECT 1 FROM (SELECT pg_advisory_xact_lock($1)) AS turn", [AdvisoryLock.migrating])
    }

    private static func checkServer(_ link: Link, _ url: PostgresURL, log: Logger) throws(Failure) {
        let server = try link.query(
            """
            SELECT current_setting('server_version_num')::integer, current_setting('server_version'),
                current_setting('server_encoding'), current_schema()::text, current_setting('fsync') = 'on'
            """)
        guard server.int32(0, 0) >= PostgresLimits.oldestServerVersion else {
            throw unusable(
                "\(url) is PostgreSQL \(server.text(0, 1)): version "
                    + "\(PostgresLimits.oldestServerVersion / 10_000) or newer is needed")
        }
        guard server.text(0, 2) == "UTF8" else {
            throw unusable(
                "\(url) has encoding \(server.text(0, 2)): create the database with ENCODING 'UTF8' TEMPLATE template0")
        }
        guard !server.isNull(0, 3) else {
            throw unusable("\(url): none of the schemas in search_path exists: create one, or correct search_path")
        }
        if !server.bool(0, 4) {
            log.warning("the server runs with fsync = off: a power cut there can lose committed readings; turn it on")
        }
    }

    private static func migrate(_ link: Link, fresh: FlockID, _ url: PostgresURL) throws(Failure) -> FlockID {
        let isNew = try !hasTable("flock", link)
        if isNew {
            for table in PostgresMigrations.tables where try hasTable(table, link) {
                throw unusable(
                    "\(url) has a table \(table) that is not Starling's: point --store at an empty database")
            }
        }
        var version: Int32 = 0
        if !isNew {
            let row = try link.query("SELECT schema_version FROM flock WHERE id = 1")
            guard row.count == 1 else { throw unusable("\(url) has no flock row: it is damaged, restore a backup") }
            version = row.int32(0, 0)
        }
        let ofView: Int32 = try LatestView.exists(link) ? 1 : 0
        let newest = PostgresMigrations.newest + ofView
        guard (ofView...newest).contains(version) else {
            throw unusable(
                "\(url) has schema \(version), this program knows up to \(newest): "
                    + "start a newer starling, or another store")
        }
        for step in PostgresMigrations.all.dropFirst(Int(version - ofView)) { try link.script(step) }
        for addition in PostgresMigrations.additions where try !hasColumn(addition.column, of: addition.table, link) {
            try link.script(addition.script)
        }
        if isNew {
            try Timescale.shape(link)
            try link.query(
                "INSERT INTO flock (id, uuid, schema_version) VALUES (1, $1, $2)",
                [.uuid(fresh), .int32(PostgresMigrations.newest)])
        } else if version < newest {
            try link.query("UPDATE flock SET schema_version = $1", [.int32(newest)])
        }
        return try identity(link, url)
    }

    /// Whether the table exists in the current schema, ignoring the rest of the search path.
    static func hasTable(_ name: String, _ link: Link) throws(Failure) -> Bool {
        try link.query("SELECT to_regclass(format('%I.%I', current_schema(), $1)) IS NOT NULL", [.text(name)])
            .bool(0, 0)
    }

    private static func hasColumn(_ name: String, of table: String, _ link: Link) throws(Failure) -> Bool {
        let found = try link.query(
            """
            SELECT 1 FROM pg_attribute WHERE attrelid = to_regclass(format('%I.%I', current_schema(), $1))
                AND attname = $2
            """, [.text(table), .text(name)])
        return found.count > 0
    }

    static func identity(_ link: Link, _ url: PostgresURL) throws(Failure) -> FlockID {
        let row = try link.query("SELECT uuid FROM flock WHERE id = 1")
        guard row.count == 1 else { throw unusable("\(url) has no flock row: it is damaged, restore a backup") }
        return row.uuid(0, 0)
    }

    /// Verifies the flock ID, since a reconnect may reach a restored backup or another server under the same name.
    static func check(_ link: Link, belongsTo flock: FlockID, _ url: PostgresURL) throws(Failure) {
        let found = try identity(link, url)
        guard found == flock else {
            throw unusable(
                "\(url) was flock \(flock) and is \(found) now: bring the old database back, or stop this node")
        }
    }

    private static func unusable(_ message: String) -> Failure { .store(StoreError(.unusable, message)) }
}
