import CDatabases
import Ports
import SQL
import Telemetry

extension Writer {
    func record(_ change: AlertChange) throws(StoreError) -> Set<AlertDelivery.Key> {
        let now = clock()
        return try transaction("writing alerts") { _, connection in
            let upsert = try connection.statement(SQLiteAlerts.upsert)
            for alert in change.alerts {
                try SQLiteAlerts.bind(alert, upsert)
                try upsert.run()
            }
            for (sql, values) in AlertTable.removals(of: change.alerts) { try connection.run(sql, values) }
            for (sql, values) in MemberTable.upserts(of: change.alerts, .sqlite) { try connection.run(sql, values) }
            let insert = try connection.statement(SQLiteDeliveries.insert)
            let update = try connection.statement(SQLiteDeliveries.update)
            var fresh: Set<AlertDelivery.Key> = []
            for delivery in change.deliveries {
                if !change.known.contains(delivery.key) {
                    try SQLiteDeliveries.bind(delivery, insert)
                    try insert.run()
                    if sqlite3_changes(connection.pointer) > 0 {
                        fresh.insert(delivery.key)
                        try SQLiteDeliveries.forgetSuperseded(by: delivery, connection)
                        continue
                    }
                }
                try SQLiteDeliveries.bindChange(delivery, update)
                try update.run()
            }
            try Self.forgetAlerts(before: now, connection)
            return fresh
        }
    }

    private static func forgetAlerts(
        before now: Instant, _ connection: SQLiteConnection
    ) throws(StoreError) {
        for (sql, kept) in [
            (SQLiteAlerts.forget, AlertRetention.alertsKept), (SQLiteDeliveries.forget, AlertRetention.deliveriesKept),
            (SQLiteAlerts.forgetMembers, AlertRetention.alertsKept),
        ] {
            let delete = try connection.statement(sql)
            try delete.bind(now.advanced(byMicroseconds: -kept).microseconds, 1)
            try delete.bind(Int64(AlertRetention.forgottenMax), 2)
            try delete.run()
        }
    }
}

/// The table `deliveries`.
enum SQLiteDeliveries {
    static let insert = """
        INSERT OR IGNORE INTO deliveries (state, attempts, next, alert, event, target, tried, trouble, body, created,
            priority, value, of_limit, devices, receipt)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, ''))
        """
    static let update = """
        UPDATE deliveries SET state = ?1, attempts = ?2, next = ?3, tried = ?7, trouble = ?8, receipt = nullif(?15, '')
        WHERE alert = ?4 AND event = ?5 AND target = ?6 AND state = 0 AND (attempts <= ?2 OR ?1 = 1)
        """
    static let forget = """
        DELETE FROM deliveries WHERE (alert, event, target) IN (
            SELECT alert, event, target FROM deliveries INDEXED BY deliveries_by_age
            WHERE created < ?1
                AND NOT EXISTS (SELECT 1 FROM alerts WHERE id = alert AND (ended IS NULL OR ended >= ?1))
            ORDER BY created LIMIT ?2)
        """

    static func forgetSuperseded(by delivery: AlertDelivery, _ connection: SQLiteConnection) throws(StoreError) {
        guard delivery.key.event.number != nil else { return }
        let delete = try connection.statement(
            """
            DELETE FROM deliveries WHERE alert = ? AND target = ? AND +created < ? AND state <> 0
                AND event >= \(AlertDelivery.Event.firstNumbered.rawValue)
            """)
        try delete.bind(delivery.key.alert.text, 1)
        try delete.bind(delivery.key.target, 2)
        try delete.bind(delivery.created.advanced(byMicroseconds: -AlertRetention.supersededKept).microseconds, 3)
        try delete.run()
    }

    static func bind(_ delivery: AlertDelivery, _ insert: PreparedStatement) throws(StoreError) {
        try bindChange(delivery, insert)
        try insert.bind(delivery.body, 9)
        try insert.bind(delivery.created.microseconds, 10)
        try insert.bind(orNull: delivery.priority.map { Int64($0.rawValue) }, 11)
        try insert.bind(Int64(delivery.isOfLimit ? 1 : 0), 13)
        try insert.bind(Int64(delivery.devices), 14)
        if let value = delivery.value { try insert.bind(value, 12) } else { try insert.bind(orNull: Int64?.none, 12) }
    }

    static func bindChange(_ delivery: AlertDelivery, _ update: PreparedStatement) throws(StoreError) {
        try update.bind(Int64(delivery.state.rawValue), 1)
        try update.bind(Int64(delivery.attempts), 2)
        try update.bind(delivery.next.microseconds, 3)
        try update.bind(delivery.key.alert.text, 4)
        try update.bind(Int64(delivery.key.event.rawValue), 5)
        try update.bind(delivery.key.target, 6)
        try update.bind(orNull: delivery.tried?.microseconds, 7)
        try update.bind(delivery.trouble, 8)
        try update.bind(delivery.receipt ?? "", 15)
    }
}
