import Ports
import SQL
import Telemetry

/// The table `alerts`.
enum SQLiteAlerts {
    /// `Alert.joined` in SQL, with NULLs ignored in maxima. It checks tombstones, so that a node unaware of a device's
    /// deletion does not recreate its alarms.
    static let upsert = """
        INSERT INTO alerts (\(AlertTable.columns))
        SELECT ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?
        WHERE ?2 IN ('fleet', 'system') OR NOT EXISTS (SELECT 1 FROM tombstones WHERE device = ?4 AND time >= ?7)
        ON CONFLICT (id) DO UPDATE SET
            start = min(alerts.start, excluded.start), through = max(alerts.through, excluded.through),
            \(AlertTable.end), \(AlertTable.peak),
            devices = max(alerts.devices, excluded.devices), \(AlertTable.times),
            priority = max(alerts.priority, excluded.priority),
            \(AlertTable.limitSince), \(AlertTable.turns),
            fate = CASE WHEN excluded.fate = \(Alert.Fate.told.rawValue)
                THEN excluded.fate ELSE alerts.fate END,
            \(AlertTable.rev)
        """

    static let forget = """
        DELETE FROM alerts WHERE id IN (
            SELECT id FROM alerts INDEXED BY alerts_by_end WHERE ended < ? ORDER BY ended LIMIT ?)
        """

    static let forgetMembers = """
        DELETE FROM incident_members WHERE (incident, device) IN (
            SELECT incident, device FROM incident_members INDEXED BY incident_members_by_start
            WHERE start < ? AND \(MemberTable.isOrphan) LIMIT ?)
        """

    /// Deletes a device's faults, its alerts and their deliveries.
    static let forgetDevice = [
        "DELETE FROM faults WHERE device = ?",
        "DELETE FROM deliveries WHERE alert IN (SELECT id FROM alerts WHERE device = ? AND \(AlertTable.isOfDevice))",
        "DELETE FROM alerts WHERE device = ? AND \(AlertTable.isOfDevice)",
    ]

    static func bind(_ alert: Alert, _ statement: PreparedStatement) throws(StoreError) {
        let episode = alert.episode
        try statement.bind(episode.id.text, 1)
        try statement.bind(episode.kind.rawValue, 2)
        try statement.bind(alert.cause.rawValue, 3)
        try statement.bind(episode.series.device.text, 4)
        try statement.bind(episode.series.metric.text, 5)
        try statement.bind(episode.start.microseconds, 6)
        try statement.bind(alert.through.microseconds, 7)
        try statement.bind(episode.peak.microseconds, 8)
        try statement.bind(orNull: episode.end?.microseconds, 9)
        // SQLite would store NaN as NULL.
        try statement.bind(episode.score.isNaN ? 0 : episode.score, 10)
        try statement.bind(episode.value.isNaN ? 0 : episode.value, 11)
        try statement.bind(episode.reason, 12)
        try statement.bind(episode.model.name, 13)
        try statement.bind(Int64(episode.model.version), 14)
        try statement.bind(Int64(alert.devices), 15)
        try statement.bind(Int64(alert.fate.rawValue), 16)
        try statement.bind(Int64(alert.times), 17)
        try statement.bind(Int64(alert.priority.rawValue), 18)
        try statement.bind(orNull: episode.limitSince?.microseconds, 19)
        try statement.bind(Int64(episode.ending?.rawValue ?? 0), 20)
        try statement.bind(orNull: alert.news?.start.microseconds, 21)
        try statement.bind(orNull: alert.news?.heard.microseconds, 22)
        try statement.bind(episode.fields, 23)
        try statement.bind(orNull: alert.deferred?.microseconds, 24)
        try statement.bind(Int64(alert.corrections), 25)
    }
}
