package import Ports
import Telemetry

/// The table `mutes`. An empty device or metric name is a wildcard.
extension SQLStore {
    package func mute(_ mute: Mute, by name: String) async throws(StoreError) -> Bool {
        try await write("muting") { connection in
            try connection.run("DELETE FROM mutes WHERE until <= $1", [.time(mute.since)])
            guard try connection.int64("SELECT count(*) FROM mutes") ?? 0 < Int64(Mute.countMax) else { return false }
            try connection.run(
                """
                INSERT INTO mutes (device, metric, since, until, reason) VALUES ($1, $2, $3, $4, $5)
                ON CONFLICT (device, metric) DO UPDATE SET
                    since = excluded.since, until = excluded.until, reason = excluded.reason
                """, mute.scope.sqlKey + [.time(mute.since), .time(mute.until), .text(mute.reason)])
            try connection.audit(.mute, job: AuditRow.operatorJob, of: mute.scope.device, mute.told(by: name), nil)
            return true
        }
    }

    package func unmute(_ scope: Mute.Scope, by name: String) async throws(StoreError) -> Bool {
        try await write("lifting a mute") { connection in
            let sql = "DELETE FROM mutes WHERE device = $1 AND metric = $2"
            guard try connection.run(sql, scope.sqlKey) > 0 else { return false }
            let reason = scope.told(by: name, "are no longer muted")
            try connection.audit(.unmute, job: AuditRow.operatorJob, of: scope.device, reason, nil)
            return true
        }
    }

    package func mutes() async throws(StoreError) -> [Mute] {
        let sql = """
            SELECT device, metric, since, until, reason FROM mutes ORDER BY until NULLS LAST, device, metric LIMIT $1
            """
        return try await read("reading mutes") { connection in
            try connection.select(sql, [.limit(Mute.countMax)]) { row in
                Mute(
                    scope: Mute.Scope(device: DeviceID(row.text(0)), metric: Metric(row.text(1))), since: row.time(2),
                    until: row.timeIfAny(3), reason: row.text(4))
            }
        }
    }
}

extension Mute.Scope {
    fileprivate var sqlKey: [SQLValue] { [.text(device?.text ?? ""), .text(metric?.text ?? "")] }
}
