import Ports
import SQL
import Telemetry

/// The rows that owners save.
enum PostgresLatest {
    /// Writes one batch of a flush.
    /// - Returns: The series unknown to the store, and the number of rows that cannot be stored.
    static func flush(_ rows: [LatestRow], _ link: Link) throws(Failure) -> (unknown: [Series], refused: Int) {
        let storable = newest(of: rows).filter {
            SafeText.isStorable($0.series.device.text) && SafeText.isStorable($0.series.metric.text)
        }
        let good = storable.filter(\.value.isFinite)
        // Any row can mark a series as active, since the newest may only have moved between owners.
        let heard = Set(rows.filter(\.isHeard).map(\.series))
        return try link.transaction { link throws(Failure) in
            let opening = try link.pipeline([
                DeletionLock.keepOut, .init("SELECT max(\(NameCache.stamp)) FROM flock"), genericPlans,
            ])
            link.names.align(stamp: opening[1].text(0, 0))
            let directory = NameDirectory(link: link)
            let ids = try directory.known(storable.map(\.series))
            let numbers = try directory.numbers(of: Set(good.map(\.verdict.model)))
            var order: [(id: Int64, index: Int)] = []
            var devices: Set<Int64> = []
            for (index, row) in storable.enumerated() {
                guard let found = ids[index] else { continue }
                if row.value.isFinite { order.append((found.series, index)) }
                if heard.contains(row.series) { devices.insert(found.device) }
            }
            let known = order.sorted(by: <).map { (id: $0.id, row: storable[$0.index]) }
            _ = try link.pipeline([upsert(known, numbers), hear(devices)])
            return (ids.indices.filter { ids[$0] == nil }.map { storable[$0].series }, rows.count - good.count)
        }
    }

    /// A plan for the actual arrays would copy them several times, and scan whole tables for each part of a flush.
    private static let genericPlans = Link.Statement("SET LOCAL plan_cache_mode = force_generic_plan")

    /// The newest row of each series, the last on a tie, because one statement may change a row only once.
    private static func newest(of rows: [LatestRow]) -> [LatestRow] {
        var newest: [Series: LatestRow] = [:]
        for row in rows where newest[row.series].map({ !$0.age.isNewer(than: row.age) }) ?? true {
            newest[row.series] = row
        }
        return Array(newest.values)
    }

    /// - Parameter rows: Sorted by id, which lets `width_bucket` find the place of one.
    private static func upsert(_ rows: [(id: Int64, row: LatestRow)], _ models: [ModelID: Int32]) -> Link.Statement {
        .init(
            """
            INSERT INTO saved_rows AS latest
                (series, time, value, score, result, late, model, last_heard, usual_interval, state)
            SELECT * FROM unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)
            ON CONFLICT (series) DO UPDATE SET
                time = excluded.time, value = excluded.value, score = excluded.score, result = excluded.result,
                late = excluded.late, model = excluded.model, last_heard = excluded.last_heard,
                usual_interval = excluded.usual_interval, state = excluded.state
            WHERE CASE WHEN excluded.time < latest.time THEN \(givesWay("latest", to: "excluded"))
                    OR latest.time <= ($11::timestamptz[])[width_bucket(latest.series, $1::bigint[])]
                WHEN excluded.time > latest.time THEN NOT (\(givesWay("excluded", to: "latest"))) ELSE true END
            """,
            [
                .int64s(rows.map(\.id)), .times(rows.map(\.row.time)), .doubles(rows.map(\.row.value)),
                .doubles(rows.map(\.row.verdict.score)), .int16s(rows.map { Int16($0.row.verdict.result.rawValue) }),
                .bools(rows.map(\.row.verdict.isLate)), .int32s(rows.map { models[$0.row.verdict.model] ?? 0 }),
                .times(rows.map(\.row.lastHeard)), .int64s(rows.map(\.row.usualInterval)),
                .byteStrings(rows.map(\.row.state)), .times(rows.map { $0.row.replacesThrough ?? $0.row.time }),
            ])
    }

    /// The SQL equivalent of `ReadingAge.givesWay`.
    private static func givesWay(_ row: String, to other: String) -> String {
        """
        \(row).time > \(row).last_heard + interval '\(ReadingAge.aheadMin) microseconds'
            AND \(other).last_heard > \(row).last_heard
            AND \(row).last_heard < \(other).time + interval '\(ReadingAge.lateMin) microseconds'
        """
    }

    /// Updates `last_heard`, locking in ID order to avoid deadlocks. The changed columns are not indexed, so a row's
    /// new version stays on its page.
    private static func hear(_ devices: Set<Int64>) -> Link.Statement {
        .init(
            """
            UPDATE devices SET last_heard = greatest(devices.last_heard, now()), hidden = false
            FROM (SELECT id FROM devices WHERE id = ANY ($1) ORDER BY id FOR NO KEY UPDATE) AS heard
            WHERE devices.id = heard.id
            """, [.int64s(devices.sorted())])
    }

    /// Does the same for devices that reported so many microseconds ago. An old report does not undo a retirement.
    static func hear(_ reports: [(device: DeviceID, age: Int64)], _ link: Link) throws(Failure) {
        let update = Link.Statement(
            """
            UPDATE devices SET hidden = false,
                last_heard = greatest(devices.last_heard, now() - heard.age * interval '1 microsecond')
            FROM (
                SELECT id, age FROM unnest($1, $2) AS given (name, age) JOIN devices ON devices.name = given.name COLLATE "C"
                WHERE age = 0 OR NOT \(RetiredDevices.isRetired(.postgres))
                ORDER BY id FOR NO KEY UPDATE OF devices) AS heard
            WHERE devices.id = heard.id
            """, [.texts(reports.map(\.device.text)), .int64s(reports.map(\.age))])
        try link.transaction { link throws(Failure) in
            _ = try link.pipeline([DeletionLock.keepOut, genericPlans, update])
        }
    }

    /// - Parameter isFresh: Whether to take the newest values, where those are not the saved ones.
    /// - Returns: Also the number of each row's series.
    static func read(_ slots: ArraySlice<Slot>, isFresh: Bool, _ link: Link) throws(Failure) -> (
        SavedRows, ids: [Int64]
    ) {
        let rows = try link.query(
            """
            SELECT \(LatestTable.columns), series.id
            FROM devices
            JOIN series ON series.device = devices.id
            LEFT JOIN \(isFresh ? "latest" : "saved_rows AS latest") ON latest.series = series.id
            LEFT JOIN model_ids ON model_ids.id = latest.model
            WHERE devices.slot = ANY ($1) AND NOT \(RetiredDevices.isRetired(.postgres))
            """, [.int32s(slots.map { Int32($0.number) })])
        return (
            rows.indices.reduce(into: SavedRows()) { LatestTable.add(rows[$1], to: &$0) },
            rows.indices.filter { !rows.isNull($0, 2) }.map { rows.int64($0, 12) }
        )
    }
}
