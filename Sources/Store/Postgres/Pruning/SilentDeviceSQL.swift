import Ports
import SQL
import Telemetry

/// Queries devices by the time they last reported.
///
/// Each query scans `devices`, because an index on that time would be updated by every flush. None reads `readings`.
enum SilentDeviceSQL {
    private static let heard = SQLDialect.postgres.heard
    private static let heardMicroseconds = "(extract(epoch FROM \(heard)) * 1000000)::bigint"

    static func census(_ query: CensusQuery, _ link: Link) throws(Failure) -> Census {
        let approved = query.approved ?? .distantPast
        let quick = try link.query(
            "SELECT count(*) FILTER (WHERE \(heard) > $1), count(*) FROM devices WHERE \(heard) > $2",
            [.time(query.recent), .time(approved)])
        let (heardCount, all) = (Int(quick.int64(0, 0)), Int(quick.int64(0, 1)))
        guard all > 2 * heardCount else { return Census(heard: heardCount, fellSilent: all - heardCount) }
        return try byRhythm(query, approved, link)
    }

    /// Classifies each device by the usual interval of its most frequent series, which is read from `latest`.
    private static func byRhythm(
        _ query: CensusQuery, _ approved: Instant, _ link: Link
    ) throws(Failure) -> Census {
        let rows = try link.query(
            """
            SELECT \(heard), min(latest.usual_interval) FILTER (WHERE latest.usual_interval > 0)
            FROM devices LEFT JOIN series ON series.device = devices.id
            LEFT JOIN saved_rows AS latest ON latest.series = series.id
            WHERE \(heard) > $1 GROUP BY devices.id
            """, [.time(approved)])
        var census = Census()
        for row in rows.indices {
            let interval = rows.isNull(row, 1) ? 0 : rows.int64(row, 1)
            census.count(query.standing(heard: rows.time(row, 0), usualInterval: interval))
        }
        return census
    }

    static func silent(
        heardThrough time: Instant, grace: HidingGrace?, isHidden: Bool?, limit: Int, _ link: Link
    ) throws(Failure) -> [SilentDevice] {
        let limit = min(limit, SQLLimits.answerRowsMax)
        guard limit > 0 else { return [] }
        let wanted =
            isHidden.map { " AND hidden = \($0)" } ?? " AND \(SparedDevices.mayBeDeleted(seen: "$3", .postgres))"
        let page = """
            SELECT id, name, hidden, \(heard) AS heard FROM devices WHERE \(heard) <= $1\(wanted)
            AND \(GraceSQL.isOver(grace, heard: heardMicroseconds, .postgres))
            AND \(KeptDevices.notKept) ORDER BY heard, name LIMIT $2
            """
        var parameters: [Parameter] = [.time(time), .int64(Int64(limit))]
        if isHidden == nil { parameters.append(.text(try SparedDevices.seenAlarms(link))) }
        let rows = try counted(page, parameters, link)
        return rows.indices.map { device(rows, $0) }
    }

    /// The given devices that have not changed since they were listed, with their IDs and the server's time.
    static func unchanged(
        _ devices: [SilentDevice], _ link: Link
    ) throws(Failure) -> [(id: Int64, device: SilentDevice, now: Instant)] {
        var asked: [DeviceID: SilentDevice] = [:]
        for one in devices { asked[one.device] = one }
        let page = """
            SELECT id, name, hidden, \(heard) AS heard FROM devices
            WHERE name = ANY ($1) AND \(KeptDevices.notKept) AND \(SparedDevices.mayBeDeleted(seen: "$2", .postgres))
            """
        let rows = try counted(page, [.texts(asked.keys.map(\.text)), .text(SparedDevices.seenAlarms(link))], link)
        return rows.indices.compactMap { row in
            let found = device(rows, row)
            guard let asked = asked[found.device], asked.lastHeard == found.lastHeard,
                asked.readings == found.readings
            else { return nil }
            return (rows.int64(row, 4), asked, rows.time(row, 5))
        }
    }

