import CDatabases
import Glibc
import Ports
import SQL
import Telemetry

/// Opens the connections and migrates the schema. The caller must hold the write lock: if two nodes opened a new file
/// at once, one would get "locked" while the other switches it to write-ahead logging.
enum SQLiteOpening {
    private static let newFile = "PRAGMA page_size = \(SQLiteLimits.pageBytes); \(FreeRoom.keepingMap)"

    static func writer(_ place: DatabaseLocation, clock: @escaping @Sendable () -> Instant) throws(StoreError)
        -> SQLiteConnection
    {
        do throws(StoreError) {
            let connection = try SQLiteConnection(place, as: .writer, clock: clock)
            try refuseForeign(connection, place)
            try connection.execute(
                """
                PRAGMA cache_size = -\(SQLiteLimits.writerCacheKibibytes);
                PRAGMA journal_size_limit = \(SQLiteLimits.walBytesKept);
                PRAGMA mmap_size = \(SQLiteLimits.memoryMapBytes)
                """)
            if try connection.int64("PRAGMA page_count") == 0 { try connection.execute(newFile) }
            let pageBytes = max(1, try connection.int64("PRAGMA page_size") ?? 0)
            try connection.execute("PRAGMA wal_autocheckpoint = \(max(1, DiskReserve.walBytes(at: place) / pageBytes))")
            try startWriteAheadLog(connection, place)
            // NORMAL would lose the last transactions in a power cut.
            try connection.execute("PRAGMA synchronous = FULL")
            guard try connection.int64("PRAGMA synchronous") == 2 else {
                throw StoreError(.unusable, "SQLite would not set synchronous=FULL: commits would not be durable")
            }
            return connection
        } catch {
            throw .wrapping(error, doing: "opening \(place.path)")
        }
    }

    static func reader(_ place: DatabaseLocation, clock: @escaping @Sendable () -> Instant) throws(StoreError)
        -> SQLiteConnection
    {
        let connection = try SQLiteConnection(place, as: .reader, clock: clock)
        try connection.execute(
            """
            PRAGMA cache_size = -\(SQLiteLimits.readerCacheKibibytes);
            PRAGMA mmap_size = \(SQLiteLimits.memoryMapBytes)
            """)
        return connection
    }

    private static func startWriteAheadLog(_ connection: SQLiteConnection, _ place: DatabaseLocation) throws(StoreError)
    {
        func write(_ sql: String) throws(StoreError) {
            let result = sqlite3_exec(connection.pointer, sql, nil, nil, nil)
            guard result == SQLITE_OK else { throw .opening(result, on: connection.pointer) }
        }
        try write("PRAGMA journal_mode = WAL")
        guard try connection.select("PRAGMA journal_mode", [], { $0.text(0) }) == ["wal"] else {
            throw StoreError(.unusable, "SQLite would not turn on write-ahead logging: put the store on a local disk")
        }
        var log = stat()
        guard stat(place.path + "-wal", &log) != 0 || log.st_size == 0 else { return }
        // SQLite opens a write-protected file read-only without an error. Rewriting one value unchanged detects that,
        // and creates the log file that read-only connections need.
        let version = try connection.int64("PRAGMA user_version") ?? 0
        try write("PRAGMA user_version = \(version)")
    }

    /// Applies the missing migrations in one transaction and returns the flock ID.
    /// - Parameter fresh: The ID to assign if the file has none yet.
    static func migrate(_ connection: SQLiteConnection, fresh: FlockID, _ place: DatabaseLocation) throws(StoreError)
        -> FlockID
    {
        let isNew = try connection.int64(tablesCount(where: "1")) == 0
        let version = isNew ? 0 : try connection.int64("SELECT schema_version FROM flock WHERE id = 1") ?? -1
        guard version >= 0 else { throw .damaged("\(place.path) has no flock row") }
        guard version <= SQLiteMigrations.withBlocks else {
            throw StoreError(
                .unusable,
                "\(place.path) has schema \(version), this program knows up to \(SQLiteMigrations.withBlocks): "
                    + "start a newer starling, or another store")
        }
        for step in SQLiteMigrations.all.dropFirst(Int(version)) { try connection.execute(step) }
        for addition in SQLiteMigrations.additions {
            let has = "SELECT COUNT(*) FROM pragma_table_info('\(addition.table)') WHERE name = '\(addition.column)'"
            if try connection.int64(has) == 0 { try connection.execute(addition.script) }
        }
        try SQLiteMigrations.fillSlots(connection)
        if isNew {
            let insert = try connection.prepare("INSERT INTO flock (id, uuid, schema_version) VALUES (1, ?, ?)")
            try insert.bind(fresh.description, 1)
            try insert.bind(SQLiteMigrations.newest, 2)
            try insert.run()
        } else if version < SQLiteMigrations.newest {
            try connection.execute("UPDATE flock SET schema_version = \(SQLiteMigrations.newest)")
        }
        return try identity(connection, place)
    }

    static func identity(_ connection: SQLiteConnection, _ place: DatabaseLocation) throws(StoreError) -> FlockID {
        let select = try connection.prepare("SELECT uuid FROM flock WHERE id = 1")
        guard try select.step(), let identity = FlockID(select.text(0)) else {
            throw .damaged("\(place.path) has no readable flock id")
        }
        return identity
    }

    /// Rejects another application's database before anything is written to it.
    static func refuseForeign(_ connection: SQLiteConnection, _ place: DatabaseLocation) throws(StoreError) {
        let all = try connection.int64(tablesCount(where: "1")) ?? 0
        let ours = try connection.int64(tablesCount(where: "name IN ('flock', 'checkpoints')")) ?? 0
        guard all == 0 || ours == 2 else {
            throw StoreError(
                .unusable, "\(place.path) is a database of another program: point --store at another path")
        }
    }

    private static func tablesCount(where condition: String) -> String {
        "SELECT COUNT(*) FROM sqlite_master WHERE type = 'table' AND \(condition)"
    }
}
