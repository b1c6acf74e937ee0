import Ports

/// An error internal to this adapter. Callers of the store see a `StoreError`.
enum Failure: Error {
    /// The server rejected a statement. The connection remains usable.
    case server(SQLState, String)
    /// The connection broke or timed out. The outcome of the work in flight is unknown.
    case lost(String)
    /// The server refused the connection or cannot serve this node.
    case refused(SQLState?, String)
    case store(StoreError)

    func storeError(doing what: String) -> StoreError {
        switch self {
        case .store(let error): error.doing(what)
        case .lost(let message): StoreError(.unavailable, "\(what): \(message)")
        case .server(let state, let message):
            StoreError(state.code, "\(what): \(message) (SQLSTATE \(state)); \(state.advice)", cause: state.cause)
        case .refused(let state?, let message):
            StoreError(state.codeOfServer, "\(what): \(message) (SQLSTATE \(state)); \(state.advice)")
        case .refused(nil, let message):
            StoreError(
                .unavailable, "\(what): \(message); see whether the server runs and can be reached from here")
        }
    }
}

/// A five-character error code (https://www.postgresql.org/docs/current/errcodes-appendix.html).
struct SQLState: Hashable, Sendable, CustomStringConvertible {
    let text: String

    init(_ text: String) {
        self.text = text
    }

    var description: String { text }
    private var group: Substring { text.prefix(2) }

    var isUniqueViolation: Bool { text == "23505" }
    /// Whether the error is a deadlock or serialization failure, after which a retry may succeed.
    var isRetryable: Bool { text == "40P01" || text == "40001" }
    /// Whether the error concerns a single row, which is then quarantined.
    var refusesRow: Bool { (group == "22" || group == "23") && !isUniqueViolation }
    static let readOnly = SQLState("25006")
    /// Whether the whole server is currently read-only.
    var isReadOnly: Bool { self == .readOnly }
    var isLockTimeout: Bool { text == "55P03" }
    /// Whether the statement was cancelled by `statement_timeout` or by an administrator.
    var isTooSlow: Bool { text == "57014" }

    /// `disk_full`, `data_corrupted` and `index_corrupted`.
    var cause: StoreError.Cause? { ["53100": .diskFull, "XX001": .damage, "XX002": .damage][text] }

    var isNotSupported: Bool { group == "0A" }

    /// The error code for a failed statement, whose transaction is rolled back. Most states concern only the given rows
    /// or query; server-wide ones are listed here.
    var code: StoreError.Code {
        switch text {
        // Disk full, too many connections, read-only, or a lock held by another session.
        case "53000", "53100", "53300", "25006", "55006", "55P03", "58P01": codeOfServer
        default:
            switch group {
            // Connection, authentication, transaction conflict, schema, and server shutdown or failure.
            case "08", "25", "28", "3D", "3F", "40", "42", "58", "F0": codeOfServer
            case "57": text == "57014" ? .refused : codeOfServer
            default: .refused
            }
        }
    }

    /// The code for a refused connection or server-wide error: temporarily unavailable, or in need of an operator.
    var codeOfServer: StoreError.Code {
        switch group {
        case "0A", "28", "3D", "3F", "42": .unusable
        case "XX" where text != "XX000": .unusable
        default: text == "58P01" ? .unusable : .unavailable
        }
    }

    /// A suggested remedy for the log message.
    var advice: String {
        switch text {
        case "53100": return "the server's disk is full: free space, readings wait in the ingest log meanwhile"
        case "53200": return "the server has no locks or memory left: raise max_locks_per_transaction there"
        case "53300": return "raise max_connections there, or run fewer nodes on this database"
        case "55P03": return "another session holds a lock: look at pg_stat_activity and pg_locks"
        case "57014": return "the server is slow or a lock is held: look at pg_stat_activity"
        case "25006":
            return "readings wait in the ingest log: make the server writable again, or point --store at a writable one"
        case "42501": return "let the store's user own its schema and tables"
        case "42P01", "42703": return "its tables are gone or changed: restore them, or start with an empty database"
        case "3D000": return "create that database (createdb) or correct --store"
        default: break
        }
        switch group {
        case "28": return "check user, password and the server's pg_hba.conf"
        case "53": return "the server lacks memory or disk: look at its log"
        case "57": return "the server is stopping or starting: no action is needed if it comes back"
        case "58": return "the server's disk failed: look at its log"
        case "XX": return "look at the server's log; if data is damaged restore a backup"
        default: return "see https://www.postgresql.org/docs/current/errcodes-appendix.html"
        }
    }
}
