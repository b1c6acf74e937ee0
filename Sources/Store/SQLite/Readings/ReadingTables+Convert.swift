import Blocks
import Ports
import SQL
import Telemetry

/// Moves readings between rows and blocks. Each step is a part of one transaction, so a crash loses and repeats nothing.
extension ReadingTables {
    /// Moves some readings to where the layout wants them.
    /// - Returns: Their number; nil if all are there.
    func convertPart() throws(StoreError) -> Int? {
        let layout = try ReadingLayout(connection)
        guard layout.isClosedToOlder else { return nil }
        return layout.keepsRows ? try unpackPart() : try packPart()
    }

    /// A file that no node of 0.1 or 0.2 uses goes over to blocks as soon as they matter, which is when a commit takes it past
    /// `convertedAtReadings`.
    /// - Returns: The layout for a commit of `count` readings.
    func layout(beforeStoring count: Int) throws(StoreError) -> ReadingLayout {
        let layout = try ReadingLayout(connection)
        guard !layout.isClosedToOlder, !layout.keepsRows,
            let stored = try connection.int64("SELECT CAST(TOTAL(stored) AS INTEGER) FROM checkpoints"),
            (SQLiteLimits.convertedAtReadings - Int64(count)..<SQLiteLimits.convertedAtReadings).contains(stored),
            !(try NodeReleases(connection).hasOlder)
        else { return layout }
        try ReadingLayout.beginBlocks(connection)
        _ = try packPart()
        return try ReadingLayout(connection)
    }

    private func packPart() throws(StoreError) -> Int? {
        let rows = try connection.selectOften(
            "SELECT \(Self.rowColumns) FROM readings ORDER BY series, time, value LIMIT $1",
            [.int64(SQLiteLimits.convertedPerTransaction)], Self.reading)
        guard let last = rows.last else { return nil }
        // A bad page can yield garbage that SQLite does not notice. Packed, it would take good readings with it.
        guard rows.allSatisfy(\.value.isFinite), zip(rows, rows.dropFirst()).allSatisfy({ $0.precedes($1) }) else {
            throw .damaged("the table readings is out of order")
        }
        for segment in rows[...].segments { try settle(rows[segment]) }
        try connection.run(
            "DELETE FROM readings WHERE (series, time, value) <= ($1, $2, $3)",
            [.int64(last.series), .int64(last.time), .double(last.value)])
        return rows.count
    }

    private func unpackPart() throws(StoreError) -> Int? {
        let countMax = SQLValue.int64(SQLiteLimits.convertedPerTransaction / Int64(SQLiteLimits.blockReadings))
        var found: [BlockPlace] = []
        for table in BlockTable.allCases where found.isEmpty {
            found = try places(
                table.places(where: "run >= 0 ORDER BY run, last_series, last_time LIMIT $1"), [countMax])
        }
        var count = 0
        for place in found {
            for reading in try take(place) {
                try insertRow(reading)
                count += 1
            }
        }
        guard found.isEmpty else { return count }
        try connection.execute("DELETE FROM runs; UPDATE flock SET schema_version = \(SQLiteMigrations.newest)")
        return nil
    }

    private func insertRow(_ reading: StoredReading) throws(StoreError) {
        try connection.run(
            "INSERT OR IGNORE INTO readings (\(Self.rowColumns)) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
            [
                .int64(reading.series), .int64(reading.time), .double(reading.value), .double(reading.score),
                .int64(Int64(reading.result.rawValue)), .int64(reading.isLate ? 1 : 0), .int64(reading.model),
                .text(reading.reason),
            ])
    }
}
