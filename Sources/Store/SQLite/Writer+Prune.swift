import CDatabases
import Ports
import SQL
import Telemetry

extension Writer {
    func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken
    ) throws(StoreError) -> [DeviceID] {
        try fenced(token, "hiding devices") { connection in
            let select = try connection.prepare(
                """
                SELECT id, name FROM devices WHERE hidden = 0 AND \(SilentDevices.heard) <= ?
                AND \(GraceSQL.isOver(grace, heard: SilentDevices.heard, .sqlite))
                AND \(KeptDevices.notKept) ORDER BY id LIMIT ?
                """)
            try select.bind(time.microseconds, 1)
            try select.bind(Int64(min(max(0, limit), SQLiteLimits.hiddenAtOnceMax)), 2)
            var silent: [(id: Int64, device: DeviceID)] = []
            while try select.step() { silent.append((select.int64(0), DeviceID(unchecked: select.text(1)))) }
            select.reset()
            silent.sort { $0.device < $1.device }
            let update = try connection.statement("UPDATE devices SET hidden = 1 WHERE id = ?")
            for one in silent {
                try update.bind(one.id, 1)
                try update.run()
                try connection.audit(.hide, of: one.device, reason, token)
            }
            return silent.map(\.device)
        }
    }

    func delete(
        _ devices: [SilentDevice], reason: String, _ token: FencingToken
    ) throws(StoreError) -> [Tombstone] {
        try fenced(token, "deleting silent devices") { connection in
            let now = clock()
            let look = try SilentDevices.Look(connection)
            var (gone, lines) = ([Tombstone](), [JournalEntry]())
            let devices = devices.prefix(SQLiteLimits.deletedAtOnceMax)
            let deletable = try SparedDevices.deletable(among: devices.map(\.device), connection)
            for asked in devices where deletable.contains(asked.device) {
                guard let found = try look.at(asked.device), found.device.lastHeard == asked.lastHeard,
                    found.device.readings == asked.readings
                else { continue }
                try Self.forget(asked.device, id: found.id, connection)
                let time = try Self.leave(asked.tombstone(at: now), connection)
                gone.append(Tombstone(device: asked.device, time: time))
                try connection.audit(.delete, of: asked.device, reason, token)
                lines += asked.lines
            }
            try JournalTable.add(traces: lines, connection)
            return gone
        }
    }

    func restore(_ device: DeviceID) throws(StoreError) -> Instant? {
        try transaction("restoring device \(device)") { _, connection in
            let now = clock()
            let update = try connection.statement(
                "UPDATE devices SET hidden = 0, restored = ? WHERE name = ?")
            try update.bind(now.microseconds, 1)
            try update.bind(device.text, 2)
            try update.run()
            guard sqlite3_changes(connection.pointer) > 0 else { return nil }
            try connection.audit(.restore, of: device, "an operator asked for it", nil)
            return now
        }
    }

    // MARK: Retention

    /// Deletes expired readings series by series in key order, up to the row limit of one transaction.
    func dropReadings(
        before time: Instant, after cursor: RetentionCursor?, _ token: FencingToken
    ) throws(StoreError) -> RetentionPart {
        try fenced(token, "dropping old readings") { connection in
            if cursor == nil { try SQLiteSilences.forget(endedBefore: time, connection) }
            let cut = Stretch.start(holding: time).microseconds
            let series = try Self.series(after: cursor?.series ?? 0, connection)
            let tables = ReadingTables(connection, damage: damage)
            var left = SQLiteLimits.retentionRowsMax
            left -= try tables.removeFromRuns(before: cut, countMax: left)
            var done = cursor?.series ?? 0
            for one in series where left > 0 && cut > .min {
                left -= try tables.remove(of: one, Int64.min...cut - 1, countMax: left, fromRuns: false)
                if left > 0 { done = one }
            }
            let dropped = SQLiteLimits.retentionRowsMax - left
            let isTold = cursor?.isTold == true
            if dropped > 0 { try JournalTable.noteDrop(before: Instant(microseconds: cut), connection) }
            if dropped > 0, !isTold {
                let reason = "readings of before \(Instant(microseconds: cut)) are dropped"
                try connection.audit(.drop, job: Self.retentionJob, reason, token)
            }
            let isEnd = left > 0 && series.count < SQLiteLimits.retentionSeriesMax
            let next = RetentionCursor(series: done, isTold: isTold || dropped > 0)
            return RetentionPart(dropped: dropped, next: isEnd ? nil : next)
        }
    }

    private static let retentionJob = "retention"

    private static func series(
        after series: Int64, _ connection: SQLiteConnection
    ) throws(StoreError) -> [Int64] {
        let select = try connection.statement("SELECT id FROM series WHERE id > ? ORDER BY id LIMIT ?")
        try select.bind(series, 1)
        try select.bind(Int64(SQLiteLimits.retentionSeriesMax), 2)
        defer { select.reset() }
        var found: [Int64] = []
        while try select.step() { found.append(select.int64(0)) }
        return found
    }
}
