import Platform
package import Ports
import SQL
package import Telemetry

/// Copies all that is readable of a damaged store into a new one.
package struct SQLiteSalvage {
    /// The readings of one series that may be missing. Nil stands for the start or the end of its history.
    package struct LostReadings: Hashable, Sendable {
        package let series: Series
        package let after: Instant?
        package let before: Instant?
        /// How many readings of this span were found on pages that SQLite cannot reach. They are saved.
        package fileprivate(set) var foundCount = 0
    }

    package private(set) var readingsCount = 0
    package private(set) var lostReadings: [LostReadings] = []
    /// The other tables that lost rows, sorted.
    package private(set) var damagedTables: [String] = []
    /// The places in `lostReadings` for each series' id.
    private var gapsOfSeries: [Int64: Range<Int>] = [:]

    /// - Parameter target: An empty file. The new store is complete in it, without a write-ahead log.
    package init(_ path: String, to target: String) throws(StoreError) {
        let clock: @Sendable () -> Instant = { SystemClock().instant }
        let (origin, place) = (DatabaseLocation(unchecked: path), DatabaseLocation(unchecked: target))
        let source = try SQLiteConnection(origin, as: .keeper, clock: clock)
        // With a writable schema, SQLite also opens a file that is cut short.
        try source.execute("PRAGMA writable_schema = ON; PRAGMA cell_size_check = ON; PRAGMA query_only = ON; BEGIN")
        guard (try? source.prepare("SELECT series FROM readings")) != nil else {
            throw StoreError(.unusable, "\(path) is empty, or its list of tables cannot be read: restore a backup")
        }
        guard (try? source.int64("SELECT schema_version FROM flock")) ?? 0 <= SQLiteMigrations.withBlocks else {
            throw StoreError(.unusable, "\(path) is the store of a newer release: salvage it with that one")
        }
        let copy = try SQLiteConnection(place, as: .keeper, clock: clock)
        try copy.execute("\(FreeRoom.keepingMap); PRAGMA journal_mode = MEMORY; BEGIN")
        var generator = SystemRandomNumberGenerator()
        _ = try SQLiteOpening.migrate(copy, fresh: FlockID(using: &generator), place)
        try copyTables(from: source, to: copy)
        if !lostReadings.isEmpty {
            try copyLoosePages(of: path, pageBytes: Int(try source.int64("PRAGMA page_size") ?? 4_096), to: copy)
        }
        if (try? source.prepare("SELECT data FROM blocks")) != nil { try copyBlocks(from: source, at: path, to: copy) }
        try copy.execute(
            """
            UPDATE flock SET schema_version =
                IIF(EXISTS (SELECT 1 FROM blocks), \(SQLiteMigrations.withBlocks), \(SQLiteMigrations.newest));
            DELETE FROM reading_counts;
            UPDATE series SET readings = (SELECT COUNT(*) FROM readings WHERE readings.series = series.id)
                + (SELECT IFNULL(SUM(count), 0) FROM blocks WHERE run = 0 AND last_series = series.id);
            """)
        readingsCount = Int(try copy.int64("SELECT SUM(readings) FROM series") ?? 0)
        try copy.execute("COMMIT")
        try copy.check(as: target)
    }

    private mutating func copyTables(from source: SQLiteConnection, to copy: SQLiteConnection) throws(StoreError) {
        let names = try copy.select(
            "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY name", []
        ) { $0.text(0) }
        var bySeries: [(name: String, table: TableSalvage)] = []
        for name in names where !Self.blockTables.contains(name) {
            guard let table = try TableSalvage(name, from: source, to: copy) else { continue }
            if table.isBySeries {
                bySeries.append((name, table))
            } else if try !table.copy().isEmpty {
                damagedTables.append(name)
            }
        }
        try Self.restoreNames(from: source, to: copy)
        let all = try Self.series(in: copy)
        for (name, table) in bySeries {
            for (id, series) in all {
                let gaps = try table.copy(series: id)
                if name == "readings" {
                    gapsOfSeries[id] = lostReadings.count..<lostReadings.count + gaps.count
                    lostReadings += gaps.map {
                        LostReadings(
                            series: series, after: $0.after.map(Instant.init(microseconds:)),
                            before: $0.before.map(Instant.init(microseconds:)))
                    }
                } else if !gaps.isEmpty, !damagedTables.contains(name) {
                    damagedTables.append(name)
                }
            }
        }
        damagedTables.sort()
    }

    private static let blockTables = BlockTable.allCases.map(\.rawValue) + ["runs", "damaged_blocks"]

    private static func series(in copy: SQLiteConnection) throws(StoreError) -> [(id: Int64, series: Series)] {
        try copy.select(
            "SELECT series.id, name, metric FROM series JOIN devices ON devices.id = series.device ORDER BY 2, 3", []
        ) { (id: $0.int64(0), series: $0.series(1, 2)) }
    }

    private mutating func copyBlocks(
        from source: SQLiteConnection, at path: String, to copy: SQLiteConnection
    ) throws(StoreError) {
        let all = try Self.series(in: copy)
        let blocks = try BlockSalvage(
            from: source, path: path, to: ReadingTables(copy, damage: DamageNote()), series: Set(all.map(\.id)))
        let lost = blocks.lost.sorted { $0.firstTime < $1.firstTime }
        let (ofOne, ofMany) = (
            Dictionary(grouping: lost.filter { $0.run == 0 }, by: \.lastSeries), lost.filter { $0.run != 0 }
        )
        for (id, series) in all {
            if blocks.isUnsure { lostReadings.append(LostReadings(series: series, after: nil, before: nil)) }
            for place in ofOne[id, default: []] + ofMany.filter({ $0.firstSeries <= id && id <= $0.lastSeries }) {
                lostReadings.append(
                    LostReadings(
                        series: series, after: Instant(microseconds: place.firstTime &- 1),
                        before: Instant(microseconds: place.lastTime &+ 1)))
            }
        }
    }

    /// Takes only readings within the gaps, because free pages may still hold deleted ones.
    private mutating func copyLoosePages(of path: String, pageBytes: Int, to copy: SQLiteConnection) throws(StoreError)
    {
        let insert = """
            INSERT OR IGNORE INTO readings (series, time, value, score, result, late, model, reason)
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
            """
        try LoosePages.scan(path, pageBytes: pageBytes) { row throws(StoreError) in
            let place = gapsOfSeries[row.series]?.first {
                (lostReadings[$0].after ?? .distantPast).microseconds < row.time
                    && row.time < (lostReadings[$0].before ?? .distantFuture).microseconds
            }
            guard let place, try copy.run(insert, row.values) > 0 else { return }
            lostReadings[place].foundCount += 1
        }
    }

    /// Readings are useless without the names of their series. The unique indexes hold a second copy of those.
    private static func restoreNames(from source: SQLiteConnection, to copy: SQLiteConnection) throws(StoreError) {
        let devices = try? source.select("SELECT id, name FROM devices INDEXED BY sqlite_autoindex_devices_1", []) {
            (id: $0.int64(0), name: DeviceID(unchecked: $0.text(1)))
        }
        for (id, name) in devices ?? [] {
            try copy.run(
                "INSERT OR IGNORE INTO devices (id, name, slot, first_seen, last_heard) VALUES ($1, $2, $3, :now, :now)",
                [.int64(id), .text(name.text), .int64(Int64(Slot(of: name).number))])
        }
        let series = try? source.select(
            "SELECT id, device, metric FROM series INDEXED BY sqlite_autoindex_series_1", []
        ) {
            [SQLValue.int64($0.int64(0)), .int64($0.int64(1)), .text($0.text(2))]
        }
        for values in series ?? [] {
            try copy.run("INSERT OR IGNORE INTO series (id, device, metric) VALUES ($1, $2, $3)", values)
        }
        // A new device would otherwise get the id of a lost one, and with it that one's series.
        try copy.execute("DELETE FROM series WHERE device NOT IN (SELECT id FROM devices)")
    }
}
