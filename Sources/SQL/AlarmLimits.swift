package import Ports
package import Telemetry

/// The table `limits`.
package enum LimitTable {
    /// The addition for limits on states, which have no bounds.
    package static let states = (
        table: "limits", column: "states", script: "ALTER TABLE limits ADD COLUMN states text NOT NULL DEFAULT ''"
    )
}

extension SQLStore {
    package func limits() async throws(StoreError) -> [AlarmLimit] {
        let sql = """
            SELECT id, metric, devices, low, high, hysteresis, patience, priority, place, states
            FROM limits ORDER BY id LIMIT $1
            """
        return try await read("reading limits") { connection in
            try connection.select(sql, [.limit(AlarmLimit.countMax)]) { row in
                guard let metric = Metric(row.text(1)) else { return nil }
                return AlarmLimit(
                    id: row.text(0), metric: metric, devices: GlobPattern(escaped: row.text(2)),
                    place: row.textIfAny(8), low: row.doubleIfAny(3),
                    high: row.doubleIfAny(4), states: AlarmLimit.states(stored: row.text(9)),
                    hysteresis: row.doubleIfAny(5), patience: row.int64(6),
                    priority: row.enumeration(7) ?? .medium)
            }
        }
    }

    package func put(_ limit: AlarmLimit, by name: String) async throws(StoreError) -> Bool {
        try await write("setting a limit") { connection in
            let others = try connection.int64("SELECT count(*) FROM limits WHERE id <> $1", [.text(limit.id)]) ?? 0
            guard others < Int64(AlarmLimit.countMax) else { return false }
            try connection.run(
                """
                INSERT INTO limits (id, metric, devices, low, high, hysteresis, patience, priority, place, states)
                VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)
                ON CONFLICT (id) DO UPDATE SET metric = excluded.metric, devices = excluded.devices,
                    low = excluded.low, high = excluded.high, hysteresis = excluded.hysteresis,
                    patience = excluded.patience, priority = excluded.priority, place = excluded.place,
                    states = excluded.states
                """,
                [
                    .text(limit.id), .text(limit.metric.text), .text(limit.devices.text), .double(limit.low),
                    .double(limit.high), .double(limit.hysteresis), .int64(limit.patience),
                    .int64(Int64(limit.priority.rawValue)), .text(limit.place), .text(limit.storedStates),
                ])
            try connection.audit(.limit, job: AuditRow.operatorJob, limit.told(by: name), nil)
            return true
        }
    }

    package func removeLimit(_ id: String, by name: String) async throws(StoreError) -> Bool {
        try await write("removing a limit") { connection in
            guard try connection.run("DELETE FROM limits WHERE id = $1", [.text(id)]) > 0 else { return false }
            try connection.audit(.limit, job: AuditRow.operatorJob, AlarmLimit.removal(of: id, by: name), nil)
            return true
        }
    }
}
