import Ports
import SQL
import Telemetry

enum DeletionSQL {
    /// Atomically deletes the device and its series, which makes its readings unreachable. `sweep` later removes the
    /// readings, possibly millions. IDs are never reused, so new readings of the device cannot mix with them.
    /// - Returns: The tombstone's time, or nil if neither the store nor the caller knows the device.
    static func entomb(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry], _ link: Link) throws(Failure)
        -> Instant?
    {
        guard SafeText.isStorable(device.text) else { return nil }
        return try link.retryingLocks(PostgresLimits.deletionLockAttemptsMax) { link throws(Failure) in
            try tryToEntomb(device, isKnown: isKnown, lines, link)
        }
    }

    private static func tryToEntomb(_ device: DeviceID, isKnown: Bool, _ lines: [JournalEntry], _ link: Link)
        throws(Failure) -> Instant?
    {
        try link.transaction { link throws(Failure) in
            try link.script("SET LOCAL lock_timeout = \(PostgresLimits.deletionLockMilliseconds)")
            try takeTurn(link)
            let found = try link.query(
                "SELECT clock_timestamp(), (SELECT id FROM devices WHERE name = $1)", [.text(device.text)])
            let isHere = !found.isNull(0, 1)
            guard isHere || isKnown else { return nil }
            if isHere {
                try forget([(found.int64(0, 1), device)], link)
            } else {
                try link.forgetNames(of: [device])
                try link.query(countDeletion)
            }
            try link.audit(.delete, job: AuditRow.operatorJob, of: device, "an operator asked for it", nil)
            try JournalTable.add(traces: lines, link)
            return try leave([Tombstone(device: device, time: found.time(0, 0))], link)[device]
        }
    }

    // MARK: Steps shared by all deletions

    /// Blocks all other writers until the transaction ends.
    static func takeTurn(_ link: Link) throws(Failure) {
        // Take this lock first: the transaction that folds counts holds only this one while it locks many series rows.
        try link.query("SELECT 1 FROM (SELECT pg_advisory_xact_lock($1)) AS turn", [AdvisoryLock.settling])
        try link.query(DeletionLock.take.sql)
    }

    static func forget(_ devices: [(id: Int64, name: DeviceID)], _ link: Link) throws(Failure) {
        let ofSeries = "series IN (SELECT id FROM series WHERE device = ANY ($1))"
        let ofDevices = [
            """
            INSERT INTO deleted_series (series) SELECT id FROM series WHERE device = ANY ($1) ON CONFLICT DO NOTHING
            """,
            "DELETE FROM saved_rows WHERE \(ofSeries)",
            "DELETE FROM silences WHERE \(ofSeries)",
            "DELETE FROM shadow_scores WHERE \(ofSeries)",
            "DELETE FROM unscored_spans WHERE \(ofSeries)",
            "DELETE FROM series WHERE device = ANY ($1)",
            "DELETE FROM devices WHERE id = ANY ($1)",
        ]
        try link.forgetNames(of: devices.map(\.name))
        let ids = devices.map(\.id)
        _ = try link.pipeline(
            ofDevices.map { .init($0, [.int64s(ids)]) } + [
                .init("DELETE FROM quarantine WHERE device = ANY ($1)", [.texts(devices.map(\.name.text))])
            ] + PostgresAlerts.forget(devices.map(\.name)) + [
                .init(countDeletion)
            ])
    }

    /// Increments the counter through which name caches and slot owners detect deletions.
    private static let countDeletion = "UPDATE flock SET deletions = deletions + 1"

    /// - Parameter tombstones: At most one per device, timestamped after the locks were acquired so that all earlier
    ///   commits are older. An existing tombstone never moves back, even if the clock does.
    /// - Returns: The stored times.
    static func leave(_ tombstones: [Tombstone], _ link: Link) throws(Failure) -> [DeviceID: Instant] {
        let rows = try link.query(
            """
            INSERT INTO tombstones (device, time, slot) SELECT * FROM unnest($1, $2, $3)
            ON CONFLICT (device) DO UPDATE SET time = greatest(tombstones.time, excluded.time) RETURNING device, time
            """,
            [
                .texts(tombstones.map(\.device.text)), .times(tombstones.map(\.time)),
                .int32s(tombstones.map { Int32(Slot(of: $0.device).number) }),
            ])
        guard rows.count == tombstones.count else {
            throw .store(StoreError(.unusable, "no tombstone was written: look for triggers on its table"))
        }
        var times: [DeviceID: Instant] = [:]
        for row in rows.indices { times[DeviceID(unchecked: rows.text(row, 0))] = rows.time(row, 1) }
        return times
    }

    /// The tombstones in these slots, newest first.
    static func tombstones(in slots: [Slot], limit: Int, _ link: Link) throws(Failure) -> [Tombstone] {
        let limit = min(max(0, limit), SQLLimits.answerRowsMax)
        guard limit > 0, !slots.isEmpty else { return [] }
        let rows = try link.query(
            "SELECT device, time FROM tombstones WHERE slot = ANY ($1) ORDER BY time DESC, device LIMIT $2",
            [.int32s(Set(slots).sorted().map { Int32($0.number) }), .int64(Int64(limit))])
        return rows.indices.map { Tombstone(device: DeviceID(unchecked: rows.text($0, 0)), time: rows.time($0, 1)) }
    }
}
