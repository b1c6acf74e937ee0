import CDatabases
import Ports
import SQL
import Telemetry

/// Inserts a transaction's rows into `readings` while the file keeps rows, and tells what became of each.
struct ReadingInserts {
    enum Outcome {
        case stored, duplicate
        /// A constraint or a trigger rejected the row.
        case refused(String)
    }

    private let connection: SQLiteConnection
    private let reasons: [String]
    private let one: PreparedStatement
    /// Nil if the table has triggers, which may skip rows and so hide which ones were stored.
    private let many: PreparedStatement?

    private static let into = "INTO readings (series, time, value, score, result, late, model, reason) VALUES "
    private static let row = "(?, ?, ?, ?, ?, ?, ?, ?)"
    private static let columnsCount: Int32 = 8
    private static let oneSQL = "INSERT \(into)\(row) ON CONFLICT (series, time, value) DO NOTHING"
    /// `OR FAIL` stops at the first row that breaks a constraint, and keeps and counts the rows before it
    /// (https://sqlite.org/lang_conflict.html).
    private static let manySQL =
        "INSERT OR FAIL " + into + Array(repeating: row, count: SQLiteLimits.rowsPerInsert).joined(separator: ", ")

    init(_ connection: SQLiteConnection, reasons: [String]) throws(StoreError) {
        self.connection = connection
        self.reasons = reasons
        one = try connection.statement(Self.oneSQL)
        let hasTriggers =
            try connection.int64("SELECT COUNT(*) FROM sqlite_master WHERE type = 'trigger' AND tbl_name = 'readings'")
            != 0
        many = hasTriggers ? nil : try connection.statement(Self.manySQL)
    }

    /// - Parameter note: Receives the outcome of each row, in their order.
    func insert(_ rows: [SQLiteCommitRow], note: (SQLiteCommitRow, Outcome) -> Void) throws(StoreError) {
        for start in stride(from: 0, to: rows.count, by: SQLiteLimits.rowsPerInsert) {
            let part = rows[start...].prefix(SQLiteLimits.rowsPerInsert)
            let count = try insertTogether(part)
            for row in part.prefix(count) { note(row, .stored) }
            for row in part.dropFirst(count) { note(row, try insert(row)) }
        }
    }

    /// - Returns: How many of the first rows were stored.
    private func insertTogether(_ rows: ArraySlice<SQLiteCommitRow>) throws(StoreError) -> Int {
        guard let many, rows.count == SQLiteLimits.rowsPerInsert else { return 0 }
        for (place, row) in rows.enumerated() { try bind(row, to: many, after: Int32(place) * Self.columnsCount) }
        defer { sqlite3_reset(many.pointer) }
        let result = sqlite3_step(many.pointer)
        guard result == SQLITE_DONE || StoreError.refusesRow(result) else {
            throw .sqlite(result, on: connection.pointer)
        }
        return Int(sqlite3_changes(connection.pointer))
    }

    private func insert(_ row: SQLiteCommitRow) throws(StoreError) -> Outcome {
        try bind(row, to: one, after: 0)
        defer { sqlite3_reset(one.pointer) }
        let result = sqlite3_step(one.pointer)
        if result == SQLITE_DONE { return sqlite3_changes(connection.pointer) > 0 ? .stored : .duplicate }
        guard StoreError.refusesRow(result) else { throw .sqlite(result, on: connection.pointer) }
        return .refused(String(cString: sqlite3_errmsg(connection.pointer)))
    }

    private func bind(_ row: SQLiteCommitRow, to insert: PreparedStatement, after at: Int32) throws(StoreError) {
        let pointer = insert.pointer
        // A failed binding would leave the last row's argument in place.
        let bound =
            sqlite3_bind_int64(pointer, at + 1, row.series) | sqlite3_bind_int64(pointer, at + 2, row.time)
            | sqlite3_bind_double(pointer, at + 3, row.value) | sqlite3_bind_double(pointer, at + 4, row.score)
            | sqlite3_bind_int(pointer, at + 5, Int32(row.result.rawValue))
            | sqlite3_bind_int(pointer, at + 6, row.isLate ? 1 : 0) | sqlite3_bind_int64(pointer, at + 7, row.model)
        guard bound == SQLITE_OK else { throw .sqlite(bound, on: connection.pointer) }
        if row.reason >= 0 {
            try insert.bind(reasons[Int(row.reason)], at + 8)
        } else {
            sqlite3_bind_null(pointer, at + 8)
        }
    }
}
