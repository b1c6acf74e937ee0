package import Ports
package import Telemetry

/// The alarms that keep a device from the pruner, as conditions on `devices`. The present is the start of the pruner's last run.
package enum SparedDevices {
    /// Every silent device has a silence of at least low priority, so that one cannot count.
    package static func mayBeDeleted(_ dialect: SQLDialect) -> String {
        let isListed = "coalesce(alerts.ended > jobs.last_run - \(dialect.span(microseconds: Alarm.unseenFor)), TRUE)"
        let isOpenAnomaly = "alerts.ended IS NULL AND alerts.kind = 'anomaly'"
        // Whoever has confirmed that these devices are gone knows of their common silence.
        let isApproved = """
            alerts.kind = 'fleet' AND alerts.cause = 'silence'
            AND coalesce(jobs.approved_heard_through >= devices.last_heard, FALSE)
            """
        return hasNoAlarm("(alerts.priority > 0 AND \(isListed) OR \(isOpenAnomaly)) AND NOT (\(isApproved))", dialect)
    }

    static func mayBeRetired(_ dialect: SQLDialect) -> String {
        hasNoAlarm("alerts.priority > 0 AND alerts.ended IS NULL", dialect)
    }

    /// Nobody has acknowledged the alarm, or it has risen or come back since (`Alarm.acknowledgement(at:)`).
    private static let isUnseen = """
        (alerts.priority > coalesce(alerts.seen_priority, -1) OR alerts.accepted_through <> alerts.through
            OR alerts.ended IS NULL AND alerts.times > 1 AND alerts.seen_at < alerts.through
            AND alerts.through <= jobs.last_run
            AND (alerts.priority = \(AlarmPriority.high.rawValue) OR alerts.limit_since IS NOT NULL))
        """

    /// Whether no alarm is shelved, or is unseen and matches the condition, and no fault is about to become an alarm.
    ///
    /// An incident's row names no devices. One of silences counts for those that were last heard at its time, and one of
    /// anomalies for those that have its metric and still reported then.
    private static func hasNoAlarm(_ condition: String, _ dialect: SQLDialect) -> String {
        let margin = dialect.span(microseconds: Alert.aheadMax)
        let own = "alerts.device = devices.name AND \(AlertTable.isOfDevice)"
        let incident = """
            alerts.kind = 'fleet' AND alerts.start <= devices.last_heard + \(margin) AND CASE alerts.cause
                WHEN 'silence' THEN alerts.ended IS NULL AND devices.last_heard <= alerts.through + \(margin)
                ELSE EXISTS (SELECT 1 FROM series WHERE series.device = devices.id AND series.metric = alerts.metric) END
            """
        let alarms = [("alerts_by_device", own), ("incidents_by_start", incident)].map { index, whose in
            """
            SELECT 1 FROM alerts \(dialect.indexed(by: index)), jobs WHERE jobs.job = '\(JobTable.job)'
            AND (alerts.shelved_until > jobs.last_run OR \(condition) AND \(isUnseen)) AND \(whose)
            """
        }
        let faults = "SELECT 1 FROM faults WHERE faults.device = devices.name AND faults.taken = 0"
        return (alarms + [faults]).map { "NOT EXISTS (\($0))" }.joined(separator: " AND ")
    }

    fileprivate static func note(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken, _ connection: some SQLConnection
    ) throws -> Int {
        let dialect = connection.dialect
        let spared = try connection.select(
            """
            SELECT name, \(dialect.heard) FROM devices WHERE \(dialect.heard) <= $1 AND \(KeptDevices.notKept)
            AND NOT (\(mayBeDeleted(dialect))) ORDER BY name LIMIT $2
            """, [.time(time), .limit(limit)]
        ) { (name: $0.text(0), heard: $0.time(1)) }
        guard !spared.isEmpty else { return 0 }
        let rows = try connection.select(
            "SELECT device, max(time) FROM audit WHERE decision = $1 AND device IS NOT NULL GROUP BY device",
            [.text(AuditRow.Decision.wait.rawValue)]
        ) { (DeviceID(unchecked: $0.text(0)), $0.time(1)) }
        let told = Dictionary(rows, uniquingKeysWith: max)
        let untold = spared.filter { told[DeviceID(unchecked: $0.name)] ?? .distantPast < $0.heard }
        for (name, _) in untold.prefix(toldAtOnceMax) {
            try connection.audit(.wait, of: DeviceID(unchecked: name), reason, token)
        }
        return spared.count
    }

    /// Maximum number of audit rows per transaction. The next run continues.
    private static let toldAtOnceMax = 200
}

extension SQLStore {
    package func noteSpared(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> Int {
        try await write("noting spared devices", as: .fenced(token)) {
            try SparedDevices.note(heardThrough: time, limit: limit, reason: reason, token, $0)
        }
    }
}
