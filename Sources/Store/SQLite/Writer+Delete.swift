import CDatabases
import Ports
import SQL
import Telemetry

extension Writer {
    /// Atomically deletes the device and its series, which makes its readings unreachable. `sweep` later removes the
    /// readings, possibly millions. IDs are never reused, so new readings of the device cannot mix with them.
    /// - Returns: The tombstone's time, or nil if neither the store nor the caller knows the device.
    func entomb(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) throws(StoreError) -> Instant? {
        try transaction("deleting device \(device)") { _, connection in
            // Read the clock under the write lock, so that all earlier commits are older than the tombstone.
            let now = clock()
            let select = try connection.statement("SELECT id FROM devices WHERE name = ?")
            try select.bind(device.text, 1)
            let id = try select.step() ? select.int64(0) : nil
            select.reset()
            guard id != nil || isKnown else { return nil }
            if let id {
                try Self.forget(device, id: id, connection)
            } else {
                try connection.forgetNames(of: [device])
                try connection.statement(Self.countDeletion).run()
            }
            try connection.audit(.delete, job: AuditRow.operatorJob, of: device, "an operator asked for it", nil)
            try JournalTable.add(traces: lines, connection)
            return try Self.leave(Tombstone(device: device, time: now), connection)
        }
    }

    // MARK: Steps shared by all deletions

    static func forget(
        _ device: DeviceID, id: Int64, _ connection: SQLiteConnection
    ) throws(StoreError) {
        for sql in [
            "INSERT OR IGNORE INTO deleted_series (series) SELECT id FROM series WHERE device = ?",
            "DELETE FROM latest WHERE series IN (SELECT id FROM series WHERE device = ?)",
            "DELETE FROM silences WHERE series IN (SELECT id FROM series WHERE device = ?)",
            "DELETE FROM shadow_scores WHERE series IN (SELECT id FROM series WHERE device = ?)",
            "DELETE FROM unscored_spans WHERE series IN (SELECT id FROM series WHERE device = ?)",
            "DELETE FROM series WHERE device = ?",
            "DELETE FROM devices WHERE id = ?",
        ] {
            let statement = try connection.statement(sql)
            try statement.bind(id, 1)
            try statement.run()
        }
        try connection.forgetNames(of: [device])
        for sql in ["DELETE FROM quarantine WHERE device = ?"] + SQLiteAlerts.forgetDevice {
            let statement = try connection.statement(sql)
            try statement.bind(device.text, 1)
            try statement.run()
        }
        try connection.statement(Self.countDeletion).run()
    }

    /// Increments the counter through which name caches and slot owners detect deletions.
    private static let countDeletion = "UPDATE flock SET deletions = deletions + 1"

    /// Writes a tombstone. An existing one never moves back, even if the clock does.
    /// - Returns: The stored time.
    static func leave(
        _ tombstone: Tombstone, _ connection: SQLiteConnection
    ) throws(StoreError) -> Instant {
        let insert = try connection.statement(
            """
            INSERT INTO tombstones (device, time, slot) VALUES (?, ?, ?)
            ON CONFLICT (device) DO UPDATE SET time = MAX(time, excluded.time) RETURNING time
            """)
        try insert.bind(tombstone.device.text, 1)
        try insert.bind(tombstone.time.microseconds, 2)
        try insert.bind(Int64(Slot(of: tombstone.device).number), 3)
        guard try insert.step() else { throw .damaged("no tombstone was written") }
        let time = Instant(microseconds: insert.int64(0))
        // A statement with RETURNING is complete only when stepped to its end.
        while try insert.step() {}
        insert.reset()
        return time
    }

    /// Removes a part of the readings of deleted series.
    /// - Returns: true if there are more.
    func sweep() throws(StoreError) -> Bool {
        try transaction("removing deleted readings") { _, connection in
            let next = try connection.statement("SELECT series FROM deleted_series LIMIT 1")
            let series = try next.step() ? next.int64(0) : nil
            next.reset()
            guard let series else { return false }
            let tables = ReadingTables(connection, damage: damage)
            try tables.removeFromRuns(deleted: series)
            let countMax = try tables.hasRows() ? SQLiteLimits.sweptRowsPerTransaction : SQLiteLimits.sweptPackedMax
            guard try tables.remove(of: series, .always, countMax: countMax, fromRuns: false) < countMax else {
                return true
            }
            try connection.run(
                "DELETE FROM damaged_blocks WHERE first_series = $1 AND last_series = $1", [.int64(series)])
            try connection.run("DELETE FROM deleted_series WHERE series = $1", [.int64(series)])
            return true
        }
    }
}