    /// Selects the devices of `page` with their reading counts, including pending counts.
    private static func counted(_ page: String, _ parameters: [Parameter], _ link: Link) throws(Failure) -> Rows {
        try link.query(
            """
            WITH page AS MATERIALIZED (\(page)), \(ReadingCounts.pendingOfPage)
            SELECT page.name, page.heard,
                coalesce(sum(coalesce(series.readings, 0) + coalesce(pending.readings, 0)), 0)::bigint,
                page.hidden, page.id, clock_timestamp()
            FROM page LEFT JOIN series ON series.device = page.id LEFT JOIN pending ON pending.series = series.id
            GROUP BY page.id, page.name, page.heard, page.hidden ORDER BY page.heard, page.name
            """, parameters)
    }

    private static func device(_ rows: Rows, _ row: Int) -> SilentDevice {
        SilentDevice(
            device: DeviceID(unchecked: rows.text(row, 0)), lastHeard: rows.time(row, 1),
            readings: UInt64(clamping: rows.int64(row, 2)), isHidden: rows.bool(row, 3))
    }

    /// Locks devices in ID order, as flushes do. A device that a flush just updated is rechecked and skipped.
    static func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken, _ link: Link
    ) throws(Failure) -> [DeviceID] {
        try Fence.transaction(token, link) { link throws(Failure) in
            let limit = min(max(0, limit), PostgresLimits.hiddenAtOnceMax)
            let rows = try link.query(
                """
                WITH silent AS MATERIALIZED (
                    SELECT id FROM devices WHERE NOT hidden AND \(heard) <= $1 AND \(KeptDevices.notKept)
                    AND \(GraceSQL.isOver(grace, heard: heardMicroseconds, .postgres))
                    ORDER BY id LIMIT $2 FOR NO KEY UPDATE),
                gone AS (
                    UPDATE devices SET hidden = true FROM silent WHERE devices.id = silent.id RETURNING devices.name)
                SELECT name FROM gone ORDER BY name
                """, [.time(time), .int64(Int64(limit))])
            let devices = rows.indices.map { DeviceID(unchecked: rows.text($0, 0)) }
            if !devices.isEmpty { try audit(.hide, of: devices, reason, token, link) }
            return devices
        }
    }

    static func delete(
        _ devices: [SilentDevice], reason: String, _ token: FencingToken, _ link: Link
    ) throws(Failure) -> [Tombstone] {
        let devices = devices.prefix(PostgresLimits.deletedAtOnceMax).filter { SafeText.isStorable($0.device.text) }
        return try link.retryingLocks(PostgresLimits.deletionLockAttemptsMax) { link throws(Failure) in
            try Fence.transaction(token, link) { link throws(Failure) in
                try DeletionSQL.takeTurn(link)
                let gone = try unchanged(devices, link)
                guard !gone.isEmpty else { return [] }
                try DeletionSQL.forget(gone.map { ($0.id, $0.device.device) }, link)
                let times = try DeletionSQL.leave(gone.map { $0.device.tombstone(at: $0.now) }, link)
                try audit(.delete, of: gone.map(\.device.device), reason, token, link)
                try JournalTable.add(traces: gone.flatMap(\.device.lines), link)
                return gone.compactMap { one in
                    times[one.device.device].map { Tombstone(device: one.device.device, time: $0) }
                }
            }
        }
    }

    /// Writes one audit row per device, in the given order.
    private static func audit(
        _ decision: AuditRow.Decision, of devices: [DeviceID], _ reason: String, _ token: FencingToken, _ link: Link
    ) throws(Failure) {
        try link.query(
            """
            INSERT INTO audit (time, job, device, decision, reason, fencing_token)
            SELECT clock_timestamp(), $1, told.device, $2, $3, $4
            FROM unnest($5) WITH ORDINALITY AS told (device, number) ORDER BY told.number
            """,
            [
                .text(JobTable.job), .text(decision.rawValue), .text(reason), Parameter(.bits(token.number)),
                .texts(devices.map(\.text)),
            ])
    }

    /// Restores a device while blocking deletions, which must see that it now counts as active.
    static func restore(_ device: DeviceID, _ link: Link) throws(Failure) -> Instant? {
        guard SafeText.isStorable(device.text) else { return nil }
        return try link.transaction { link throws(Failure) in
            try link.query(DeletionLock.keepOut.sql)
            let rows = try link.query(
                """
                UPDATE devices SET hidden = false, restored = clock_timestamp() WHERE name = $1 RETURNING restored
                """, [.text(device.text)])
            guard rows.count > 0 else { return nil }
            try link.audit(.restore, of: device, "an operator asked for it", nil)
            return rows.time(0, 0)
        }
    }
}
