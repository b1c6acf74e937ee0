package import Ports
package import Telemetry

extension SQLStore {
    package func act(_ act: AlarmAct, on id: AlertID) async throws(StoreError) -> AlarmAnswer {
        try await write("changing an alarm") { connection in
            let shelved = """
                 OR (shelved_until IS NOT NULL AND \(AlertTable.isOfDevice)
                    AND device = (SELECT device FROM alerts WHERE id = $1))
                """
            let rows = try connection.lockAlarms("id = $1" + (act.kind == .unshelve ? shelved : ""), [.text(id.text)])
            guard let (answer, changed) = rows[id]?.after(act, beside: rows.values.sorted { $0.id < $1.id }) else {
                return .unknown
            }
            for alarm in changed { try AlarmTable.update(alarm, from: rows[alarm.id] ?? alarm, connection) }
            return answer
        }
    }

    package func keep(actsOf alarms: [Alarm]) async throws(StoreError) {
        try await write("storing what people did about alarms") { connection in
            let rows = try connection.lockAlarms(
                "id IN (\(connection.dialect.rows("$1", 1)))", [.rows(alarms.map { [$0.id.text] })])
            for given in alarms {
                guard let old = rows[given.id] else { continue }
                var alarm = old
                alarm.acts = old.history
                alarm.take(given.acts)
                try AlarmTable.update(alarm, from: old, isLate: true, connection)
            }
        }
    }

    package func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try await read("reading alarms", on: query.shelvedAt == nil ? .search : .short) { connection in
            guard query.from < query.to else { return [] }
            var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit)]
            var conditions = values.add(filters: [
                "device": query.device?.text, "kind": query.kind?.rawValue, "id": query.id?.text,
            ])
            if let ids = query.ids {
                conditions += " AND id IN (\(connection.dialect.rows(values.add(.rows(ids.map { [$0.text] })), 1)))"
            }
            if let time = query.shelvedAt {
                let shelved = "shelved_until > \(values.add(.time(time)))"
                if query.kind == nil { conditions += " AND " + AlertTable.isOfDevice }
                conditions += " AND " + connection.dialect.any(of: [("alerts_shelved", shelved)], in: "alerts")
            }
            if let since = query.acceptedSince {
                let accepted = "accepted_through IS NOT NULL AND seen_at >= \(values.add(.time(since)))"
                conditions += " AND " + connection.dialect.any(of: [("alerts_accepted", accepted)], in: "alerts")
            }
            if let among = query.among {
                conditions += " AND \(AlertTable.isOfDevice)"
                conditions += connection.dialect.among(among, device: "device", metric: "metric") {
                    values.add(.text($0))
                }
            }
            if let own = query.members { conditions += " AND " + MemberTable.mayHave(own, &values, connection.dialect) }
            if let now = query.currentAt {
                conditions += " AND " + AlarmTable.current(at: now, &values, connection.dialect)
            }
            let rows = try connection.alarms(
                "start < $2 AND (ended IS NULL OR ended >= $1)\(conditions)", by: "start DESC, id", "LIMIT $3", values)
            return try connection.withMembers(rows, \.alert)
        }
    }

    package func handledAlarms(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alarm] {
        try await read("reading what is acknowledged") { try $0.handledAlarms(endedSince: time, limit: limit) }
    }
}

extension SQLConnection {
    func handledAlarms(endedSince time: Instant, limit: Int) throws(Fault) -> [Alarm] {
        let isHandled = "(seen_at IS NOT NULL OR shelved_until IS NOT NULL)"
        let handled = dialect.any(
            of: [
                ("alerts_open", "ended IS NULL AND \(isHandled)"),
                ("alerts_by_end", "ended >= $1 AND \(isHandled)"),
            ],
            in: "alerts")
        return try alarms(handled, by: "priority DESC, id", "LIMIT $2", [.time(time), .limit(limit)])
    }

