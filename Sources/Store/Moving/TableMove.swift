import Ports
import SQL
import Telemetry

/// Copies a table from SQLite to PostgreSQL, by the names and the types of the columns there.
enum TableMove {
    private static let rowsPerStatement = 500
    private static let bytesPerStatement = 4 << 20

    private struct Column {
        let name: String
        let type: String
        let isIdentity: Bool
    }

    /// The rows travel as JSON texts, which the server reads as it reads any literal of the column's type.
    static func copy(_ table: String, from file: SQLiteConnection, to link: Link) throws {
        let columns = try link.select(
            """
            SELECT column_name::text, data_type::text, is_identity = 'YES' FROM information_schema.columns
            WHERE table_schema = current_schema() AND table_name = $1 ORDER BY ordinal_position
            """, [.text(table)]
        ) { Column(name: $0.text(0), type: $0.text(1), isIdentity: $0.bool(2)) }
        try link.script("DELETE FROM \(table)")
        let select = try file.prepare("SELECT \(columns.map(\.name).joined(separator: ", ")) FROM \(table)")
        var hasRow = try select.step()
        while hasRow {
            var (json, count) = (JSONWriter(), 0)
            json.beginArray()
            while hasRow, count < rowsPerStatement, json.count < bytesPerStatement {
                json.object { json in
                    for (index, column) in zip(Int32(0)..., columns) {
                        json.key(text: column.name)
                        json.value(select.isNull(index) ? nil : literal(select, index, type: column.type))
                    }
                }
                (hasRow, count) = (try select.step(), count + 1)
            }
            json.endArray()
            try link.run(
                """
                INSERT INTO \(table) OVERRIDING SYSTEM VALUE
                SELECT * FROM json_populate_recordset(NULL::\(table), $1::json)
                """, [.text(String(decoding: json.bytes, as: UTF8.self))])
        }
        for column in columns where column.isIdentity {
            try link.script(
                "SELECT setval(pg_get_serial_sequence('\(table)', '\(column.name)'), max(\(column.name))) FROM \(table)"
            )
        }
    }

    private static func literal(_ row: PreparedStatement, _ index: Int32, type: String) -> String {
        switch type {
        case "double precision": return "\(row.double(index))"
        case "bytea": return "\\x" + HexText.text(of: row.bytes(index))
        case "timestamp with time zone":
            let time = row.time(index)
            return PostgresTime.isExact(time) ? "\(time)" : time < .epoch ? "-infinity" : "infinity"
        default: return row.text(index)
        }
    }
}
