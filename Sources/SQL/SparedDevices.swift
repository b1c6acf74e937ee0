package import Ports
package import Telemetry

/// The alarms that keep a device from the pruner, as conditions on `devices`. The present is the start of the pruner's last run.
///
/// Each `seen` is the placeholder of the argument from `seenAlarms`.
package enum SparedDevices {
    /// Every silent device has a silence of at least low priority, so that one cannot count.
    package static func mayBeDeleted(seen: String, _ dialect: SQLDialect) -> String {
        let isListed = "coalesce(alerts.ended > jobs.last_run - \(dialect.span(microseconds: Alarm.unseenFor)), TRUE)"
        let isOpenAnomaly = "alerts.ended IS NULL AND alerts.kind = 'anomaly'"
        // Whoever has confirmed that these devices are gone knows of their common silence.
        let isApproved = """
            alerts.kind = 'fleet' AND alerts.cause = 'silence'
            AND coalesce(jobs.approved_heard_through >= devices.last_heard, FALSE)
            """
        return hasNoAlarm(
            "(alerts.priority > 0 AND \(isListed) OR \(isOpenAnomaly)) AND NOT (\(isApproved))", seen: seen, dialect)
    }

    static func mayBeRetired(seen: String, _ dialect: SQLDialect) -> String {
        hasNoAlarm("alerts.priority > 0 AND alerts.ended IS NULL", seen: seen, dialect)
    }

    /// The IDs of the alarms whose acknowledgement holds, as one argument. `Alarm` decides that, so the pruner agrees with
    /// the page. An alarm beyond `SQLLimits.answerRowsMax` counts as unseen.
    package static func seenAlarms<Connection: SQLConnection>(_ connection: Connection) throws(Connection.Fault)
        -> String
    {
        let runs = try connection.select("SELECT last_run FROM jobs WHERE job = $1", [.text(JobTable.job)]) {
            $0.timeIfAny(0)
        }
        guard let now = runs.first else { return SQLValue.json([]) }
        let handled = try connection.handledAlarms(
            endedSince: now.advanced(byMicroseconds: -Alarm.unseenFor), limit: .max)
        return SQLValue.json(handled.filter { $0.acknowledgement(at: now) != nil }.map { [$0.id.text] })
    }

    /// Those of the devices that no alarm keeps from deletion.
    package static func deletable<Connection: SQLConnection>(
        among devices: [DeviceID], _ connection: Connection
    ) throws(Connection.Fault) -> Set<DeviceID> {
        let dialect = connection.dialect
        let sql =
            "SELECT name FROM devices WHERE name IN (\(dialect.rows("$1", 1))) AND \(mayBeDeleted(seen: "$2", dialect))"
        let values: [SQLValue] = [.rows(devices.map { [$0.text] }), .text(try seenAlarms(connection))]
        return Set(try connection.select(sql, values) { DeviceID(unchecked: $0.text(0)) })
    }

    /// Whether no alarm is shelved, or is unseen and matches the condition, and no fault is about to become an alarm.
    ///
    /// An incident of 0.3 names no devices. So one of silences counts for all that were last heard at its time, and one of
    /// anomalies for those that have its metric and still reported then.
    private static func hasNoAlarm(_ condition: String, seen: String, _ dialect: SQLDialect) -> String {
        let isUnseen = "alerts.id NOT IN (\(dialect.rows(seen, 1)))"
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
            AND NOT (\(mayBeDeleted(seen: "$2", dialect))) ORDER BY name LIMIT $3
            """, [.time(time), .text(try seenAlarms(connection)), .limit(limit)]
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
