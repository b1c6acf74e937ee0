import CDatabases
import Ports
import SQL
import Telemetry

/// The writer's state while the file is open. Only the actor `Writer` accesses it.
final class WriteSession {
    let place: DatabaseLocation
    let readers: SQLiteReaders
    let turn: FairWriteLock
    var series = SeriesCache()
    var models = ModelIDCache()
    var newest = NewestTimes()
    /// Nil after `close`.
    private var connection: SQLiteConnection?
    private var reserve: DiskReserve
    /// Whether room was given back since the file was last cut.
    private var isUncut = false
    /// A rewrite that failed is tried again only after a restart.
    private var mayRewrite = true

    enum Purpose {
        /// Readings and what derives from them. They wait while the disk is full.
        case bulk
        /// Any other change. It may use the reserve.
        case upkeep
        /// Always rolled back.
        case trial
    }

    /// Opens the file. The caller has taken `turn`.
    init(
        place: DatabaseLocation, turn: FairWriteLock, reserveBytes: Int64, clock: @escaping @Sendable () -> Instant
    ) throws(StoreError) {
        var reserve = DiskReserve(place, bytesMax: reserveBytes)
        func open() -> Result<SQLiteConnection, StoreError> {
            Result { () throws(StoreError) in try SQLiteOpening.writer(place, clock: clock) }
        }
        var opened = open()
        if case .failure(let error) = opened, error.cause == .diskFull { opened = reserve.lend(open) }
        connection = try opened.get()
        readers = SQLiteReaders(place, clock: clock)
        self.place = place
        self.turn = turn
        self.reserve = reserve
    }

    /// Runs `body` in one durable transaction under the write lock. If it throws or the commit fails, the transaction
    /// is rolled back and the ID caches are cleared. On a full disk, `body` may run again.
    func transaction<T>(
        _ doing: String, for purpose: Purpose = .upkeep, _ body: (WriteSession, SQLiteConnection) throws -> T
    ) throws(StoreError) -> T {
        do {
            try turn.take()
            defer { turn.release() }
            guard let connection else { throw StoreError.closed }
            try checkFileIsThere(connection)
            do {
                let result = try attempt(connection, isKept: purpose != .trial, body)
                reserve.keep()
                return result
            } catch let error as StoreError where error.cause == .diskFull {
                guard purpose == .upkeep else { throw error }
                return try reserve.lend {
                    defer { FreeRoom.cutIfItFits(connection, at: place) }
                    // A first failure checkpoints with the reserve's room.
                    do { return try attempt(connection, isKept: true, body) } catch {
                        return try attempt(connection, isKept: true, body)
                    }
                }
            }
        } catch {
            throw StoreError.wrapping(error, doing: doing)
        }
    }

    private func attempt<T>(
        _ connection: SQLiteConnection, isKept: Bool, _ body: (WriteSession, SQLiteConnection) throws -> T
    ) throws -> T {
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
            // After a checkpoint, the next transaction reuses the room of the write-ahead log.
            if (error as? StoreError)?.cause == .diskFull { try? connection.execute("PRAGMA wal_checkpoint(PASSIVE)") }
            throw error
        }
    }

    /// Gives a part of the file's free room back to the disk.
    /// - Returns: true if there may be more.
    func giveRoomBack() throws(StoreError) -> Bool {
        guard let connection else { throw StoreError.closed }
        let room = try FreeRoom(connection)
        if room.canGiveBack, try transaction("giving free room back", { try FreeRoom($1).giveBack($1) }) {
            isUncut = true
            return true
        }
        let rewrites = mayRewrite && room.needsRewrite
        guard isUncut || rewrites else { return false }
        try turn.take()
        defer { turn.release() }
        if rewrites {
            mayRewrite = false
            try FreeRoom.rewrite(connection)
        }
        FreeRoom.cut(connection)
        isUncut = false
        return false
    }

    /// Clears the caches, which a rollback or another process's deletion may have invalidated.
    func forget() {
        series.removeAll()
        models.removeAll()
        newest = NewestTimes()
    }

    /// Waits for readers, then closes all connections. It takes the write lock because closing checkpoints the
    /// write-ahead log, and a node opening the file at that moment would find it locked.
    func close() {
        let hasTurn = (try? turn.take()) != nil
        defer { if hasTurn { turn.release() } }
        // SQLite removes the files -wal and -shm only if the last connection to close may write.
        readers.close()
        // Do not wait for other processes, which checkpoint on their own.
        if let connection { FreeRoom.cut(connection) }
        connection = nil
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
