package import Ports
package import Telemetry

extension SQLStore {
    /// Locks rows in ID order, as recording alerts does, to avoid deadlocks.
    package func act(_ act: AlarmAct, on id: AlertID) async throws(StoreError) -> AlarmAnswer {
        try await write("changing an alarm") { connection in
            if act.kind == .unshelve, connection.dialect.locksRows {
                try connection.run(
                    """
                    SELECT id FROM alerts WHERE id = $1 OR (shelved_until IS NOT NULL AND \(AlertTable.isOfDevice)
                        AND device = (SELECT device FROM alerts WHERE id = $1)) ORDER BY id FOR UPDATE
                    """, [.text(id.text)])
            }
            let sql = "SELECT \(AlarmTable.columns) FROM alerts WHERE id = $1 \(connection.dialect.forUpdate)"
            let rows = try connection.select(sql, [.text(id.text)], AlarmTable.row)
            guard let alarm = try connection.withMembers(rows, \.alert).first else {
                return .unknown
            }
            let answer = alarm.after(act)
            guard case .done(let changed) = answer else { return answer }
            let device = alarm.alert.episode.kind.isOfDevice ? alarm.alert.episode.series.device : nil
            // An alarm can be shelved through another alarm of its device, while its own row is not.
            var unshelved = 0
            if act.kind == .unshelve, let device {
                unshelved = try connection.run(
                    """
                    UPDATE alerts SET shelved_at = NULL, shelved_until = NULL, rev = rev + 1
                    WHERE device = $1 AND \(AlertTable.isOfDevice) AND shelved_until IS NOT NULL
                    """, [.text(device.text)])
            }
            guard changed != alarm || unshelved > 0 else { return answer }
            try AlarmTable.update(changed, connection)
            try connection.audit(act.decision, job: AuditRow.operatorJob, of: device, act.reason(for: id), nil)
            return answer
        }
    }

    package func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try await read("reading alarms", on: .search) { connection in
            guard query.from < query.to else { return [] }
            var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit)]
            var conditions = values.add(filters: [
                "device": query.device?.text, "kind": query.kind?.rawValue, "id": query.id?.text,
            ])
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
            if query.needsShelving { conditions += " AND shelved_until IS NOT NULL" }
            if let now = query.currentAt {
                conditions += " AND " + AlarmTable.current(at: now, &values, connection.dialect)
            }
            let rows = try connection.select(
                """
                SELECT \(AlarmTable.columns) FROM alerts WHERE start < $2 AND (ended IS NULL OR ended >= $1)\(conditions)
                ORDER BY start DESC, id LIMIT $3
                """, values, AlarmTable.row)
            return try connection.withMembers(rows, \.alert)
        }
    }

    package func handledAlarms(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alarm] {
        try await read("reading what is acknowledged") { try $0.handledAlarms(endedSince: time, limit: limit) }
    }

    package func shelvings(at time: Instant, limit: Int) async throws(StoreError) -> [Shelving] {
        try await read("reading what is shelved") { connection in
            let sql = """
                SELECT device, shelved_at, shelved_until, shelved_by, shelved_note
                FROM alerts \(connection.dialect.indexed(by: "alerts_shelved"))
                WHERE shelved_until > $1 AND \(AlertTable.isOfDevice) ORDER BY shelved_until DESC, id LIMIT $2
                """
            return try connection.select(sql, [.time(time), .limit(limit)]) { row in
                Shelving(
                    device: DeviceID(unchecked: row.text(0)), since: row.time(1), until: row.time(2),
                    remark: AlarmTable.remark(row, at: 1, by: 3))
            }
        }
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
        return try select(
            "SELECT \(AlarmTable.columns) FROM alerts WHERE \(handled) ORDER BY priority DESC, id LIMIT $2",
            [.time(time), .limit(limit)]
        ) { AlarmTable.row($0) }
    }
}

/// SQL for operator actions on alarms, which are stored in columns of the table `alerts`.
private enum AlarmTable {
    static let columns = """
        \(AlertTable.columns), seen_by, seen_at, seen_note, seen_priority, shelved_at, shelved_until, rev,
        seen_value, accepted_through, shelved_by, shelved_note
        """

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

    static func update(_ alarm: Alarm, _ connection: some SQLConnection) throws {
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
            alert, shelved: remark(row, at: 26, by: 31), shelvedUntil: row.timeIfAny(27), rev: row.int64(28))
        if let by = row.textIfAny(22), let at = row.timeIfAny(23), !row.isNull(25),
            let priority: AlarmPriority = row.enumeration(25)
        {
            alarm.acknowledgement = Alarm.Acknowledgement(
                by: by, at: at, note: row.text(24), priority: priority, value: row.double(29),
                acceptedThrough: row.timeIfAny(30))
        }
        return alarm
    }
}
