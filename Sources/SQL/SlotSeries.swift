package import Ports
import Telemetry

/// The series of slots, whether or not an owner has saved their states.
extension SQLStore {
    package func seriesCounts(in slots: [Slot]) async throws(StoreError) -> [Slot: Int] {
        try await read("counting series") { connection in
            let sql = "SELECT devices.slot, count(*) \(connection.dialect.seriesOfSlots) GROUP BY devices.slot"
            let rows = try connection.select(sql, [.list(slots)]) { ($0.int64(0), Int(clamping: $0.int64(1))) }
            let counts = Dictionary(rows, uniquingKeysWith: max)
            return slots.reduce(into: [:]) { $0[$1] = counts[Int64($1.number)] }
        }
    }

    package func series(in slots: [Slot]) async throws(StoreError) -> [ListedSeries] {
        try await read("listing series") { connection in
            let columns = "devices.name, series.metric, devices.first_seen, devices.last_heard"
            return try connection.select("SELECT \(columns) \(connection.dialect.seriesOfSlots)", [.list(slots)]) {
                ListedSeries($0.series(0, 1), firstSeen: $0.time(2), lastHeard: $0.time(3))
            }
        }
    }
}

extension SQLValue {
    fileprivate static func list(_ slots: [Slot]) -> SQLValue {
        .text(slots.map { String($0.number) }.joined(separator: ","))
    }
}

extension SQLDialect {
    /// The slots are $1.
    fileprivate var seriesOfSlots: String {
        let isListed =
            self == .sqlite
            ? "IN (SELECT value FROM json_each('[' || $1 || ']'))" : "= ANY (string_to_array($1, ',')::integer[])"
        return """
            FROM devices \(indexed(by: "devices_by_slot")) CROSS JOIN series
            WHERE devices.slot \(isListed) AND series.device = devices.id AND NOT \(RetiredDevices.isRetired(self))
            """
    }
}