    /// Reads alarms and their records in one statement, so that the two agree.
    fileprivate func alarms(_ condition: String, by order: String, _ limit: String, _ values: [SQLValue]) throws(Fault)
        -> [Alarm]
    {
        let sql = """
            SELECT chosen.*, \(ActTable.columns)
            FROM (SELECT \(AlarmTable.columns) FROM alerts WHERE \(condition) ORDER BY \(order) \(limit)) AS chosen
            LEFT JOIN alarm_acts ON alarm = id ORDER BY \(order), turn, act
            """
        var alarms: [Alarm] = []
        let rows = try select(sql, values) { (AlarmTable.row($0), ActTable.row($0, from: AlarmTable.columnsCount)) }
        for case (let alarm?, let record) in rows {
            if alarms.last?.id != alarm.id { alarms.append(alarm) }
            guard let record else { continue }
            if alarms[alarms.count - 1].acts.count == ActRecord.countMax { alarms[alarms.count - 1].acts.removeFirst() }
            alarms[alarms.count - 1].acts.append(record)
        }
        return alarms
    }

    /// Locks rows in ID order, as recording alerts does, to avoid deadlocks.
    fileprivate func lockAlarms(_ condition: String, _ values: [SQLValue]) throws(Fault) -> [AlertID: Alarm] {
        if dialect.locksRows { try run("SELECT id FROM alerts WHERE \(condition) ORDER BY id FOR UPDATE", values) }
        let rows = try withMembers(alarms(condition, by: "id", "", values), \.alert)
        return Dictionary(rows.map { ($0.id, $0) }) { first, _ in first }
    }
}

/// SQL for the state that operators give an alarm, which is stored in columns of the table `alerts`.
private enum AlarmTable {
    static let columns = """
        \(AlertTable.columns), seen_by, seen_at, seen_note, seen_priority, shelved_at, shelved_until, rev,
        seen_value, accepted_through, shelved_by, shelved_note
        """
    static let columnsCount = Int32(columns.split(separator: ",").count)

    /// Selects the candidates for current alarms through three indexes.
    static func current(at now: Instant, _ values: inout [SQLValue], _ dialect: SQLDialect) -> String {
        let unseen = values.add(.time(now.advanced(byMicroseconds: -Alarm.unseenFor)))
        let delayed = values.add(.time(now.advanced(byMicroseconds: -Alert.offDelayMax)))
        let parts = [
            ("alerts_open", "ended IS NULL"), ("alerts_by_end", "ended > \(unseen) AND priority > 0"),
            ("alerts_by_end", "ended > \(delayed)"), ("alerts_shelved", "shelved_until > \(values.add(.time(now)))"),
        ]
        return dialect.any(of: parts, in: "alerts")
    }

    static func update(_ alarm: Alarm, from old: Alarm, isLate: Bool = false, _ connection: some SQLConnection) throws {
        try ActTable.add(actsOf: alarm, to: old, isLate: isLate, connection)
        let seen = alarm.acknowledgement
        try connection.run(
            """
            UPDATE alerts SET seen_by = $2, seen_at = $3, seen_note = $4, seen_priority = $5, shelved_at = $6,
                shelved_until = $7, rev = $8, seen_value = $9, accepted_through = $10, shelved_by = $11,
                shelved_note = $12 WHERE id = $1
            """,
            [
                .text(alarm.id.text), .text(seen?.by), .time(seen?.at), .text(seen?.note),
                .int64(seen.map { Int64($0.priority.rawValue) }), .time(alarm.shelvedAt), .time(alarm.shelvedUntil),
                .int64(alarm.rev), .double(seen?.value ?? 0), .time(seen?.acceptedThrough),
                .text(alarm.shelved?.by), .text(alarm.shelved?.note),
            ])
    }

    /// Reads the remark on a shelving. Its note is in the column after its author.
    static func remark(_ row: some SQLRow, at time: Int32, by author: Int32) -> Alarm.Remark? {
        row.timeIfAny(time).map {
            Alarm.Remark(by: row.textIfAny(author) ?? "", at: $0, note: row.textIfAny(author + 1) ?? "")
        }
    }

    static func row(_ row: some SQLRow) -> Alarm? {
        guard let alert = AlertTable.row(row) else { return nil }
        var alarm = Alarm(
            alert, shelved: remark(row, at: 29, by: 34), shelvedUntil: row.timeIfAny(30), rev: row.int64(31))
        if let by = row.textIfAny(25), let at = row.timeIfAny(26), !row.isNull(28),
            let priority: AlarmPriority = row.enumeration(28)
        {
            alarm.acknowledgement = Alarm.Acknowledgement(
                by: by, at: at, note: row.text(27), priority: priority, value: row.double(32),
                acceptedThrough: row.timeIfAny(33))
        }
        return alarm
    }
}
