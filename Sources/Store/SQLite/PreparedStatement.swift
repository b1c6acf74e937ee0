import CDatabases
import Glibc
import Ports
import SQL
import Telemetry

/// One compiled statement of one connection, freed with this object. Positions count from 1 in parameters and from 0
/// in columns, as SQLite counts them.
final class PreparedStatement: SQLRow {
    let pointer: OpaquePointer
    private let connection: OpaquePointer

    init(_ sql: String, on connection: OpaquePointer, isKept: Bool) throws(StoreError) {
        var pointer: OpaquePointer?
        let flags = isKept ? UInt32(SQLITE_PREPARE_PERSISTENT) : 0
        let result = sqlite3_prepare_v3(connection, sql, -1, flags, &pointer, nil)
        guard result == SQLITE_OK, let pointer else { throw .sqlite(result, on: connection) }
        self.pointer = pointer
        self.connection = connection
    }

    deinit {
        sqlite3_finalize(pointer)
    }

    // MARK: Parameters

    func bind(_ value: Int64, _ index: Int32) throws(StoreError) {
        try check(sqlite3_bind_int64(pointer, index, value))
    }

    func bind(_ value: Double, _ index: Int32) throws(StoreError) {
        try check(sqlite3_bind_double(pointer, index, value))
    }

    func bind(_ text: String, _ index: Int32) throws(StoreError) {
        var text = text
        let result = text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) {
                // An empty string has a nil base address, which SQLite would bind as NULL.
                $0.isEmpty
                    ? sqlite3_bind_text(pointer, index, "", 0, Self.copied)
                    : sqlite3_bind_text(pointer, index, $0.baseAddress, Int32(clamping: $0.count), Self.copied)
            }
        }
        try check(result)
    }

    func bind(orNull value: Int64?, _ index: Int32) throws(StoreError) {
        if let value { try bind(value, index) } else { try check(sqlite3_bind_null(pointer, index)) }
    }

    func bind(orNull value: Double?, _ index: Int32) throws(StoreError) {
        if let value { try bind(value, index) } else { try check(sqlite3_bind_null(pointer, index)) }
    }

    func bind(orNull text: String?, _ index: Int32) throws(StoreError) {
        if let text { try bind(text, index) } else { try check(sqlite3_bind_null(pointer, index)) }
    }

    func bind(_ bytes: [UInt8], _ index: Int32) throws(StoreError) {
        let result = bytes.withUnsafeBytes {
            $0.isEmpty
                ? sqlite3_bind_zeroblob(pointer, index, 0)
                : sqlite3_bind_blob(pointer, index, $0.baseAddress, Int32(clamping: $0.count), Self.copied)
        }
        try check(result)
    }

    /// Binds `$n` to the n-th value and `:now` to the clock. SQLite treats both as names, and numbers names in the order
    /// of their first appearance.
    func bind(_ values: [SQLValue], clock: () -> Instant) throws(StoreError) {
        for index in stride(from: 1, through: sqlite3_bind_parameter_count(pointer), by: 1) {
            guard let name = sqlite3_bind_parameter_name(pointer, index) else { throw .sqlite(SQLITE_RANGE, on: nil) }
            if strcmp(name, SQLDialect.sqlite.now) == 0 {
                try bind(clock().microseconds, index)
                continue
            }
            let place = Int(atoi(name + 1)) - 1
            guard values.indices.contains(place) else { throw .sqlite(SQLITE_RANGE, on: nil) }
            switch values[place] {
            case .int64(let value): try bind(orNull: value, index)
            case .double(let value): try bind(orNull: value, index)
            case .text(let value): try bind(orNull: value, index)
            case .time(let value): try bind(orNull: value?.microseconds, index)
            case .bytes(let value): try bind(value, index)
            case .log(let value): try bind(value.description, index)
            }
        }
    }

    // MARK: Steps

    /// - Returns: true if there is a row to read.
    func step() throws(StoreError) -> Bool {
        let result = sqlite3_step(pointer)
        switch result {
        case SQLITE_ROW: return true
        case SQLITE_DONE: return false
        default:
            let error = StoreError.sqlite(result, on: connection)
            sqlite3_reset(pointer)
            throw error
        }
    }

    /// Executes a statement that returns no rows, and resets it for reuse.
    func run() throws(StoreError) {
        _ = try step()
        sqlite3_reset(pointer)
    }

    /// Ends the iteration. An unfinished statement would keep its read snapshot open.
    func reset() {
        sqlite3_reset(pointer)
    }

    // MARK: Columns

    func int64(_ column: Int32) -> Int64 { sqlite3_column_int64(pointer, column) }
    func double(_ column: Int32) -> Double { sqlite3_column_double(pointer, column) }
    func isNull(_ column: Int32) -> Bool { sqlite3_column_type(pointer, column) == SQLITE_NULL }
    func time(_ column: Int32) -> Instant { Instant(microseconds: int64(column)) }

    func log(_ column: Int32) throws(StoreError) -> LogID {
        guard let log = LogID(text(column)) else {
            throw .damaged("\"\(text(column))\" in checkpoints is not a log id")
        }
        return log
    }

    func text(_ column: Int32) -> String {
        guard let start = sqlite3_column_text(pointer, column) else { return "" }
        let count = Int(sqlite3_column_bytes(pointer, column))
        return String(decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self)
    }

    func bytes(_ column: Int32) -> [UInt8] { [UInt8](blob(column)) }

    /// The bytes in place. They are valid until the next step or reset.
    func blob(_ column: Int32) -> UnsafeRawBufferPointer {
        let start = sqlite3_column_blob(pointer, column)
        return UnsafeRawBufferPointer(
            start: start, count: start == nil ? 0 : Int(sqlite3_column_bytes(pointer, column)))
    }

    private func check(_ result: Int32) throws(StoreError) {
        guard result == SQLITE_OK else { throw .sqlite(result, on: connection) }
    }

    /// SQLITE_TRANSIENT, a cast that Swift cannot import: SQLite copies what it is given.
    private static let copied = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
}
