package import Ports
package import Telemetry

/// The table `backdated_readings`, which is usually empty, and each log's `LogClock` in its checkpoint.
package enum BackdatedTable {
    /// Times are microseconds, and a value is its bits.
    package static let addition = (
        table: "backdated_readings", column: "followed",
        script: """
        ALTER TABLE checkpoints ADD COLUMN clock_reached bigint NOT NULL DEFAULT 0;
        ALTER TABLE checkpoints ADD COLUMN backdated bigint NOT NULL DEFAULT 0;
        CREATE TABLE backdated_readings (
            device text NOT NULL, metric text NOT NULL, time bigint NOT NULL, value bigint NOT NULL,
            step bigint NOT NULL, followed bigint NOT NULL, PRIMARY KEY (device, metric, time));
        """
    )

    package static func clock(of log: LogID) -> SQLStatement {
        let sql =
            "SELECT clock_reached, backdated, (SELECT max(horizon) FROM checkpoints) FROM checkpoints WHERE log = $1"
        return (sql, [.log(log)])
    }

    package static func clock(in row: some SQLRow) -> LogClock? {
        LogClock(
            reached: Instant(microseconds: row.int64(0)), backdatedCount: row.int64(1),
            horizon: Instant(microseconds: row.int64(2)))
    }

    /// The statements that advance a log's clock over a commit, and note the backdated readings.
    package static func noting(_ transaction: StoreTransaction, after old: LogClock?, _ dialect: SQLDialect)
        -> [SQLStatement]
    {
        var clock = old ?? LogClock()
        // PostgreSQL refuses a zero byte, and the commit has set such a reading aside.
        let rows = transaction.batches.flatMap { clock.take($0) }.map { one in
            key(of: one.reading) + [
                "\(Int64(bitPattern: one.reading.value.bitPattern))", "\(one.step.microseconds)",
                one.wasFollowed ? "1" : "0",
            ]
        }.filter { !$0.contains { $0.utf8.contains(0) } }
        let advance: SQLStatement = (
            "UPDATE checkpoints SET clock_reached = $1, backdated = $2, horizon = $3 WHERE log = $4",
            [
                .int64(clock.reached.microseconds), .int64(clock.backdatedCount), .int64(clock.horizon.microseconds),
                .log(transaction.log),
            ]
        )
        return [advance]
            + SQLValue.parts(of: rows).map {
                let sql = """
                    INSERT INTO backdated_readings (device, metric, time, value, step, followed)
                    SELECT c0, c1, CAST(c2 AS bigint), CAST(c3 AS bigint), CAST(c4 AS bigint), CAST(c5 AS bigint)
                    FROM (\(dialect.rows("$1", 6))) AS given WHERE true ON CONFLICT DO NOTHING
                    """
                return (sql, [$0])
            }
    }

    private static func key(of reading: Reading) -> [String] {
        [reading.series.device.text, reading.series.metric.text, "\(reading.time.microseconds)"]
    }

    fileprivate static func notes(after last: Reading?, limit: Int, _ connection: some SQLConnection) throws
        -> [BackdatedReading]
    {
        guard try connection.hasRows(in: "backdated_readings") else { return [] }
        let sql = """
            SELECT device, metric, time, value, step, followed FROM backdated_readings
            WHERE (device, metric, time) > ($1, $2, $3) ORDER BY device, metric, time LIMIT $4
            """
        let values: [SQLValue] = [
            .text(last?.series.device.text ?? ""), .text(last?.series.metric.text ?? ""),
            .int64(last?.time.microseconds ?? .min), .limit(limit),
        ]
        return try connection.select(sql, values) { row in
            BackdatedReading(
                Reading(
                    series: row.series(0, 1), time: Instant(microseconds: row.int64(2)),
                    value: Double(bitPattern: row.bits(3))),
                step: Instant(microseconds: row.int64(4)), wasFollowed: row.int64(5) != 0)
        }
    }

    fileprivate static func forget(_ readings: [Reading], _ connection: some SQLConnection) throws {
        let sql = """
            DELETE FROM backdated_readings WHERE (device, metric, time) IN (
                SELECT c0, c1, CAST(c2 AS bigint) FROM (\(connection.dialect.rows("$1", 3))) AS given)
            """
        for part in SQLValue.parts(of: readings.map(key)) { try connection.run(sql, [part]) }
    }
}

extension SQLStore {
    package func backdatedReadings(after last: Reading?, limit: Int) async throws(StoreError) -> [BackdatedReading] {
        try await read("looking for backdated readings") { try BackdatedTable.notes(after: last, limit: limit, $0) }
    }

    package func forget(backdated readings: [Reading]) async throws(StoreError) {
        try await write("forgetting backdated readings") { try BackdatedTable.forget(readings, $0) }
    }
}
