import CDatabases
import Ports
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
            let insert = try connection.statement(SQLiteDeliveries.insert)
            let update = try connection.statement(SQLiteDeliveries.update)
            var fresh: Set<AlertDelivery.Key> = []
            for delivery in change.deliveries {
                if !change.known.contains(delivery.key) {
                    try SQLiteDeliveries.bind(delivery, insert)
                    try insert.run()
                    if sqlite3_changes(connection.pointer) > 0 {
                        fresh.insert(delivery.key)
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
        INSERT OR IGNORE INTO deliveries (alert, event, target, body, created, state, attempts, next)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?)
        """
    static let update = """
        UPDATE deliveries SET state = ?, attempts = ?, next = ?
        WHERE alert = ? AND event = ? AND target = ? AND state = 0 AND attempts <= ?2
        """
    static let forget = """
        DELETE FROM deliveries WHERE (alert, event, target) IN (
            SELECT alert, event, target FROM deliveries INDEXED BY deliveries_by_age
            WHERE created < ?1
                AND NOT EXISTS (SELECT 1 FROM alerts WHERE id = alert AND (ended IS NULL OR ended >= ?1))
            ORDER BY created LIMIT ?2)
        """

    static func bind(_ delivery: AlertDelivery, _ insert: PreparedStatement) throws(StoreError) {
        try insert.bind(delivery.key.alert.text, 1)
        try insert.bind(Int64(delivery.key.event.rawValue), 2)
        try insert.bind(delivery.key.target, 3)
        try insert.bind(delivery.body, 4)
        try insert.bind(delivery.created.microseconds, 5)
        try insert.bind(Int64(delivery.state.rawValue), 6)
        try insert.bind(Int64(delivery.attempts), 7)
        try insert.bind(delivery.next.microseconds, 8)
    }

    static func bindChange(_ delivery: AlertDelivery, _ update: PreparedStatement) throws(StoreError) {
        try update.bind(Int64(delivery.state.rawValue), 1)
        try update.bind(Int64(delivery.attempts), 2)
        try update.bind(delivery.next.microseconds, 3)
        try update.bind(delivery.key.alert.text, 4)
        try update.bind(Int64(delivery.key.event.rawValue), 5)
        try update.bind(delivery.key.target, 6)
    }
}
