import CDatabases
import Ports
import Telemetry

/// The readings of one series that a transaction stored.
struct StoredRun {
    let series: Int64
    let oldest: Int64
    var count: Int64
}

/// Keeps the outlines of busy series, as a part of each commit (docs/develop/decisions/0014).
///
/// `outline_points` holds copies of readings. Before a series' time in `outlined`, they include the lowest and highest
/// ordinary reading and the worst anomaly of each stretch. A late reading moves that time back.
struct SQLiteOutliner {
    /// Releases without outlines may share the file. `outline_state.stored` falls behind the checkpoints when one of
    /// them stores readings, which voids all outlines. `through` is the latest time in `outlined`, or later.
    static let addition = (
        table: "outline_state", column: "through",
        script: """
        CREATE TABLE outline_points (
            series INTEGER NOT NULL,
            time INTEGER NOT NULL,
            value REAL NOT NULL,
            score REAL NOT NULL,
            result INTEGER NOT NULL,
            PRIMARY KEY (series, time, value)
        ) WITHOUT ROWID;
        CREATE TABLE outlined (series INTEGER PRIMARY KEY, through INTEGER NOT NULL);
        CREATE TABLE outline_state (stored INTEGER NOT NULL, through INTEGER);
        INSERT INTO outline_state VALUES (0, NULL);
        """
    )

    private static let storedInAll = "(SELECT COALESCE(SUM(stored), 0) FROM checkpoints)"

    /// The readings that each series has received since it was last outlined, or since `countedFrom`.
    private var counts: [Int64: Int64] = [:]
    private var countedFrom = Instant.distantPast
    private var due: Set<Int64> = []

    /// The time before which a series' outline is complete; nil without one.
    static func end(of series: Int64, _ connection: SQLiteConnection) throws(StoreError) -> Instant? {
        let sql = "SELECT outlined.through FROM outlined, outline_state WHERE series = $1 AND stored = \(storedInAll)"
        return try connection.int64(sql, [.int64(series)]).map(Instant.init(microseconds:))
    }

    /// Has the sweep remove the outlines of series that a release without outlines has deleted.
    static func forgetOrphans(_ connection: SQLiteConnection) throws(StoreError) {
        try connection.execute(
            "INSERT OR IGNORE INTO deleted_series SELECT series FROM outlined WHERE series NOT IN (SELECT id FROM series)"
        )
    }

    /// Call this after inserting a transaction's readings, and before writing its checkpoint.
    mutating func update(after runs: [StoredRun], now: Instant, _ connection: SQLiteConnection) throws(StoreError) {
        guard !runs.isEmpty else { return }
        let stored = runs.reduce(0) { $0 + $1.count }
        let voiding = "UPDATE outline_state SET stored = \(Self.storedInAll), through = NULL"
        if try connection.run("\(voiding) WHERE stored <> \(Self.storedInAll)", []) > 0 {
            try connection.run("UPDATE outlined SET through = $1", [.time(.distantPast)])
        }
        try connection.run("UPDATE outline_state SET stored = stored + $1", [.int64(stored)])
        if let newest = try connection.int64("SELECT through FROM outline_state WHERE through NOT NULL") {
            let back = try connection.statement("UPDATE outlined SET through = ?2 WHERE series = ?1 AND through > ?2")
            for run in runs where run.oldest < newest {
                try back.bind(run.series, 1)
                try back.bind(Stretch.start(holding: Instant(microseconds: run.oldest)).microseconds, 2)
                try back.run()
                if sqlite3_changes(connection.pointer) > 0 { due.insert(run.series) }
            }
        }
        count(runs, now: now)
        var room = SQLiteLimits.outlinedPerCommitMin + 2 * Int(stored)
        let end = Stretch.start(holding: now.advanced(byMicroseconds: -SQLiteLimits.outlinedAfter))
        while room > 0, let series = due.first {
            if try Self.extend(series, to: end, room: &room, connection) { due.remove(series) }
        }
    }

    private mutating func count(_ runs: [StoredRun], now: Instant) {
        let isOld = !(0..<SQLiteLimits.outlineCountedFor).contains(now.microseconds(since: countedFrom))
        if isOld || counts.count > SQLLimits.seriesCacheCountMax { (counts, countedFrom) = ([:], now) }
        for run in runs {
            let count = counts[run.series, default: 0] + run.count
            counts[run.series] = count < SQLiteLimits.outlinedEvery ? count : 0
            if count >= SQLiteLimits.outlinedEvery { due.insert(run.series) }
        }
    }

    /// Outlines whole stretches until `room` readings are read.
    /// - Returns: Whether the outline now reaches `end` or the series' last stretch.
    private static func extend(
        _ series: Int64, to end: Instant, room: inout Int, _ connection: SQLiteConnection
    ) throws(StoreError) -> Bool {
        let known = try connection.int64("SELECT through FROM outlined WHERE series = $1", [.int64(series)])
        let select = try connection.statement(
            "SELECT time, value, score, result FROM readings WHERE series = ? AND time >= ? AND time < ? ORDER BY time")
        defer { select.reset() }
        try select.bind(series, 1)
        try select.bind(known ?? .min, 2)
        try select.bind(end.microseconds, 3)
        var extremes = StretchExtremes()
        var isDone = true
        room -= 1
        while try select.step() {
            let point = HistoryPoint(
                time: select.time(0), value: select.double(1), score: select.double(2), result: select.result(3))
            let endsStretch = extremes.add(point)
            room -= 1
            isDone = !(endsStretch && room <= 0)
            if !isDone { break }
        }
        guard !extremes.finished.isEmpty else { return true }
        for point in extremes.finished {
            try connection.run(
                "INSERT OR IGNORE INTO outline_points VALUES ($1, $2, $3, $4, $5)",
                [
                    .int64(series), .time(point.time), .double(point.value), .double(point.score),
                    .int64(Int64(point.result.rawValue)),
                ])
        }
        let through = SQLValue.time(Stretch.start(of: extremes.stretch))
        try connection.run("INSERT OR REPLACE INTO outlined VALUES ($1, $2)", [.int64(series), through])
        try connection.run("UPDATE outline_state SET through = MAX(COALESCE(through, $1), $1)", [through])
        return isDone
    }
}

/// Picks the readings of an outline from those of a series, which come oldest first.
private struct StretchExtremes {
    /// The picks of the stretches before `stretch`.
    private(set) var finished: [HistoryPoint] = []
    private(set) var stretch = Int64.min
    private var low: HistoryPoint?
    private var high: HistoryPoint?
    private var peak: HistoryPoint?

    /// - Returns: Whether the point begins a new stretch after an earlier one.
    mutating func add(_ point: HistoryPoint) -> Bool {
        let before = exchange(&stretch, with: Stretch.holding(point.time))
        if before != stretch { finished += [low.take(), high.take(), peak.take()].compactMap(\.self) }
        if point.result == .anomaly {
            if point.score > peak?.score ?? -.infinity { peak = point }
        } else {
            if point.value < low?.value ?? .infinity { low = point }
            if point.value > high?.value ?? -.infinity { high = point }
        }
        return before != stretch && before != .min
    }
}
