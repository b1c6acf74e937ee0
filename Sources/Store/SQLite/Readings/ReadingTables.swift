import Blocks
import Ports
import SQL
import Synchronization
import Telemetry

/// The first sign of damage that any connection of a store has met. It stays until the next start.
final class DamageNote: Sendable {
    private let first = Mutex<StoreError?>(nil)

    var error: StoreError? { first.withLock { $0 } }

    func note(_ error: StoreError) { first.withLock { $0 = $0 ?? error } }
}

/// The readings of the embedded store, for the length of one transaction (docs/develop/decisions/0046).
///
/// A reading is in exactly one place: in a block of its series, in a run of recent readings, or in a row of `readings`,
/// which is all that 0.1 and 0.2 know. The extensions in this folder append, scan, merge, remove and convert them.
final class ReadingTables {
    let connection: SQLiteConnection
    private let damage: DamageNote
    private var knownRuns: [Run]?
    /// For each run, the part that the last search found. Callers go through series in order, so it mostly fits the next.
    private var foundParts: [Int64: FoundPart] = [:]

    private struct FoundPart {
        let askedSeries: Int64
        let place: BlockPlace?
        var readings: [StoredReading]?
    }

    static let addition = (
        table: "layout", column: "rewritten",
        script: BlockTable.allCases.map(\.definition).joined() + """
            CREATE INDEX blocks_by_series_anomaly ON blocks (last_series, last_anomaly, first_anomaly)
                WHERE last_anomaly NOT NULL;
            CREATE TABLE damaged_blocks AS SELECT * FROM blocks WHERE 0;
            CREATE TABLE runs (
                id INTEGER PRIMARY KEY,
                count INTEGER NOT NULL,
                series_count INTEGER NOT NULL,
                first_time INTEGER NOT NULL,
                last_time INTEGER NOT NULL,
                commit_number INTEGER,
                target INTEGER,
                merged_through INTEGER NOT NULL
            );
            ALTER TABLE checkpoints ADD COLUMN block_writer INTEGER;
            CREATE TABLE layout (
                id INTEGER PRIMARY KEY CHECK (id = 1),
                keeps_rows INTEGER NOT NULL,
                commits INTEGER NOT NULL,
                appended INTEGER NOT NULL,
                rewritten INTEGER NOT NULL
            );
            INSERT INTO layout VALUES (1, 0, 0, 0, 0);
            """
    )

    init(_ connection: SQLiteConnection, damage: DamageNote) { (self.connection, self.damage) = (connection, damage) }

    // MARK: Runs

    func runs() throws(StoreError) -> [Run] {
        if let knownRuns { return knownRuns }
        let runs = try connection.selectOften("SELECT * FROM runs ORDER BY id") { row in
            Run(
                id: row.int64(0), count: row.int64(1), seriesCount: row.int64(2), firstTime: row.int64(3),
                lastTime: row.int64(4), commit: row.int64IfAny(5), target: row.int64IfAny(6),
                mergedThrough: row.int64(7))
        }
        knownRuns = runs
        return runs
    }

    func save(_ run: Run) throws(StoreError) {
        let numbers = [
            run.id, run.count, run.seriesCount, run.firstTime, run.lastTime, run.commit, run.target, run.mergedThrough,
        ]
        try connection.run(
            "INSERT OR REPLACE INTO runs VALUES ($1, $2, $3, $4, $5, $6, $7, $8)", numbers.map(SQLValue.int64))
        (knownRuns, foundParts[run.id]) = (nil, nil)
    }

    /// Forgets a run that has no parts left.
    func drop(_ run: Run) throws(StoreError) {
        try connection.run("DELETE FROM runs WHERE id = $1", [.int64(run.id)])
        (knownRuns, foundParts[run.id]) = (nil, nil)
    }

    func newRun() throws(StoreError) -> Run { Run(id: (try runs().last?.id ?? 0) &+ 1, count: 0, seriesCount: 0) }

    /// The parts that may hold readings of a series in a span of time.
    func parts(of series: Int64, _ times: ClosedRange<Int64>) throws(StoreError) -> [BlockPlace] {
        var parts: [BlockPlace] = []
        for run in try runs()
        where run.lastTime >= times.lowerBound && run.firstTime <= times.upperBound && series > run.mergedThrough {
            let known = foundParts[run.id]
            if known.map({ series < $0.askedSeries || series > $0.place?.lastSeries ?? .max }) ?? true {
                let place = try places(Self.partOfSeries, [.int64(run.id), .int64(series)]).first
                foundParts[run.id] = FoundPart(askedSeries: series, place: place)
            }
            if let place = foundParts[run.id]?.place, place.firstSeries <= series, place.overlaps(times) {
                parts.append(place)
            }
        }
        return parts
    }

    private static let partOfSeries = BlockTable.parts.places(
        where: "run = $1 AND last_series >= $2 ORDER BY last_series LIMIT 1")

