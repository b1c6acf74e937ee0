package import Ports
package import Telemetry

/// The table `device_names`, and `name_stamp`, whose one row orders all changes to it (docs/develop/decisions/0032).
extension SQLStore {
    package func nameStamp() async throws(StoreError) -> NameStamp {
        try await read("reading the revision of names") { try $0.nameStamp(locking: false) }
    }

    package func names(after revision: Int64) async throws(StoreError) -> [NameEntry] {
        try await read("reading names", on: revision == 0 ? .search : .short) { connection in
            try connection.select(
                "SELECT \(NameRows.columns) FROM device_names WHERE revision > $1 LIMIT $2",
                [.int64(revision), .int64(Int64(NameLimits.entriesMax))], NameRows.row)
        }
    }

    package func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        try await write("changing names") { connection in
            let stamp = try connection.nameStamp(locking: true)
            let stored = try connection.select(
                "SELECT \(NameRows.columns) FROM device_names WHERE device IN (\(connection.dialect.rows("$1", 1)))",
                [.rows(change.devices.map { [$0.text] })], NameRows.row)
            let plan = change.plan(over: stored)
            guard !plan.entries.isEmpty else { return plan.outcome }
            let rows = try connection.int64("SELECT count(*) FROM device_names") ?? 0
            let isCrowded = rows > change.entriesMax - plan.entries.count
            if isCrowded {
                let texts = try connection.int64("SELECT count(*) FROM device_names WHERE value <> ''") ?? 0
                guard texts <= change.entriesMax - plan.growth else { return .full }
            }
            if change.isDryRun { return .done }
            let revision = try connection.advance(stamp, by: plan.digest)
            for start in stride(from: 0, to: plan.entries.count, by: SQLLimits.namesPerStatement) {
                try connection.put(plan.entries[start...].prefix(SQLLimits.namesPerStatement), revision: revision)
            }
            if isCrowded { try connection.run("DELETE FROM device_names WHERE value = ''", []) }
            if let (device, reason) = change.audit(of: plan) {
                try connection.audit(.name, job: AuditRow.operatorJob, of: device, reason, nil)
            }
            return .done
        }
    }
}

extension SQLConnection {
    /// Deletes the names of devices and their entries in the journal, within the transaction that deletes the devices.
    package func forgetNames(of devices: [DeviceID]) throws(Fault) {
        let stamp = try nameStamp(locking: true)
        try run("DELETE FROM journal WHERE device IN (\(dialect.rows("$1", 1)))", [.rows(devices.map { [$0.text] })])
        let gone = try select(
            "DELETE FROM device_names WHERE device IN (\(dialect.rows("$1", 1))) RETURNING \(NameRows.columns)",
            [.rows(devices.map { [$0.text] })]
        ) { NameRows.row($0) }
        if !gone.isEmpty { _ = try advance(stamp, by: gone.reduce(0) { $0 &- $1.digest }) }
    }

    fileprivate func nameStamp(locking: Bool) throws(Fault) -> NameStamp {
        let rows = try select("SELECT revision, digest FROM name_stamp \(locking ? dialect.forUpdate : "")", []) {
            NameStamp(revision: $0.int64(0), digest: $0.bits(1))
        }
        return rows.first ?? NameStamp(revision: 0, digest: 0)
    }

    /// - Returns: the new revision.
    fileprivate func advance(_ stamp: NameStamp, by digest: UInt64) throws(Fault) -> Int64 {
        let revision = stamp.revision &+ 1
        try run(
            """
            INSERT INTO name_stamp (id, revision, digest) VALUES (1, $1, $2)
            ON CONFLICT (id) DO UPDATE SET revision = excluded.revision, digest = excluded.digest
            """, [.int64(revision), .bits(stamp.digest &+ digest)])
        return revision
    }

    fileprivate func put(_ entries: ArraySlice<NameEntry>, revision: Int64) throws(Fault) {
        let rows = entries.map { entry in
            let (metric, field) = entry.field.stored
            return [entry.device.text, metric, field, entry.value, entry.isDiscovered ? NameRows.discovery : "person"]
        }
        // Without a WHERE, SQLite would take the ON for that of a join.
        try run(
            """
            INSERT INTO device_names (\(NameRows.columns), revision)
            SELECT given.*, $2 FROM (\(dialect.rows("$1", 5))) AS given WHERE true
            ON CONFLICT (device, metric, field) DO UPDATE SET
                value = excluded.value, source = excluded.source, revision = excluded.revision
            """, [.rows(rows), .int64(revision)])
    }
}

private enum NameRows {
    static let columns = "device, metric, field, value, source"
    static let discovery = "discovery"

    static func row(_ row: some SQLRow) -> NameEntry? {
        guard let field = NameField(metric: row.text(1), field: row.text(2)) else { return nil }
        return NameEntry(DeviceID(unchecked: row.text(0)), field, row.text(3), isDiscovered: row.text(4) == discovery)
    }
}
