package import Ports
import Telemetry

/// The table `incident_members`, which holds `Alert.members`. Its times are microseconds in both databases.
package enum MemberTable {
    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let name = dialect == .sqlite ? "TEXT" : #"text COLLATE "C""#
        let script = """
            CREATE TABLE incident_members (
                incident \(name) NOT NULL,
                device \(name) NOT NULL,
                start bigint NOT NULL,
                ended bigint,
                PRIMARY KEY (incident, device)
            ) \(dialect == .sqlite ? "WITHOUT ROWID" : "");
            CREATE INDEX incident_members_by_device ON incident_members (device);
            CREATE INDEX incident_members_by_start ON incident_members (start);
            """
        return ("incident_members", "ended", script)
    }

    package static let endings = (
        table: "incident_members", column: "ending",
        script: "ALTER TABLE incident_members ADD COLUMN ending smallint NOT NULL DEFAULT 0"
    )

    /// The condition for the rows of an incident that has expired.
    package static let isOrphan = "NOT EXISTS (SELECT 1 FROM alerts WHERE id = incident)"

    /// `IncidentMember.joined` in SQL. Run it after the alerts' own statement, whose row locks prevent deadlocks here.
    package static func upserts(of alerts: some Sequence<Alert>, _ dialect: SQLDialect) -> [SQLStatement] {
        let rows = alerts.flatMap { alert in
            alert.members.map { device, member -> [String] in
                [
                    alert.id.text, device.text, "\(member.start.microseconds)",
                    member.end?.microseconds.description ?? "", "\(member.ending?.rawValue ?? 0)",
                    "\(member.corrections)",
                ]
            }
        }
        func corrects(_ one: String, _ other: String) -> String {
            "(\(one).corrections > \(other).corrections AND coalesce(\(one).ended > \(other).start, true))"
        }
        let replaces = "(excluded.start > known.start OR \(corrects("excluded", "known")))"
        let endsLater = "coalesce(excluded.ended > known.ended, excluded.ended IS NOT NULL)"
        let sql = """
            INSERT INTO incident_members AS known (incident, device, start, ended, ending, corrections)
            SELECT c0, c1, CAST(c2 AS bigint), CAST(nullif(c3, '') AS bigint), CAST(c4 AS smallint), CAST(c5 AS bigint)
            FROM (\(dialect.rows("$1", 6))) AS given WHERE TRUE
            ON CONFLICT (incident, device) DO UPDATE SET start = excluded.start,
                ended = CASE WHEN \(replaces) OR \(endsLater) THEN excluded.ended ELSE known.ended END,
                ending = CASE WHEN \(replaces) OR excluded.ending > known.ending THEN excluded.ending ELSE known.ending END,
                corrections = CASE WHEN \(replaces) THEN excluded.corrections ELSE known.corrections END
            WHERE NOT \(corrects("known", "excluded"))
                AND (\(replaces) OR excluded.start = known.start AND (\(endsLater) OR excluded.ending > known.ending))
            """
        return SQLValue.parts(of: rows).map { (sql, [$0]) }
    }

    /// The condition on `alerts` for `AlarmQuery.members`.
    static func mayHave(_ devices: Set<DeviceID>, _ values: inout [SQLValue], _ dialect: SQLDialect) -> String {
        let names = dialect.rows(values.add(.rows(devices.map { [$0.text] })), 1)
        return """
            (id IN (SELECT incident FROM incident_members WHERE device IN (\(names)))
                OR devices > (SELECT count(*) FROM incident_members WHERE incident = alerts.id))
            """
    }
}

extension SQLConnection {
    /// Gives the incidents among the rows their members.
    func withMembers<Item>(_ items: [Item], _ alert: WritableKeyPath<Item, Alert>) throws(Fault) -> [Item] {
        let incidents = items.indices.filter { items[$0][keyPath: alert].episode.kind == .fleet }
        guard !incidents.isEmpty else { return items }
        let sql = """
            SELECT CAST(c1 AS bigint), device, start, ended, ending, corrections
            FROM (\(dialect.rows("$1", 2))) AS given CROSS JOIN incident_members WHERE incident = c0
            """
        let rows = try select(sql, [.rows(incidents.map { [items[$0][keyPath: alert].id.text, "\($0)"] })]) { row in
            let end = row.int64IfAny(3).map { Instant(microseconds: $0) }
            let member = IncidentMember(
                start: Instant(microseconds: row.int64(2)), end: end, ending: AlertTable.ending(row, 4),
                corrections: Int(clamping: row.int64(5)))
            return (Int(clamping: row.int64(0)), DeviceID(unchecked: row.text(1)), member)
        }
        var members: [Int: [DeviceID: IncidentMember]] = [:]
        for (index, device, member) in rows { members[index, default: [:]][device] = member }
        var items = items
        for index in incidents { items[index][keyPath: alert].members = members[index] ?? [:] }
        return items
    }
}
