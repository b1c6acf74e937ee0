package import Ports
package import Telemetry

/// The column `devices.retired` holds the time at which a device had last been heard when it was retired. Its next report
/// unhides it and moves that time, so flushes need not know the column.
/// Its rows in `latest` stay, so that a series which does not come back with it is missed.
package enum RetiredDevices {
    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        ("devices", "retired", "ALTER TABLE devices ADD COLUMN retired \(dialect.timeType)")
    }

    /// A condition on `devices` that is never NULL.
    package static func isRetired(_ dialect: SQLDialect) -> String {
        "(devices.retired IS NOT NULL AND devices.hidden AND devices.retired >= \(dialect.heard))"
    }

    /// Retires up to $3 devices that have not reported after $1. The seen alarms are $2.
    fileprivate static func retiringDueOnes(_ dialect: SQLDialect) -> String {
        """
        UPDATE devices SET retired = \(dialect.heard) WHERE id IN (
            SELECT id FROM devices WHERE hidden AND \(dialect.heard) <= $1
            AND NOT \(isRetired(dialect)) AND \(KeptDevices.notKept)
            AND \(SparedDevices.mayBeRetired(seen: "$2", dialect))
            ORDER BY id LIMIT $3 \(dialect.forUpdate))
        RETURNING name
        """
    }

    /// Retires the device $1, unless it still reports.
    fileprivate static func retiringNamed(_ dialect: SQLDialect) -> String {
        """
        UPDATE devices SET hidden = TRUE, retired = \(dialect.heard) WHERE name = $1 AND (hidden OR EXISTS (
            SELECT 1 FROM series JOIN silences ON silences.series = series.id
            WHERE series.device = devices.id AND silences.ended IS NULL))
        RETURNING name
        """
    }
}

extension SQLStore {
    /// Blocks deletions meanwhile, and locks devices in ID order, as flushes do.
    package func retire(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [DeviceID] {
        try await write("retiring devices", as: .fenced(token)) { connection in
            let dialect = connection.dialect
            if dialect.locksRows { try connection.run(SQLDialect.keepDeletionsOut, []) }
            let sql = RetiredDevices.retiringDueOnes(dialect)
            let values: [SQLValue] = [.time(time), .text(try SparedDevices.seenAlarms(connection)), .limit(limit)]
            let names = try connection.select(sql, values) { DeviceID(unchecked: $0.text(0)) }
            for device in names.sorted() {
                try connection.endSilences(of: device)
                try connection.audit(.retire, of: device, reason, token)
            }
            if !names.isEmpty { try connection.run("UPDATE flock SET deletions = deletions + 1", []) }
            return names.sorted()
        }
    }

    package func retire(_ device: DeviceID, by name: String) async throws(StoreError) -> Bool {
        try await write("retiring a device") { connection in
            let dialect = connection.dialect
            if dialect.locksRows { try connection.run(SQLDialect.keepDeletionsOut, []) }
            let sql = RetiredDevices.retiringNamed(dialect)
            guard try !connection.select(sql, [.text(device.text)], { $0.text(0) }).isEmpty else { return false }
            try connection.endSilences(of: device)
            try connection.audit(.retire, job: AuditRow.operatorJob, of: device, "\(name): it is gone for good", nil)
            try connection.run("UPDATE flock SET deletions = deletions + 1", [])
            return true
        }
    }

    package func retiredDevices(limit: Int) async throws(StoreError) -> [DeviceID: Instant] {
        try await read("reading retired devices") { connection in
            let sql = """
                SELECT name, last_heard FROM devices WHERE \(RetiredDevices.isRetired(connection.dialect))
                ORDER BY last_heard DESC LIMIT $1
                """
            let rows = try connection.select(sql, [.limit(limit)]) { (DeviceID(unchecked: $0.text(0)), $0.time(1)) }
            return Dictionary(rows, uniquingKeysWith: max)
        }
    }
}

extension SQLConnection {
    fileprivate func endSilences(of device: DeviceID) throws(Fault) {
        let isOwn = """
            series IN (SELECT series.id FROM devices JOIN series ON series.device = devices.id WHERE devices.name = $1)
            """
        try run(
            """
            UPDATE silences SET cause = \(Silence.Cause.retired.rawValue),
                ended = CASE WHEN start < \(dialect.now) THEN \(dialect.now) ELSE start END
            WHERE ended IS NULL AND \(isOwn)
            """, [.text(device.text)])
    }
}
