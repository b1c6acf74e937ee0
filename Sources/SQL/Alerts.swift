package import Ports
package import Telemetry

/// Reads alerts. Each adapter writes them itself: SQLite row by row, PostgreSQL as arrays.
extension SQLStore {
    package func alerts(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alert] {
        try await read("reading alerts", on: .search) { connection in
            let recent = connection.dialect.any(
                of: [("alerts_open", "ended IS NULL"), ("alerts_by_end", "ended >= $1")], in: "alerts")
            let sql = """
                SELECT \(AlertTable.columns) FROM alerts WHERE \(recent)
                ORDER BY ended IS NOT NULL, start DESC, id LIMIT $2
                """
            let rows = try connection.select(sql, [.time(time), .limit(limit)], AlertTable.row)
            return try connection.withMembers(rows, \.self)
                .sorted { ($1.episode.start, $0.id) < ($0.episode.start, $1.id) }
        }
    }

    package func alerts(lackingEndFor targets: [String], endedBefore time: Instant, limit: Int) async throws(StoreError)
        -> [Alert]
    {
        try await read("reading the alerts whose end is owed", on: .search) { connection in
            let rows = try connection.select(
                AlertTable.lackingEnd(connection.dialect), [.time(time), .rows(targets.map { [$0] }), .limit(limit)],
                AlertTable.row)
            return try connection.withMembers(rows, \.self)
        }
    }

    package func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert] {
        try await read("reading fleet incidents", on: .search) { connection in
            guard query.from < query.to else { return [] }
            var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit)]
            let conditions = values.add(filters: ["device": query.device?.text, "metric": query.metric?.text])
            let rows = try connection.select(
                """
                SELECT \(AlertTable.columns) FROM alerts \(connection.dialect.indexed(by: "incidents_by_start"))
                WHERE kind = 'fleet' AND start < $2 AND (ended IS NULL OR ended >= $1)\(conditions)
                ORDER BY start DESC, id LIMIT $3
                """, values, AlertTable.row)
            return try connection.withMembers(rows, \.self)
        }
    }
}

