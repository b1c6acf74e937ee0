package import Ports
package import Telemetry

/// The column `devices.kept` holds the time at which an operator refused the device's removal. The next report moves
/// `last_heard` past it, so flushes need not know the column. An earlier report that is written later does not.
package enum KeptDevices {
    static let kept = "devices.kept >= devices.last_heard"
    package static let notKept = "(devices.kept IS NULL OR devices.kept < devices.last_heard)"
}

extension SQLStore {
    package func keptDevices(limit: Int) async throws(StoreError) -> [DeviceID] {
        let sql = "SELECT name FROM devices WHERE \(KeptDevices.kept) ORDER BY name LIMIT $1"
        return try await read("reading kept devices") { connection in
            try connection.select(sql, [.limit(limit)]) { DeviceID(unchecked: $0.text(0)) }
        }
    }

    package func setKept(_ isKept: Bool, _ devices: [DeviceID], by name: String) async throws(StoreError) -> [DeviceID]
    {
        var changed: [DeviceID] = []
        for start in stride(from: 0, to: devices.count, by: SQLLimits.listedNames) {
            let names = (start..<start + SQLLimits.listedNames).map { $0 < devices.count ? devices[$0].text : nil }
            changed += try await write("keeping devices") { try $0.setKept(isKept, names, by: name) }
        }
        return changed.sorted()
    }
}

extension SQLConnection {
    /// Blocks deletions meanwhile, and locks devices in ID order, as flushes do.
    fileprivate func setKept(_ isKept: Bool, _ names: [String?], by name: String) throws(Fault) -> [DeviceID] {
        if dialect.locksRows { try run(SQLDialect.keepDeletionsOut, []) }
        var values: [SQLValue] = []
        let places = names.map { values.add(.text($0)) }.joined(separator: ", ")
        let now = "CASE WHEN last_heard > \(dialect.now) THEN last_heard ELSE \(dialect.now) END"
        let sql = """
            UPDATE devices SET kept = \(isKept ? now : "NULL") WHERE id IN (
                SELECT id FROM devices WHERE name IN (\(places)) AND \(isKept ? KeptDevices.notKept : KeptDevices.kept)
                ORDER BY id \(dialect.forUpdate))
            RETURNING name
            """
        let changed = try select(sql, values) { DeviceID(unchecked: $0.text(0)) }
        let reason = "\(name): \(isKept ? "kept until it reports again" : "left to the pruner again")"
        for device in changed.sorted() {
            try audit(isKept ? .keep : .release, job: AuditRow.operatorJob, of: device, reason, nil)
        }
        return changed
    }
}
