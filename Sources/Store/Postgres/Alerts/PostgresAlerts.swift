import Ports
import SQL
import Telemetry

/// The table `alerts`.
enum PostgresAlerts {
    /// Every node writes alerts in ID order to avoid deadlocks.
    static func record(_ change: AlertChange, _ link: Link) throws(Failure) -> Set<AlertDelivery.Key> {
        var alerts: [AlertID: Alert] = [:]
        for alert in change.alerts where SafeText.isStorable(alert.episode.series.device.text) {
            alerts[alert.id] = alert
        }
        let deliveries = change.deliveries.sorted { $0.key < $1.key }
        let members = MemberTable.upserts(of: alerts.values, .postgres).map { Link.Statement(shared: $0) }
        let removals = AlertTable.removals(of: alerts.values).map { Link.Statement(shared: $0) }
        return try link.transaction { link throws(Failure) in
            let answers = try link.pipeline(
                [
                    DeletionLock.keepOut, upsert(alerts.values.sorted { $0.id < $1.id }),
                    PostgresDeliveries.insert(deliveries.filter { !change.known.contains($0.key) }),
                    PostgresDeliveries.update(deliveries), PostgresDeliveries.forgetSuperseded(by: deliveries),
                ] + members + removals + forgetOld)
            return Set(try answers[2].decoded(DeliveryTable.key))
        }
    }

    /// Checks tombstones, so that a node unaware of a device's deletion does not recreate its alarms.
    private static func upsert(_ alerts: [Alert]) -> Link.Statement {
        let episodes = alerts.map(\.episode)
        return .init(
            """
            INSERT INTO alerts (\(AlertTable.columns))
            SELECT given.id, given.kind, given.cause, given.device, given.metric, given.start, given.through, given.peak,
                CASE WHEN given.over THEN given.ended END, given.score, given.value, given.reason, given.model,
                given.model_version, given.devices, given.fate, given.times, given.priority,
                CASE WHEN given.has_limit THEN given.limit_since END, given.ending,
                CASE WHEN given.has_news THEN given.news_start END, CASE WHEN given.has_news THEN given.news_heard END,
                given.finding, CASE WHEN given.is_deferred THEN given.deferred_start END, given.corrections
            FROM unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19,
                $20, $21, $22, $23, $24, $25, $26, $27, $28, $29) AS given (
                id, kind, cause, device, metric, start, through, peak, over, ended, score, value, reason, model,
                model_version, devices, fate, times, priority, has_limit, limit_since, ending, has_news, news_start,
                news_heard, finding, is_deferred, deferred_start, corrections)
            WHERE NOT given.\(AlertTable.isOfDevice) OR NOT EXISTS (
                SELECT FROM tombstones WHERE tombstones.device = given.device AND tombstones.time >= given.through)
            ORDER BY given.id
            ON CONFLICT (id) DO UPDATE SET
                start = least(alerts.start, excluded.start), through = greatest(alerts.through, excluded.through),
                \(AlertTable.end), \(AlertTable.peak),
                devices = greatest(alerts.devices, excluded.devices), \(AlertTable.times),
                priority = greatest(alerts.priority, excluded.priority),
                \(AlertTable.limitSince), \(AlertTable.turns),
                fate = CASE WHEN excluded.fate = \(Alert.Fate.told.rawValue)
                    THEN excluded.fate ELSE alerts.fate END,
                \(AlertTable.rev)
            """,
            [
                .texts(alerts.map(\.id.text)), .texts(episodes.map(\.kind.rawValue)),
                .texts(alerts.map(\.cause.rawValue)),
                .texts(episodes.map(\.series.device.text)), .texts(episodes.map(\.series.metric.text)),
                .times(episodes.map(\.start)), .times(alerts.map(\.through)), .times(episodes.map(\.peak)),
                .bools(episodes.map { $0.end != nil }), .times(episodes.map { $0.end ?? .epoch }),
                .doubles(episodes.map { $0.score.isNaN ? 0 : $0.score }),
                .doubles(episodes.map { $0.value.isNaN ? 0 : $0.value }), .texts(episodes.map(\.reason)),
                .texts(episodes.map(\.model.name)), .int64s(episodes.map { Int64($0.model.version) }),
                .int64s(alerts.map { Int64($0.devices) }), .int16s(alerts.map { Int16($0.fate.rawValue) }),
                .int64s(alerts.map { Int64($0.times) }), .int16s(alerts.map { Int16($0.priority.rawValue) }),
                .bools(episodes.map { $0.limitSince != nil }), .times(episodes.map { $0.limitSince ?? .epoch }),
                .int16s(episodes.map { Int16($0.ending?.rawValue ?? 0) }), .bools(alerts.map { $0.news != nil }),
                .times(alerts.map { $0.news?.start ?? .epoch }), .times(alerts.map { $0.news?.heard ?? .epoch }),
                .byteStrings(episodes.map(\.fields)), .bools(alerts.map { $0.deferred != nil }),
                .times(alerts.map { $0.deferred ?? .epoch }), .int64s(alerts.map { Int64($0.corrections) }),
            ])
    }

    /// Deletes alerts and deliveries that have expired by the server's clock.
    private static let forgetOld: [Link.Statement] = [
        forget("alerts", by: "ended", where: "ended < \(ago(AlertRetention.alertsKept))"),
        forget(
            "incident_members", by: "start",
            where: """
                start < extract(epoch FROM \(ago(AlertRetention.alertsKept)))::bigint * 1000000
                    AND \(MemberTable.isOrphan)
                """),
        forget(
            "deliveries", by: "created",
            where: """
                created < \(ago(AlertRetention.deliveriesKept)) AND NOT EXISTS (SELECT 1 FROM alerts
                    WHERE id = alert AND (ended IS NULL OR ended >= \(ago(AlertRetention.deliveriesKept))))
                """),
    ]

    private static func ago(_ microseconds: Int64) -> String {
        "now() - interval '\(microseconds / 1_000_000) seconds'"
    }

    private static func forget(_ table: String, by column: String, where condition: String) -> Link.Statement {
        .init(
            """
            DELETE FROM \(table) WHERE ctid = ANY (ARRAY (
                SELECT ctid FROM \(table) WHERE \(condition)
                ORDER BY \(column) LIMIT \(AlertRetention.forgottenMax) FOR UPDATE SKIP LOCKED))
            """)
    }

    /// Deletes the devices' faults, their alerts and their deliveries.
    static func forget(_ devices: [DeviceID]) -> [Link.Statement] {
        let names = [Parameter.texts(devices.map(\.text))]
        let condition = "device = ANY ($1) AND \(AlertTable.isOfDevice)"
        return [
            .init("DELETE FROM faults WHERE device = ANY ($1)", names),
            .init("DELETE FROM deliveries WHERE alert IN (SELECT id FROM alerts WHERE \(condition))", names),
            .init("DELETE FROM alerts WHERE \(condition)", names),
        ]
    }
}
