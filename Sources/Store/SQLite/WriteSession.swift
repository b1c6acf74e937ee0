import CDatabases
import Ports
import Telemetry

/// The writer's state while the file is open. Only the actor `Writer` accesses it.
final class WriteSession {
    let place: DatabaseLocation
    let readers: SQLiteReaders
    let turn: FairWriteLock
    var series = SeriesCache()
    var models = ModelIDCache()
    var outliner = SQLiteOutliner()
    /// Nil after `close`.
    private var connection: SQLiteConnection?

    /// Opens the file. The caller has taken `turn`.
    init(place: DatabaseLocation, turn: FairWriteLock, clock: @escaping @Sendable () -> Instant) throws(StoreError) {
        connection = try SQLiteOpening.writer(place, clock: clock)
        readers = SQLiteReaders(place, clock: clock)
        self.place = place
        self.turn = turn
    }

    /// Runs `body` in one durable transaction under the write lock. If it throws or the commit fails, the transaction
    /// is rolled back and the ID caches are cleared.
    /// - Parameter isKept: False always rolls back.
    func transaction<T>(
        _ doing: String, isKept: Bool = true, _ body: (WriteSession, SQLiteConnection) throws -> T
    ) throws(StoreError) -> T {
        do {
            try turn.take()
            defer { turn.release() }
            guard let connection else { throw StoreError.closed }
            try checkFileIsThere(connection)
            do {
                try connection.statement("BEGIN IMMEDIATE").run()
                let result = try body(self, connection)
                try connection.statement(isKept ? "COMMIT" : "ROLLBACK").run()
                if !isKept { forget() }
                return result
            } catch {
                // Some failures have already rolled back, so errors here are ignored.
                if connection.isInTransaction { try? connection.execute("ROLLBACK") }
                forget()
                throw error
            }
        } catch {
            throw StoreError.wrapping(error, doing: doing)
        }
    }

    /// Clears the ID caches, which a rollback or another process's deletion may have invalidated.
    func forget() {
        series.removeAll()
        models.removeAll()
    }

    /// Waits for readers, then closes all connections. It takes the write lock because closing checkpoints the
    /// write-ahead log, and a node opening the file at that moment would find it locked.
    func close() {
        let hasTurn = (try? turn.take()) != nil
        defer { if hasTurn { turn.release() } }
        // SQLite checkpoints when the last connection closes, but that one is read-only. Do not wait for other
        // processes, which checkpoint on their own.
        try? connection?.execute("PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE)")
        connection = nil
        readers.close()
    }

    /// Transactions written to a removed or replaced file would be silently lost.
    private func checkFileIsThere(_ connection: SQLiteConnection) throws(StoreError) {
        var hasMoved: Int32 = 0
        sqlite3_file_control(connection.pointer, "main", SQLITE_FCNTL_HAS_MOVED, &hasMoved)
        guard hasMoved == 0 else {
            throw StoreError(
                .unusable,
                "\(place.path) was removed or replaced while it was open: put it back, or stop the nodes of this machine"
            )
        }
    }
}
