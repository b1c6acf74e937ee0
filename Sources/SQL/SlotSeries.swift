package import Ports
import Telemetry

/// The series of slots, whether or not an owner has saved their states.
package enum SlotSeries {
    /// From this many slots on, SQLite reads all series in the order of its file. By the index, each takes three reads of a page.
    private static let scannedMin = Slot.count / 16

    /// - Parameter pending: A join that gives `pending.readings`, the count that `series.readings` still lacks.
    package static func list<Connection: SQLConnection>(
        _ slots: [Slot], pending: String? = nil, _ connection: Connection
    ) throws(Connection.Fault) -> [ListedSeries] {
        let dialect = connection.dialect
        let isRetired = RetiredDevices.isRetired(dialect)
        let (isListed, values) = condition(for: slots, dialect)
        let tables =
            dialect == .sqlite && slots.count >= scannedMin
            ? "series NOT INDEXED CROSS JOIN devices NOT INDEXED"
            : "devices \(dialect.indexed(by: "devices_by_slot")) CROSS JOIN series"
        let sql = """
            SELECT series.id, devices.name, series.metric,
                series.readings \(pending == nil ? "" : "+ coalesce(pending.readings, 0)"),
                devices.first_seen, devices.last_heard, \(isRetired),
                CASE WHEN \(isRetired) THEN (SELECT time FROM \(dialect.savedRows) WHERE latest.series = series.id) END
            FROM \(tables) \(pending ?? "")
            WHERE devices.slot \(isListed) AND series.device = devices.id
            """
        return try connection.select(sql, values) { row in
            var one = ListedSeries(
                id: row.int64(0), row.series(1, 2), readingsCount: row.int64(3), firstSeen: row.time(4),
                lastHeard: row.time(5))
            if row.bool(6) { (one.isRetired, one.retiredWith) = (true, row.timeIfAny(7)) }
            return one
        }
    }

    /// A lone node asks for runs of thousands of slots, which need no list.
    private static func condition(for slots: [Slot], _ dialect: SQLDialect) -> (sql: String, values: [SQLValue]) {
        if let run = Slot.run(of: slots) {
            return ("BETWEEN $1 AND $2", [run.lowerBound, run.upperBound].map { .int64(Int64($0.number)) })
        }
        return (
            dialect == .sqlite
                ? "IN (SELECT value FROM json_each('[' || $1 || ']'))" : "= ANY (string_to_array($1, ',')::integer[])",
            [.text(slots.map { String($0.number) }.joined(separator: ","))]
        )
    }
}
