import Blocks
package import Ports
import SQL
package import Telemetry

extension SQLiteStore: SparingStore, HoldingStore {
    package var sparedSeriesMax: Int { SQLiteLimits.sparedSeriesMax }

    package func adapt(toSeries _: Int, besideOlderNodes _: Bool) {}

    package func hear(_ devices: [DeviceID], _ need: HeardNeed) async throws(StoreError) {
        guard !devices.isEmpty else { return }
        let waits = need == .later && holdSign.isShown
        try await reaching { () async throws(StoreError) in try await self.writer.hear(devices, waits: waits) }
        if !waits { await sweep(for: 0) }
    }

    package func newest(in slots: [Slot]) async throws(StoreError) -> SavedRows {
        try await scanning("reading latest rows") { tables in try tables.rowsWithTrails(in: slots).saved }
    }

    package func note(holdingThrough end: LogPosition?, of log: LogID) {
        holdSign.show(end.map { HoldSign.Held(log: log, end: $0) })
    }

    package var isAwaited: Bool { holdSign.isAwaited }

    package func hear(earlier times: [DeviceID: Instant]) async throws(StoreError) {
        try await reaching { () async throws(StoreError) in try await self.writer.hear(earlier: times) }
    }
}

extension ReadingTables {
    /// Only `/latest` asks for more rows at once than so many small owners have. Large owners leave short trails.
    private static let ownersMax = 4

    /// All that a replay needs.
    func saved(in slots: [Slot]) throws(StoreError) -> SavedRows {
        var (saved, ids) = try rowsWithTrails(in: slots)
        saved.silentSince = try silences(after: saved.followed.map { (ids[$0], saved.rows[$0]) })
        return saved
    }

    /// - Returns: The rows with their `later` readings, and the id of each row's series.
    fileprivate func rowsWithTrails(in slots: [Slot]) throws(StoreError) -> (saved: SavedRows, ids: [Int64]) {
        let select = try connection.prepare(SQLiteLatest.ofSlots)
        try select.bind("[" + slots.map { String($0.number) }.joined(separator: ",") + "]", 1)
        var (saved, ids) = (SavedRows(), [Int64]())
        while try select.step() {
            LatestTable.add(select, to: &saved)
            if ids.count < saved.rows.count { ids.append(select.int64(12)) }
        }
        saved.later = try readings(after: Array(zip(ids, saved.rows)))
        return (saved, ids)
    }

    /// See `SavedRows.later`. A flush may come a little after a trail is full, so this reads two.
    private func readings(after rows: [(id: Int64, row: LatestRow)]) throws(StoreError) -> [Series: [HistoryPoint]] {
        guard rows.count <= Self.ownersMax * SQLiteLimits.sparedSeriesMax else { return [:] }
        let asked = rows.filter { RowTrail.mayFollow($0.row.age, $0.row.verdict) && $0.row.time.microseconds < .max }
        var later: [Series: [HistoryPoint]] = [:]
        // In the order of the series, a part that many of them share is unpacked once.
        for (id, row) in asked.sorted(by: { $0.id < $1.id }) {
            var points: [HistoryPoint] = []
            try scan(id, (row.time.microseconds + 1)...Int64.max) { readings in
                points += readings.prefix(2 * RowTrail.readingsMax - points.count).lazy.map(\.point)
                return points.count < 2 * RowTrail.readingsMax
            }
            if !points.isEmpty { later[row.series] = points }
        }
        return later
    }

    /// See `SavedRows.silentSince`.
    private func silences(after rows: [(id: Int64, row: LatestRow)]) throws(StoreError) -> [Series: Instant] {
        let select = try connection.prepare(
            """
            SELECT start FROM silences WHERE series = ? AND start >= ? AND coalesce(ended, start) = start
            ORDER BY start LIMIT 1
            """)
        var starts: [Series: Instant] = [:]
        for (id, row) in rows {
            try select.bind(id, 1)
            try select.bind(row.time.microseconds, 2)
            while try select.step() { starts[row.series] = select.time(0) }
            select.reset()
        }
        return starts
    }
}
