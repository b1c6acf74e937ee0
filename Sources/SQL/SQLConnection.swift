package import Ports
package import Telemetry

/// An open connection to either database, as the statements in this folder use it. Parameters are written `$1`, `$2`.
package protocol SQLConnection {
    associatedtype Row: SQLRow
    /// The adapter's own error, from which it decides whether to retry or reconnect.
    associatedtype Fault: Error

    var dialect: SQLDialect { get }

    /// - Returns: the number of rows that the statement added, changed or removed.
    @discardableResult
    func run(_ sql: String, _ values: [SQLValue]) throws(Fault) -> Int

    /// - Parameter decode: returns nil to skip a row. The row is valid only during the call.
    func select<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (Row) throws(StoreError) -> T?
    ) throws(Fault) -> [T]

    /// A `select` that every node repeats all day. The server may plan it only once, so neither its arguments nor the
    /// sizes of its tables may matter to its plan.
    func poll<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (Row) throws(StoreError) -> T?
    ) throws(Fault) -> [T]

    func fault(_ error: StoreError) -> Fault
}

extension SQLConnection {
    package func poll<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (Row) throws(StoreError) -> T?
    ) throws(Fault) -> [T] {
        try select(sql, values, decode)
    }

    /// Like `int64`, as a `poll`.
    package func poll(_ sql: String, _ values: [SQLValue] = []) throws(Fault) -> Int64? {
        try poll(sql, values) { $0.isNull(0) ? nil : $0.int64(0) }.first
    }

    /// Polls a table that is usually empty.
    func hasRows(in table: String) throws(Fault) -> Bool {
        try !poll("SELECT 1 FROM \(table) LIMIT 1", []) { _ in true }.isEmpty
    }

    /// The first column of the first row; nil if there is no row or the column is NULL.
    package func int64(_ sql: String, _ values: [SQLValue] = []) throws(Fault) -> Int64? {
        try select(sql, values) { $0.isNull(0) ? nil : $0.int64(0) }.first
    }
}

package typealias SQLStatement = (sql: String, values: [SQLValue])

/// An argument of a statement; nil is NULL. Each adapter encodes times and log ids for its own column types.
package enum SQLValue: Sendable {
    case int64(Int64?)
    case double(Double?)
    case text(String?)
    case time(Instant?)
    case bytes([UInt8])
    case log(LogID)

    /// Stores the bit pattern, so values above `Int64.max` are negative in the table.
    package static func bits(_ value: UInt64?) -> SQLValue { .int64(value.map { Int64(bitPattern: $0) }) }

    /// The argument of `LIMIT`, capped at `SQLLimits.answerRowsMax`.
    package static func limit(_ rows: Int) -> SQLValue { .int64(Int64(min(max(0, rows), SQLLimits.answerRowsMax))) }
}

extension [SQLValue] {
    /// Appends an argument and returns its placeholder.
    package mutating func add(_ value: SQLValue) -> String {
        append(value)
        return "$\(count)"
    }

    /// Appends each text that is not nil and returns `AND column = $n` for it.
    package mutating func add(filters: KeyValuePairs<String, String?>) -> String {
        filters.map { column, text in text == nil ? "" : " AND \(column) = \(add(.text(text)))" }.joined()
    }
}