    // MARK: Blocks and parts

    func places(_ sql: String, _ values: [SQLValue]) throws(StoreError) -> [BlockPlace] {
        try connection.selectOften(sql, values, BlockPlace.init)
    }

    /// Passes the sections of a block to `body`.
    /// - Returns: nil if the block is damaged. That is noted, and the other blocks stay readable.
    func open<T>(_ place: BlockPlace, _ body: (BlockCodec.Sections) throws(FormatError) -> T) throws(StoreError) -> T? {
        let select = try connection.statement(
            place.run == 0 ? "SELECT data FROM blocks WHERE id = ?" : "SELECT data FROM run_parts WHERE id = ?")
        defer { select.reset() }
        try select.bind(place.id, 1)
        do throws(StoreError) {
            if try select.step(), let found = try? body(BlockCodec.Sections(select.blob(0))) { return found }
        } catch {
            guard error.cause == .damage else { throw error }
        }
        damage.note(place.damage)
        return nil
    }

    /// The readings of a block or a part; nil if it is damaged.
    func readings(at place: BlockPlace) throws(StoreError) -> ArraySlice<StoredReading>? {
        let isFound = foundParts[place.run]?.place?.id == place.id
        if isFound, let known = foundParts[place.run]?.readings { return try unmerged(known, at: place) }
        let all = try open(place) { block throws(FormatError) in
            let all = try connection.codec.readings(of: block)
            guard all.first?.series == place.firstSeries, all.last?.series == place.lastSeries, all.count == place.count
            else { throw .invalid(what: "place of a block") }
            return all
        }
        guard let all else { return nil }
        if isFound { foundParts[place.run]?.readings = all }
        return try unmerged(all, at: place)
    }

    func anomalies(at place: BlockPlace) throws(StoreError) -> ArraySlice<StoredReading> {
        let all = try open(place) { block throws(FormatError) in try connection.codec.anomalies(of: block) }
        return try unmerged(all ?? [], at: place)
    }

    private func unmerged(_ all: [StoredReading], at place: BlockPlace) throws(StoreError) -> ArraySlice<StoredReading>
    {
        guard place.run != 0, let through = try runs().first(where: { $0.id == place.run })?.mergedThrough else {
            return all[...]
        }
        return all[all[...].firstIndex(past: { $0.series <= through })...]
    }

    /// Takes a block or a part out of its table. A damaged one moves to `damaged_blocks`, where checks still find it.
    func take(_ place: BlockPlace) throws(StoreError) -> ArraySlice<StoredReading> {
        let readings = try readings(at: place)
        if readings == nil {
            try connection.run(
                "INSERT INTO damaged_blocks SELECT * FROM \(place.table.rawValue) WHERE id = $1", [.int64(place.id)])
        }
        try delete(place)
        return readings ?? []
    }

    func delete(_ place: BlockPlace) throws(StoreError) {
        try connection.run("DELETE FROM \(place.table.rawValue) WHERE id = $1", [.int64(place.id)])
        foundParts[place.run] = nil
    }

    /// Writes one block, or one part of a run.
    func insert(_ readings: ArraySlice<StoredReading>, run: Int64 = 0) throws(StoreError) {
        guard let first = readings.first, let last = readings.last else { return }
        var (firstTime, lastTime) = (first.time, first.time)
        var (firstAnomaly, lastAnomaly): (Int64?, Int64?)
        for index in readings.indices {
            let time = readings[index].time
            (firstTime, lastTime) = (min(firstTime, time), max(lastTime, time))
            guard readings[index].result == .anomaly else { continue }
            (firstAnomaly, lastAnomaly) = (min(firstAnomaly ?? time, time), max(lastAnomaly ?? time, time))
        }
        let table: BlockTable = run == 0 ? .blocks : .parts
        try connection.run(
            "INSERT INTO \(table.rawValue) VALUES (NULL, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10)",
            [
                .int64(run), .int64(first.series), .int64(last.series), .int64(firstTime), .int64(lastTime),
                .double(last.value), .int64(Int64(readings.count)), .int64(firstAnomaly), .int64(lastAnomaly),
                .bytes(connection.codec.encode(readings, head: run == 0 ? BlockHead(of: readings) : nil)),
            ])
        foundParts[run] = nil
    }

    // MARK: Rows

    static let rowColumns = "series, time, value, score, result, late, model, reason"

    static func reading(_ row: PreparedStatement) -> StoredReading {
        StoredReading(
            series: row.int64(0), time: row.int64(1), value: row.double(2), score: row.double(3), model: row.int64(6),
            result: row.result(4), isLate: row.bool(5), reason: row.textIfAny(7))
    }

    func hasRows() throws(StoreError) -> Bool {
        try !connection.selectOften("SELECT 1 FROM readings LIMIT 1") { _ in () }.isEmpty
    }
}
