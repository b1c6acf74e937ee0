import Blocks
import CDatabases
import CWriteAhead
import Ports
import SQL
import Telemetry

/// One connection to the file, closed with this object. It has no mutex: only one thread may use it at a time.
final class SQLiteConnection {
    enum Role {
        /// The store's one writing connection. It creates a missing file and keeps its compiled statements.
        case writer
        case reader
        /// Reads or changes the identity of an existing file.
        case keeper
    }

    let pointer: OpaquePointer
    let codec = BlockCodec()
    private let role: Role
    private let clock: @Sendable () -> Instant
    private var statements: [String: PreparedStatement] = [:]

    init(_ place: DatabaseLocation, as role: Role, clock: @escaping @Sendable () -> Instant) throws(StoreError) {
        let flags =
            switch role {
            case .writer: SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
            case .reader: SQLITE_OPEN_READONLY
            case .keeper: SQLITE_OPEN_READWRITE
            }
        var pointer: OpaquePointer?
        let fileSystem = role == .writer ? starling_gathering_vfs() : nil
        let result = sqlite3_open_v2(place.path, &pointer, flags | SQLITE_OPEN_NOMUTEX, fileSystem)
        guard result == SQLITE_OK, let pointer else {
            defer { sqlite3_close_v2(pointer) }
            throw role == .writer ? StoreError.opening(result, on: pointer) : StoreError.sqlite(result, on: pointer)
        }
        self.pointer = pointer
        self.role = role
        self.clock = clock
        sqlite3_extended_result_codes(pointer, 1)
        sqlite3_busy_timeout(
            pointer, role == .reader ? SQLiteLimits.readerBusyMilliseconds : SQLiteLimits.busyMilliseconds)
    }

    deinit {
        statements = [:]
        sqlite3_close_v2(pointer)
    }

    func prepare(_ sql: String) throws(StoreError) -> PreparedStatement {
        try PreparedStatement(sql, on: pointer, isKept: false)
    }

    /// A compiled statement, kept for the life of the connection. The set of texts is fixed, so it is bounded.
    func statement(_ sql: String) throws(StoreError) -> PreparedStatement {
        if let statement = statements[sql] { return statement }
        let statement = try PreparedStatement(sql, on: pointer, isKept: true)
        statements[sql] = statement
        return statement
    }

    /// Runs one or more statements that have no parameters.
    func execute(_ sql: String) throws(StoreError) {
        let result = sqlite3_exec(pointer, sql, nil, nil, nil)
        guard result == SQLITE_OK else { throw .sqlite(result, on: pointer) }
    }

    var isInTransaction: Bool { sqlite3_get_autocommit(pointer) == 0 }
}

extension SQLiteConnection: SQLConnection {
    var dialect: SQLDialect { .sqlite }

    @discardableResult
    func run(_ sql: String, _ values: [SQLValue]) throws(StoreError) -> Int {
        _ = try select(sql, values) { _ in () }
        return Int(sqlite3_changes(pointer))
    }

    func select<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (PreparedStatement) throws(StoreError) -> T?
    ) throws(StoreError) -> [T] {
        try select(role == .writer ? try statement(sql) : try prepare(sql), values, decode)
    }

    /// A `select` whose statement every connection keeps compiled. `sql` must be one of a fixed set of texts.
    func selectOften<T>(
        _ sql: String, _ values: [SQLValue] = [], _ decode: (PreparedStatement) throws(StoreError) -> T?
    ) throws(StoreError) -> [T] {
        try select(try statement(sql), values, decode)
    }

    private func select<T>(
        _ statement: PreparedStatement, _ values: [SQLValue], _ decode: (PreparedStatement) throws(StoreError) -> T?
    ) throws(StoreError) -> [T] {
        defer { statement.reset() }
        try statement.bind(values, clock: clock)
        var rows: [T] = []
        while try statement.step() { if let row = try decode(statement) { rows.append(row) } }
        return rows
    }

    func fault(_ error: StoreError) -> StoreError { error }
}
