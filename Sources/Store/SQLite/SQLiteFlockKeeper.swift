import CDatabases
import Glibc
import Platform
package import Ports
import SQL
package import Telemetry

/// Reads and changes the flock ID of a SQLite file.
package actor SQLiteFlockKeeper: FlockKeeper {
    private nonisolated let executor = SerialQueue("starling.sqlite.flock")
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let path: String
    private let clock: @Sendable () -> Instant

    package init(path: String, clock: @escaping @Sendable () -> Instant = { SystemClock().instant }) {
        self.path = path
        self.clock = clock
    }

    package func record() throws(StoreError) -> FlockRecord {
        let place = try existingPlace()
        let isAlone = try SQLiteConnection(place, as: .keeper, clock: clock).isAlone()
        // The probing connection is closed by now. Left open, it would lock out other connections.
        let connection = try SQLiteConnection(place, as: .keeper, clock: clock)
        return FlockRecord(
            flock: try Self.identity(connection, place), isOpenElsewhere: !isAlone,
            lastSign: try Self.lastSign(connection), askedAt: clock())
    }

    package func rename(_ old: FlockID, to new: FlockID) throws(StoreError) {
        let place = try existingPlace()
        let turn = try FairWriteLock(place)
        try turn.take()
        defer { turn.release() }
        let connection = try SQLiteConnection(place, as: .keeper, clock: clock)
        try connection.execute("PRAGMA synchronous = FULL; BEGIN IMMEDIATE")
        // An error below closes the connection, which rolls the transaction back.
        let found = try Self.identity(connection, place)
        guard found == old else {
            throw StoreError(
                .unusable, "\(place.path) is now flock \(found), not \(old): check it with 'starling flock show'")
        }
        let update = try connection.prepare("UPDATE flock SET uuid = ? WHERE id = 1")
        try update.bind(new.description, 1)
        try update.run()
        try connection.execute("COMMIT")
    }

    private func existingPlace() throws(StoreError) -> DatabaseLocation {
        guard access(path, F_OK) == 0 else {
            throw StoreError(.unusable, "there is no \(path): name the file of a store")
        }
        return try DatabaseLocation(preparing: path)
    }

    private static func identity(_ connection: SQLiteConnection, _ place: DatabaseLocation) throws(StoreError)
        -> FlockID
    {
        try SQLiteOpening.refuseForeign(connection, place)
        guard try has("flock", connection) else {
            throw StoreError(.unusable, "\(place.path) is empty: it gets a flock with its first node")
        }
        return try SQLiteOpening.identity(connection, place)
    }

    private static func lastSign(_ connection: SQLiteConnection) throws(StoreError) -> Instant? {
        // A file with an early schema may lack `jobs` and `ticks`.
        let pruner =
            try has("jobs", connection)
            ? "UNION ALL SELECT MAX(last_run) FROM jobs UNION ALL SELECT MAX(through) FROM ticks" : ""
        let select = try connection.prepare(
            "SELECT MAX(sign) FROM (SELECT MAX(last_heard) AS sign FROM devices \(pruner))")
        return try select.step() && !select.isNull(0) ? select.time(0) : nil
    }

    private static func has(_ table: String, _ connection: SQLiteConnection) throws(StoreError) -> Bool {
        try connection.int64("SELECT COUNT(*) FROM sqlite_master WHERE type = 'table' AND name = '\(table)'") == 1
    }
}

extension SQLiteConnection {
    /// Whether no other connection has the file open. In WAL mode even idle ones hold a lock that prevents exclusive
    /// access. Close this connection afterwards, because it may now hold the exclusive lock.
    fileprivate func isAlone() throws(StoreError) -> Bool {
        sqlite3_busy_timeout(pointer, 0)
        let sql = "PRAGMA locking_mode = EXCLUSIVE; SELECT COUNT(*) FROM sqlite_master"
        let result = sqlite3_exec(pointer, sql, nil, nil, nil)
        if result & 0xFF == SQLITE_BUSY { return false }
        guard result == SQLITE_OK else { throw .sqlite(result, on: pointer) }
        return true
    }
}
