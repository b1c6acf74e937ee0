import Ports
import SQL
import Telemetry

extension Link: SQLConnection {
    struct Row: SQLRow {
        let rows: Rows
        let index: Int

        func isNull(_ column: Int32) -> Bool { rows.isNull(index, column) }
        func int64(_ column: Int32) -> Int64 { rows.int64(index, column) }
        func double(_ column: Int32) -> Double { rows.double(index, column) }
        func text(_ column: Int32) -> String { rows.text(index, column) }
        func time(_ column: Int32) -> Instant { rows.time(index, column) }
        func bytes(_ column: Int32) -> [UInt8] { rows.bytes(index, column) }
        func log(_ column: Int32) -> LogID { rows.uuid(index, column) }
    }

    var dialect: SQLDialect { .postgres }

    @discardableResult
    func run(_ sql: String, _ values: [SQLValue]) throws(Failure) -> Int {
        try query(sql, values.map { Parameter($0) }).affected
    }

    func select<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (Row) throws(StoreError) -> T?
    ) throws(Failure) -> [T] {
        try query(sql, values.map { Parameter($0) }).decoded(decode)
    }

    func poll<T>(
        _ sql: String, _ values: [SQLValue], _ decode: (Row) throws(StoreError) -> T?
    ) throws(Failure) -> [T] {
        try polled(sql, values.map { Parameter($0) }).decoded(decode)
    }

    func fault(_ error: StoreError) -> Failure { .store(error) }
}

extension Link.Statement {
    init(shared statement: SQLStatement) {
        self.init(statement.sql, statement.values.map { Parameter($0) })
    }
}

extension Rows {
    subscript(index: Int) -> Link.Row { Link.Row(rows: self, index: index) }

    func decoded<T>(_ decode: (Link.Row) throws(StoreError) -> T?) throws(Failure) -> [T] {
        var all: [T] = []
        all.reserveCapacity(count)
        do throws(StoreError) {
            for index in indices { if let one = try decode(self[index]) { all.append(one) } }
        } catch {
            throw .store(error)
        }
        return all
    }
}