/// The table `alerts`.
package enum AlertTable {
    package static let columns = """
        id, kind, cause, device, metric, start, through, peak, ended, score, value, reason, model, model_version, devices,
        fate, times, priority, limit_since, ending, news_start, news_heard, finding, deferred_start, corrections
        """

    /// Incidents and system alarms have the device `*`, which a real device may be called too.
    package static let isOfDevice = "kind NOT IN ('fleet', 'system')"

    /// Keeps the more severe peak when two versions of an alert are merged (`Alert.joined`).
    package static let peak = ["peak", "score", "value", "reason", "model", "model_version", "finding"].map { column in
        """
        \(column) = CASE WHEN (excluded.score, excluded.devices, excluded.through, coalesce(excluded.news_start, excluded.through))
            >= (alerts.score, alerts.devices, alerts.through, coalesce(alerts.news_start, alerts.through))
            THEN excluded.\(column) ELSE alerts.\(column) END
        """
    }.joined(separator: ", ")

    /// The assignments of an upsert that join the ends (`Alert.joined`).
    package static let end = """
        ended = CASE
            WHEN excluded.through > alerts.through THEN excluded.ended
            WHEN excluded.through < alerts.through OR excluded.ended IS NULL THEN alerts.ended
            WHEN (excluded.corrections, excluded.ended) > (alerts.corrections, alerts.ended) THEN excluded.ended
            ELSE coalesce(alerts.ended, excluded.ended) END,
        corrections = CASE WHEN excluded.corrections > alerts.corrections
            THEN excluded.corrections ELSE alerts.corrections END
        """

    /// The assignment of an upsert that follows `Alert.joined`.
    package static let times = """
        times = CASE
            WHEN alerts.through = excluded.through AND alerts.corrections > excluded.corrections THEN alerts.times
            WHEN alerts.through = excluded.through AND alerts.corrections < excluded.corrections THEN excluded.times
            WHEN excluded.times > alerts.times THEN excluded.times ELSE alerts.times END
        """

    /// The assignment of an upsert that follows `Alert.limitSince(joining:)`.
    package static let limitSince = """
        limit_since = CASE
            WHEN alerts.kind = 'fleet' THEN coalesce(
                CASE WHEN excluded.limit_since < alerts.limit_since THEN excluded.limit_since END,
                alerts.limit_since, excluded.limit_since)
            WHEN alerts.through = excluded.through AND alerts.corrections <> excluded.corrections THEN coalesce(
                CASE WHEN alerts.corrections > excluded.corrections THEN alerts.limit_since END,
                excluded.limit_since, alerts.limit_since)
            WHEN alerts.through < excluded.through AND alerts.limit_since > excluded.through THEN excluded.limit_since
            WHEN excluded.through < alerts.through AND excluded.limit_since > alerts.through THEN alerts.limit_since
            WHEN excluded.limit_since > alerts.limit_since THEN excluded.limit_since
            ELSE coalesce(alerts.limit_since, excluded.limit_since) END
        """

    /// The assignments of an upsert that join the reason of the end, the last deferred fault and the last further one.
    package static let turns =
        """
        ending = CASE WHEN (excluded.through, excluded.ending) > (alerts.through, alerts.ending)
            THEN excluded.ending ELSE alerts.ending END,
        deferred_start = CASE WHEN excluded.deferred_start > alerts.deferred_start THEN excluded.deferred_start
            ELSE coalesce(alerts.deferred_start, excluded.deferred_start) END
        """
        + ["news_start", "news_heard"].map { column in
            """
            , \(column) = CASE WHEN alerts.news_start IS NULL
                OR (excluded.news_start, alerts.news_heard) > (alerts.news_start, excluded.news_heard)
                THEN excluded.\(column) ELSE alerts.\(column) END
            """
        }.joined()

    /// The assignment of an upsert that follows `Alarm.rev`.
    package static let rev = """
        rev = alerts.rev + CASE WHEN excluded.priority > alerts.priority OR excluded.devices > alerts.devices
            OR coalesce(excluded.news_start > alerts.news_start, excluded.news_start IS NOT NULL) THEN 1 ELSE 0 END
        """

    /// Follows `Alert.removedFrom`, after the upsert. A node's copy may have brought the row back since the deletion.
    package static func removals(of alerts: some Sequence<Alert>) -> [SQLStatement] {
        let sql = """
            DELETE FROM alerts WHERE id = $1 AND through = $2 AND \(isOfDevice)
                AND EXISTS (SELECT 1 FROM tombstones WHERE tombstones.device = alerts.device AND time >= $3)
            """
        return alerts.filter { $0.removedFrom < $0.through }.map {
            (sql, [.text($0.id.text), .time($0.through), .time($0.removedFrom)])
        }
    }

    /// Messages of 0.1 and 0.2 have no priority, and their order is not sure.
    fileprivate static func lackingEnd(_ dialect: SQLDialect) -> String {
        """
        SELECT \(columns) FROM alerts WHERE ended < $1 AND id IN (
            SELECT alert FROM deliveries WHERE state = 1 AND target IN (\(dialect.rows("$2", 1)))
            GROUP BY alert, target
            HAVING count(priority) = count(*) AND coalesce(max(CASE WHEN \(DeliveryTable.isEnd) THEN created END) < max(created), true))
        ORDER BY ended DESC, id LIMIT $3
        """
    }

    static func ending(_ row: some SQLRow, _ column: Int32) -> Ending? {
        row.int64(column) == Ending.recovered.rawValue ? nil : row.enumeration(column)
    }

    /// - Returns: nil if the row has unknown values, written by a newer version.
    static func row(_ row: some SQLRow) -> Alert? {
        guard let kind = AnomalyEpisode.Kind(rawValue: row.text(1)),
            let cause = AnomalyEpisode.Kind(rawValue: row.text(2)), let fate: Alert.Fate = row.enumeration(15),
            let priority: AlarmPriority = row.enumeration(17)
        else { return nil }
        var episode = AnomalyEpisode(
            id: AlertID(row.text(0)), kind: kind, series: row.series(3, 4), start: row.time(5), peak: row.time(7),
            end: row.timeIfAny(8), score: row.double(9), value: row.double(10), reason: row.text(11),
            model: row.model(12, 13), fields: row.bytes(22))
        episode.limitSince = row.timeIfAny(18)
        episode.ending = episode.end == nil ? nil : ending(row, 19)
        var alert = Alert(
            episode, cause: cause, through: row.time(6), devices: Int(clamping: row.int64(14)), fate: fate,
            times: Int(clamping: row.int64(16)), priority: priority)
        alert.news = row.timeIfAny(20).map { Alert.News(start: $0, heard: row.time(21)) }
        (alert.deferred, alert.corrections) = (row.timeIfAny(23), Int(clamping: row.int64(24)))
        return alert
    }
}
