import CDatabases
import Logging
import Ports
import SQL
import Telemetry

extension Writer {
    /// Writes in several transactions, so that other nodes do not wait for all rows. This node's commits do wait: if
    /// one came between every two parts, a backlog would leave the saved states seconds behind.
    /// - Returns: The series unknown to the store.
    func flush(_ rows: [LatestRow]) throws(StoreError) -> [Series] {
        var unknown: [Series] = []
        for start in stride(from: 0, to: rows.count, by: SQLLimits.flushRowsPerTransaction) {
            unknown += try flush(
                part: rows[start...].prefix(SQLLimits.flushRowsPerTransaction),
                foldsCounts: SQLLimits.mayFoldCounts(flushing: rows.count))
        }
        return unknown
    }

    /// - Parameter waits: Whether the next commit of readings writes it.
    func hear(_ devices: [DeviceID], waits: Bool) throws(StoreError) {
        let now = clock()
        for device in devices { heard[device] = now }
        guard !waits else { return }
        try transaction("noting that \(heard.count) devices report", for: .bulk) { try writeHeard($1) }
        heard = [:]
    }

    /// An old report neither shows a hidden device nor undoes a retirement.
    func hear(earlier times: [DeviceID: Instant]) throws(StoreError) {
        let (now, all) = (clock(), Array(times))
        let sql = """
            UPDATE devices SET last_heard = $1
            WHERE name = $2 AND last_heard < $1 AND NOT \(RetiredDevices.isRetired(.sqlite))
            """
        for start in stride(from: 0, to: all.count, by: SQLLimits.flushRowsPerTransaction) {
            try transaction("noting when \(all.count) devices have reported", for: .bulk) { _, connection in
                for (device, time) in all[start...].prefix(SQLLimits.flushRowsPerTransaction) {
                    try connection.run(sql, [.int64(min(time, now).microseconds), .text(device.text)])
                }
            }
        }
    }

    func writeHeard(_ connection: SQLiteConnection) throws(StoreError) {
        for (device, time) in heard { try SQLiteLatest.hear(device, at: time, connection) }
    }

    private func flush(part rows: ArraySlice<LatestRow>, foldsCounts: Bool) throws(StoreError) -> [Series] {
        let now = clock()
        let (refused, unknown) = try transaction("writing \(rows.count) latest rows", for: .bulk) {
            session, connection in
            let directory = SeriesDirectory(session: session, connection: connection)
            try directory.align()
            let upsert = try connection.statement(SQLiteLatest.upsert)
            var heard: Set<DeviceID> = []
            var refused = 0
            var unknown: [Series] = []
            if foldsCounts { try PendingCounts.settle(connection) }
            var known: [(id: Int64, index: Int)] = []
            for index in rows.indices {
                // An unknown series was either deleted or will be created when its first reading is stored.
                let series = rows[index].series
                if let id = try directory.knownID(of: series) {
                    known.append((id, index))
                } else {
                    unknown.append(series)
                }
            }
            for (id, index) in known.sorted(by: <) {
                let row = rows[index]
                if let through = row.replacesThrough {
                    let clear = try connection.statement("DELETE FROM latest WHERE series = ? AND time <= ?")
                    try clear.bind(id, 1)
                    try clear.bind(through.microseconds, 2)
                    try clear.run()
                }
                try SQLiteLatest.bind(row, id: id, model: try directory.number(of: row.verdict.model), upsert)
                let result = sqlite3_step(upsert.pointer)
                let error = result == SQLITE_DONE ? nil : StoreError.sqlite(result, on: connection.pointer)
                upsert.reset()
                if let error {
                    guard StoreError.refusesRow(result) else { throw error }
                    refused += 1
                }
                guard row.isHeard, heard.insert(row.series.device).inserted else { continue }
                try SQLiteLatest.hear(row.series.device, at: now, connection)
            }
            return (refused, unknown)
        }
        if refused > 0 {
            log.warning(
                "the store refused latest rows; the readings themselves are kept", metadata: ["count": "\(refused)"])
        }
        return unknown
    }
}

enum SQLiteLatest {
    static let upsert = """
        INSERT INTO latest (series, time, value, score, result, late, model, last_heard, usual_interval, state)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (series) DO UPDATE SET
            time = excluded.time, value = excluded.value, score = excluded.score, result = excluded.result,
            late = excluded.late, model = excluded.model, last_heard = excluded.last_heard,
            usual_interval = excluded.usual_interval, state = excluded.state
        WHERE CASE WHEN excluded.time < latest.time THEN \(givesWay("latest", to: "excluded"))
            WHEN excluded.time > latest.time THEN NOT (\(givesWay("excluded", to: "latest"))) ELSE TRUE END
        """

    /// The SQL equivalent of `ReadingAge.givesWay`.
    private static func givesWay(_ row: String, to other: String) -> String {
        """
        \(row).time - \(row).last_heard > \(ReadingAge.aheadMin) AND \(other).last_heard > \(row).last_heard
            AND \(row).last_heard - \(other).time < \(ReadingAge.lateMin)
        """
    }

    /// Takes a JSON list of slots. It visits their devices in the order of the file, which halves the time for many slots.
    static let ofSlots = """
        SELECT \(LatestTable.columns), series.id
        FROM devices
        CROSS JOIN series ON series.device = devices.id
        LEFT JOIN latest ON latest.series = series.id
        LEFT JOIN model_ids ON model_ids.id = latest.model
        WHERE devices.id IN (
            SELECT id FROM devices INDEXED BY devices_by_slot WHERE slot IN (SELECT value FROM json_each(?)))
        AND NOT \(RetiredDevices.isRetired(.sqlite))
        """

    static func hear(_ device: DeviceID, at now: Instant, _ connection: SQLiteConnection) throws(StoreError) {
        let hear = try connection.statement(
            "UPDATE devices SET last_heard = MAX(last_heard, ?), hidden = 0 WHERE name = ?")
        try hear.bind(now.microseconds, 1)
        try hear.bind(device.text, 2)
        try hear.run()
    }

    static func bind(_ row: LatestRow, id: Int64, model: Int64, _ upsert: PreparedStatement) throws(StoreError) {
        try upsert.bind(id, 1)
        try upsert.bind(row.time.microseconds, 2)
        try upsert.bind(row.value, 3)
        try upsert.bind(row.verdict.score, 4)
        try upsert.bind(Int64(row.verdict.result.rawValue), 5)
        try upsert.bind(row.verdict.isLate ? 1 : 0 as Int64, 6)
        try upsert.bind(model, 7)
        try upsert.bind(row.lastHeard.microseconds, 8)
        try upsert.bind(row.usualInterval, 9)
        try upsert.bind(row.state, 10)
    }
}
