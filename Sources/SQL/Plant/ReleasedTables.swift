import Plant
import Ports
package import Telemetry

/// Repeats facts in the tables that earlier releases read, so that those can run beside this one and after it.
/// A new kind of setting has no such table.
struct ReleasedTables<Connection: SQLConnection> {
    let rows: PlantRows<Connection>

    private var connection: Connection { rows.connection }

    func mirror(_ parcel: PlantParcel, over old: FactTable) throws {
        try connection.run("UPDATE plant_head SET mirroring = 1", [])
        try put(names: parcel.facts.filter { $0.key.kind == NameEntry.kind }, over: old)
        for fact in parcel.facts {
            switch fact.key.kind {
            case AlarmLimit.kind: try put(AlarmLimit(fact), as: fact.key.subject)
            case Mute.kind: try put(Mute(fact), as: [.text(fact.key.subject), .text(fact.key.metric)])
            case Work.kind:
                try connection.run("DELETE FROM journal WHERE id = $1", [.text(fact.key.subject)])
                if let work = Work(fact) { try JournalTable.insert(work.entry, connection) }
            default: break
            }
        }
        if parcel.facts.contains(where: { SetupKind(rawValue: $0.key.kind) != nil }) { try putSetup() }
        for line in parcel.changes.flatMap(\.auditLines) {
            try connection.audit(line.decision, job: AuditRow.operatorJob, of: line.device, line.reason, nil)
        }
        try connection.run("UPDATE plant_head SET mirroring = 0", [])
    }

    private func put(names facts: [Fact], over old: FactTable) throws {
        guard !facts.isEmpty else { return }
        var digest: UInt64 = 0
        let texts: [[String]] = facts.compactMap { fact in
            guard let entry = NameEntry(fact.key, fact.value) else { return nil }
            digest &+= entry.digest &- (NameEntry(old[fact.key])?.digest ?? 0)
            return fact.key.texts.dropFirst() + [entry.value, entry.isDiscovered ? NameRows.discovery : "person"]
        }
        let revision = try connection.advanceNames(by: digest)
        for part in SQLValue.parts(of: texts) {
            try connection.run(
                """
                INSERT INTO device_names (\(NameRows.columns), revision)
                SELECT given.*, $2 FROM (\(connection.dialect.rows("$1", 5))) AS given WHERE true
                ON CONFLICT (device, metric, field) DO UPDATE SET
                    value = excluded.value, source = excluded.source, revision = excluded.revision
                """, [part, .int64(revision)])
        }
    }

    private func put(_ limit: AlarmLimit?, as id: String) throws {
        try connection.run("DELETE FROM limits WHERE id = $1", [.text(id)])
        // Without its kind it would cover all devices. `ReleasedFittings.copyLimits` has one for each of its own.
        guard let limit, limit.clauses.kind == nil else { return }
        try connection.run(
            "INSERT INTO limits (\(LimitTable.columns)) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)",
            [
                .text(id), .text(limit.metric.text), .text(limit.devices.text), .double(limit.low), .double(limit.high),
                .double(limit.hysteresis), .int64(limit.patience), .int64(Int64(limit.priority.rawValue)),
                .text(limit.place), .text(limit.storedStates),
            ])
    }

    private func put(_ mute: Mute?, as key: [SQLValue]) throws {
        try connection.run("DELETE FROM mutes WHERE device = $1 AND metric = $2", key)
        guard let mute else { return }
        try connection.run(
            "INSERT INTO mutes (device, metric, since, until, reason) VALUES ($1, $2, $3, $4, $5)",
            key + [.time(mute.since), .time(mute.until), .text(mute.reason)])
    }

    /// Release 0.3 takes a revision for a time, and writes its own copy over an earlier one.
    private func putSetup() throws {
        let last = min(try connection.int64("SELECT revision FROM setup") ?? 0, .max - 1)
        try connection.run(
            """
            INSERT INTO setup (id, revision, document) VALUES (1, $1, $2)
            ON CONFLICT (id) DO UPDATE SET revision = excluded.revision, document = excluded.document
            """,
            [
                .int64(max(last + 1, try connection.time().microseconds)),
                .text(try ReleasedSetup.document(of: try rows.factsOfSetup())),
            ])
    }
}

enum NameRows {
    static let columns = "device, metric, field, value, source"
    static let discovery = "discovery"

    static func row(_ row: some SQLRow) -> NameEntry? {
        guard let field = NameField(metric: row.text(1), field: row.text(2)) else { return nil }
        return NameEntry(DeviceID(unchecked: row.text(0)), field, row.text(3), isDiscovered: row.text(4) == discovery)
    }
}

extension SQLConnection {
    /// Deletes the names of devices, their history and their entries in the journal, within the transaction that deletes
    /// the devices. The plant learns of that as it does from an earlier release.
    package func forgetNames(of devices: [DeviceID]) throws(Fault) {
        _ = try int64("SELECT revision FROM name_stamp \(dialect.forUpdate)")
        let (listed, ids) = (dialect.rows("$1", 1), [SQLValue.rows(devices.map { [$0.text] })])
        try run("DELETE FROM journal WHERE device IN (\(listed))", ids)
        try run("DELETE FROM plant_edits WHERE kind = '\(NameEntry.kind)' AND subject IN (\(listed))", ids)
        let sql = "DELETE FROM device_names WHERE device IN (\(listed)) RETURNING \(NameRows.columns)"
        let gone = try select(sql, ids) { NameRows.row($0) }
        if !gone.isEmpty { _ = try advanceNames(by: gone.reduce(0) { $0 &- $1.digest }) }
    }

    /// Earlier releases follow the names by a revision, and check their copy against the sum of the entries' digests.
    /// - Returns: the new revision.
    fileprivate func advanceNames(by digest: UInt64) throws(Fault) -> Int64 {
        let old =
            try select("SELECT revision, digest FROM name_stamp", []) { ($0.int64(0), $0.bits(1)) }.first ?? (0, 0)
        try run(
            """
            INSERT INTO name_stamp (id, revision, digest) VALUES (1, $1, $2)
            ON CONFLICT (id) DO UPDATE SET revision = excluded.revision, digest = excluded.digest
            """, [.int64(old.0 &+ 1), .bits(old.1 &+ digest)])
        return old.0 &+ 1
    }

    func time() throws(Fault) -> Instant { try select("SELECT \(dialect.now)", []) { $0.time(0) }.first ?? .epoch }
}
