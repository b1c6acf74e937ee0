package import Ports
package import Telemetry

/// Reads the tables `deliveries` and `link_key`.
extension SQLStore {
    package func deliveries(of alerts: [AlertID]) async throws(StoreError) -> [AlertDelivery] {
        guard !alerts.isEmpty else { return [] }
        return try await read("reading what receivers were told", on: .search) { connection in
            try connection.select(
                "SELECT \(DeliveryTable.columns) FROM deliveries WHERE alert IN (\(connection.dialect.rows("$1", 1)))",
                [.rows(alerts.map { [$0.text] })]
            ) { DeliveryTable.row($0, body: []) }
        }
    }

    package func pendingDeliveries(
        to targets: [String], after time: Instant, limit: Int
    ) async throws(StoreError) -> [AlertDelivery] {
        try await read("reading deliveries") { connection in
            guard !targets.isEmpty else { return [] }
            var values: [SQLValue] = [.time(time), .limit(limit)]
            let places = targets.map { values.add(.text($0)) }.joined(separator: ", ")
            let sql = """
                SELECT \(DeliveryTable.columns), body FROM deliveries \(connection.dialect.indexed(by: "deliveries_pending"))
                WHERE state = 0 AND created > $1 AND target IN (\(places)) ORDER BY created, alert, event, target LIMIT $2
                """
            return try connection.select(sql, values) { DeliveryTable.row($0, body: $0.bytes(14)) }
        }
    }

    package func queue(of target: String, after time: Instant) async throws(StoreError) -> ReceiverQueue {
        try await read("reading the queue of a receiver") { connection in
            let pending = """
                FROM deliveries \(connection.dialect.indexed(by: "deliveries_pending"))
                WHERE state = 0 AND created > $2 AND target = $1
                """
            let sql = """
                SELECT (SELECT count(*) \(pending)),
                    (SELECT trouble FROM deliveries WHERE target = $1 AND tried IS NOT NULL ORDER BY tried DESC LIMIT 1),
                    (SELECT trouble \(pending) AND trouble <> '' ORDER BY created DESC LIMIT 1)
                """
            let queues = try connection.select(sql, [.text(target), .time(time)]) { row in
                let troubles = [row.textIfAny(1), row.textIfAny(2)].compactMap(\.self)
                return ReceiverQueue(waiting: Int(clamping: row.int64(0)), trouble: troubles.first { !$0.isEmpty })
            }
            return queues.first ?? ReceiverQueue()
        }
    }

    package func linkKey(proposing key: String) async throws(StoreError) -> String {
        try await write("agreeing on the key for links") { connection in
            try connection.run("INSERT INTO link_key (id, secret) VALUES (1, $1) ON CONFLICT DO NOTHING", [.text(key)])
            return try connection.select("SELECT secret FROM link_key", []) { $0.text(0) }.first ?? key
        }
    }
}

package enum DeliveryTable {
    static let columns =
        "alert, event, target, created, state, attempts, next, priority, value, tried, trouble, of_limit, devices, receipt"

    /// Follows `AlertDelivery.Event.isEnd`.
    static let isEnd = "(event = 4 OR (event <> 3 AND event % 2 = 1))"

    /// Decodes a row that begins with `alert, event, target`.
    package static func key(_ row: some SQLRow) -> AlertDelivery.Key? {
        guard let event = AlertDelivery.Event(stored: row.int64(1)) else { return nil }
        return AlertDelivery.Key(alert: AlertID(row.text(0)), event: event, target: row.text(2))
    }

    static func row(_ row: some SQLRow, body: [UInt8]) -> AlertDelivery? {
        guard let key = key(row), let state: AlertDelivery.State = row.enumeration(4) else { return nil }
        var delivery = AlertDelivery(
            key: key, body: body, created: row.time(3), state: state, attempts: Int(clamping: row.int64(5)),
            next: row.time(6))
        delivery.priority = row.isNull(7) ? nil : row.enumeration(7)
        (delivery.value, delivery.tried, delivery.trouble) = (row.doubleIfAny(8), row.timeIfAny(9), row.text(10))
        delivery.isOfLimit = row.int64(11) != 0
        (delivery.devices, delivery.receipt) = (Int(clamping: row.int64(12)), row.textIfAny(13))
        return delivery
    }
}
