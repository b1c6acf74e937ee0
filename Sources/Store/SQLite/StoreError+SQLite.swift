import CDatabases
import Ports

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

    /// A suggested remedy for the log message.
    static func advice(on result: Int32) -> String {
        switch result & 0xFF {
        case SQLITE_FULL: "the disk is full: free space, readings wait in the ingest log meanwhile"
        case SQLITE_IOERR: "the disk failed: look at the kernel's log (dmesg) and at the disk"
        case SQLITE_BUSY, SQLITE_LOCKED: "another program holds the database's lock: close it"
        case SQLITE_READONLY, SQLITE_CANTOPEN, SQLITE_PERM, SQLITE_AUTH:
            "make the file, its -wal and -shm neighbours and their folder writable for this user"
        case SQLITE_CORRUPT: "the file is damaged: stop the nodes, put it aside and restore a backup"
        case SQLITE_NOTADB: "it is not a SQLite database: point --store at another path, or move the file away"
        case SQLITE_NOMEM: "memory ran out: give the process more"
        default: "see https://www.sqlite.org/rescode.html"
        }
    }

    /// - Parameter result: an extended result code that indicates a failure.
    static func sqlite(_ result: Int32, on connection: OpaquePointer?) -> StoreError {
        let text = connection.flatMap { sqlite3_errmsg($0) } ?? sqlite3_errstr(result)
        let message = text.map { String(cString: $0) } ?? "no text"
        return StoreError(code(of: result), "\(message) (SQLite \(result)); \(advice(on: result))")
    }

    /// Permission and path errors need an operator. Busy, disk-full and I/O errors can be retried.
    static func opening(_ result: Int32, on connection: OpaquePointer?) -> StoreError {
        let error = sqlite(result, on: connection)
        let isDenied = [SQLITE_READONLY, SQLITE_CANTOPEN, SQLITE_PERM].contains(result & 0xFF)
        return isDenied ? StoreError(.unusable, error.message) : error
    }

    /// Prefixes the error's message with the operation that failed.
    static func wrapping(_ error: any Error, doing what: String) -> StoreError {
        let error = StoreError(from: error)
        return StoreError(error.code, "\(what): \(error.message)")
    }

    /// Whether the error concerns a single row, which is then quarantined.
    static func refusesRow(_ result: Int32) -> Bool {
        switch result & 0xFF {
        case SQLITE_CONSTRAINT, SQLITE_TOOBIG, SQLITE_MISMATCH: true
        default: false
        }
    }
}
