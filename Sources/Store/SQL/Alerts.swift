import Ports
import Telemetry

/// Reads alerts and deliveries. Each adapter writes them itself: SQLite row by row, PostgreSQL as arrays.
extension SQLStore {
    package func alerts(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alert] {
        try await read("reading alerts", on: .search) { connection in
            let recent = connection.dialect.any(
                of: [("alerts_open", "ended IS NULL"), ("alerts_by_end", "ended >= $1")], in: "alerts")
            return try connection.select(
                "SELECT \(AlertTable.columns) FROM alerts WHERE \(recent) ORDER BY start DESC, id LIMIT $2",
                [.time(time), .limit(limit)], AlertTable.row)
        }
    }

    package func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert] {
        try await read("reading fleet incidents", on: .search) { connection in
            guard query.from < query.to else { return [] }
            var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit)]
            let conditions = values.add(filters: ["device": query.device?.text, "metric": query.metric?.text])
            return try connection.select(
                """
                SELECT \(AlertTable.columns) FROM alerts \(connection.dialect.indexed(by: "incidents_by_start"))
                WHERE kind = 'fleet' AND start < $2 AND (ended IS NULL OR ended >= $1)\(conditions)
                ORDER BY start DESC, id LIMIT $3
                """, values, AlertTable.row)
        }
    }

    package func audience(
        among targets: [String], endedSince time: Instant, limit: Int
    ) async throws(StoreError) -> [AlertID: Set<String>] {
        try await read("reading the receivers of alerts", on: .search) { connection in
            guard !targets.isEmpty else { return [:] }
            var values: [SQLValue] = [.time(time), .limit(limit)]
            let places = targets.map { values.add(.text($0)) }.joined(separator: ", ")
            let recent = connection.dialect.any(
                of: [("alerts_open", "ended IS NULL"), ("alerts_by_end", "ended >= $1")], in: "alerts")
            let rows = try connection.select(
                """
                SELECT alert, target FROM deliveries WHERE target IN (\(places))
                    AND alert IN (SELECT id FROM alerts WHERE \(recent) ORDER BY start DESC, id LIMIT $2)
                """, values
            ) { (AlertID($0.text(0)), Set([$0.text(1)])) }
            return Dictionary(rows) { $0.union($1) }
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
                SELECT alert, event, target, body, created, attempts, next
                FROM deliveries \(connection.dialect.indexed(by: "deliveries_pending"))
                WHERE state = 0 AND created > $1 AND target IN (\(places)) ORDER BY created, alert, event, target LIMIT $2
                """
            return try connection.select(sql, values) { row in
                guard let key = AlertTable.deliveryKey(row) else { return nil }
                return AlertDelivery(
                    key: key, body: row.bytes(3), created: row.time(4), attempts: Int(clamping: row.int64(5)),
                    next: row.time(6))
            }
        }
    }
}

/// The table `alerts`.
enum AlertTable {
    static let columns = """
        id, kind, cause, device, metric, start, through, peak, ended, score, value, reason, model, model_version, devices,
        fate, times, priority
        """

    /// Keeps the more severe peak when two versions of an alert are merged (`Alert.joined`).
    static let peak = ["peak", "score", "value", "reason", "model", "model_version"].map { column in
        """
        \(column) = CASE WHEN (excluded.score, excluded.devices, excluded.through)
            >= (alerts.score, alerts.devices, alerts.through) THEN excluded.\(column) ELSE alerts.\(column) END
        """
    }.joined(separator: ", ")

    /// - Returns: nil if the row has unknown values, written by a newer version.
    static func row(_ row: some SQLRow) -> Alert? {
        guard let kind = AnomalyEpisode.Kind(rawValue: row.text(1)),
            let cause = AnomalyEpisode.Kind(rawValue: row.text(2)), let fate: Alert.Fate = row.enumeration(15),
            let priority: AlarmPriority = row.enumeration(17)
        else { return nil }
        let episode = AnomalyEpisode(
            id: AlertID(row.text(0)), kind: kind, series: row.series(3, 4), start: row.time(5), peak: row.time(7),
            end: row.timeIfAny(8), score: row.double(9), value: row.double(10), reason: row.text(11),
            model: row.model(12, 13))
        return Alert(
            episode, cause: cause, through: row.time(6), devices: Int(clamping: row.int64(14)), fate: fate,
            times: Int(clamping: row.int64(16)), priority: priority)
    }

    /// Decodes a row that begins with `alert, event, target`.
    static func deliveryKey(_ row: some SQLRow) -> AlertDelivery.Key? {
        guard let event: AlertDelivery.Event = row.enumeration(1) else { return nil }
        return AlertDelivery.Key(alert: AlertID(row.text(0)), event: event, target: row.text(2))
    }
}
