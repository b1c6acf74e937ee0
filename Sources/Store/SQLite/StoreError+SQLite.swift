import CDatabases
import Ports
import SQL

extension StoreError {
    /// Maps a SQLite result code (https://www.sqlite.org/rescode.html); the transaction has been rolled back. MISUSE
    /// comes from a closed connection, so it is `.unavailable`. `.refused` means that other rows may succeed: these hit
    /// a constraint, a trigger or a limit, or needed too much memory.
    static func code(of result: Int32) -> Code {
        switch result & 0xFF {
        case SQLITE_CORRUPT, SQLITE_NOTADB, SQLITE_FORMAT, SQLITE_ERROR, SQLITE_RANGE, SQLITE_AUTH:
            .unusable
        case SQLITE_CONSTRAINT, SQLITE_TOOBIG, SQLITE_MISMATCH, SQLITE_NOMEM, SQLITE_ABORT, SQLITE_INTERRUPT: .refused
        default: .unavailable
        }
    }

    static let remedy = "stop the nodes, then restore a backup, or save what is readable with 'starling salvage'"

    /// - Parameter what: what shows the damage.
    static func damaged(_ what: String) -> StoreError {
        StoreError(.unusable, "\(what): the file is damaged; \(remedy)", cause: .damage)
    }

    /// The extended code of a shared-memory file that cannot grow. Swift cannot import its macro.
    private static let sharedMemorySize = SQLITE_IOERR | 19 << 8

    private static func cause(of result: Int32) -> Cause? {
        if result & 0xFF == SQLITE_FULL || result == sharedMemorySize { return .diskFull }
        return [SQLITE_CORRUPT, SQLITE_NOTADB].contains(result & 0xFF) ? .damage : nil
    }

    /// A suggested remedy for the log message.
    static func advice(on result: Int32) -> String {
        switch cause(of: result) == .diskFull ? SQLITE_FULL : result & 0xFF {
        case SQLITE_FULL: "the disk is full: free space, readings wait in the ingest log meanwhile"
        case SQLITE_IOERR: "the disk failed: look at the kernel's log (dmesg) and at the disk"
        case SQLITE_BUSY, SQLITE_LOCKED: "another program holds the database's lock: close it"
        case SQLITE_READONLY, SQLITE_CANTOPEN, SQLITE_PERM, SQLITE_AUTH:
            "make the file, its -wal and -shm neighbours and their folder writable for this user; "
                + "if the file is gone, restore a backup"
        case SQLITE_CORRUPT: "the file is damaged: " + remedy
        case SQLITE_NOTADB:
            "it is not a SQLite database, or its start is destroyed: check --store, or restore a backup with "
                + "'starling restore --replace'"
        case SQLITE_NOMEM: "memory ran out: give the process more"
        default: "see https://www.sqlite.org/rescode.html"
        }
    }

    /// - Parameter result: an extended result code that indicates a failure.
    static func sqlite(_ result: Int32, on connection: OpaquePointer?) -> StoreError {
        let text = connection.flatMap { sqlite3_errmsg($0) } ?? sqlite3_errstr(result)
        let message = text.map { String(cString: $0) } ?? "no text"
        return StoreError(
            code(of: result), "\(message) (SQLite \(result)); \(advice(on: result))", cause: cause(of: result))
    }

    /// Permission and path errors need an operator. Busy, disk-full and I/O errors can be retried.
    static func opening(_ result: Int32, on connection: OpaquePointer?) -> StoreError {
        let error = sqlite(result, on: connection)
        let isDenied = [SQLITE_READONLY, SQLITE_CANTOPEN, SQLITE_PERM].contains(result & 0xFF)
        return isDenied ? StoreError(.unusable, error.message) : error
    }

    /// Prefixes the error's message with the operation that failed.
    static func wrapping(_ error: any Error, doing what: String) -> StoreError {
        StoreError(from: error).doing(what)
    }

    /// Whether the error concerns a single row, which is then quarantined.
    static func refusesRow(_ result: Int32) -> Bool {
        switch result & 0xFF {
        case SQLITE_CONSTRAINT, SQLITE_TOOBIG, SQLITE_MISMATCH: true
        default: false
        }
    }
}
