import Blocks
import Ports
import SQL

/// Deletes readings, wherever they are.
extension ReadingTables {
    /// Deletes readings of a series in a span of time, oldest first in each place.
    /// - Parameters:
    ///   - keys: Chooses among them; nil for all.
    ///   - countMax: The work stops with the block that reaches this number.
    ///   - fromRuns: False if the caller has cleared the runs.
    /// - Returns: Their number. Below `countMax`, none is left.
    func remove(
        of series: Int64, _ times: ClosedRange<Int64>, keys: Set<ReadingChoice.Key>? = nil, countMax: Int = .max,
        fromRuns: Bool = true
    ) throws(StoreError) -> Int {
        func isChosen(_ reading: StoredReading) -> Bool {
            reading.series == series && times.contains(reading.time) && keys?.contains(reading.key) ?? true
        }
        var count = try removeRows(of: series, times, keys: keys, countMax: countMax)
        for part in fromRuns ? try parts(of: series, times) : [] { count += try rewrite(part, without: isChosen) }
        var (blocks, edges): (Pages<BlockPlace>, [BlockPlace]) = (blockPages(of: series, times), [])
        while count < countMax, let block = try blocks.first() {
            blocks.dropFirst()
            guard keys == nil, block.lies(within: times) else {
                edges.append(block)
                continue
            }
            try delete(block)
            count += max(1, block.count)
        }
        for block in edges { count += try rewrite(block, without: isChosen) }
        return count
    }

    /// Deletes the readings before a time from the runs. It goes part by part, since a part holds many series.
    /// - Returns: As `remove(of:_:keys:countMax:fromRuns:)`.
    func removeFromRuns(before time: Int64, countMax: Int) throws(StoreError) -> Int {
        var count = 0
        let sql = BlockTable.parts.places(where: "run = $1 AND first_time < $2 LIMIT $3")
        for var run in try runs() where run.firstTime < time {
            let values: [SQLValue] = [.int64(run.id), .int64(time), .int64(Int64(SQLiteLimits.retentionPartsMax))]
            while case let parts = try places(sql, values), !parts.isEmpty {
                for part in parts {
                    guard count < countMax else { return count }
                    let all = try take(part)
                    let kept = all.filter { $0.time >= time }
                    try insert(kept[...], run: run.id)
                    count += all.count - kept.count
                }
            }
            run.firstTime = time
            try save(run)
        }
        return count
    }

    /// Deletes from the runs all readings of the series in `deleted_series` that share a part with this one.
    func removeFromRuns(deleted series: Int64) throws(StoreError) {
        for part in try parts(of: series, .always) {
            let deleted = try connection.selectOften(
                "SELECT series FROM deleted_series WHERE series BETWEEN $1 AND $2",
                [.int64(part.firstSeries), .int64(part.lastSeries)]
            ) { $0.int64(0) }
            _ = try rewrite(part, without: { [deleted = Set(deleted)] in deleted.contains($0.series) })
        }
    }

    private func rewrite(_ place: BlockPlace, without isChosen: (StoredReading) -> Bool) throws(StoreError) -> Int {
        guard let all = try readings(at: place) else { return try take(place).count }
        let kept = all.filter { !isChosen($0) }
        guard kept.count < all.count else { return 0 }
        try delete(place)
        try insert(kept[...], run: place.run)
        return all.count - kept.count
    }

    private func removeRows(
        of series: Int64, _ times: ClosedRange<Int64>, keys: Set<ReadingChoice.Key>?, countMax: Int
    ) throws(StoreError) -> Int {
        guard let keys else {
            return try connection.run(
                """
                DELETE FROM readings WHERE series = $1 AND (time, value) IN (SELECT time, value FROM readings
                    WHERE series = $1 AND time BETWEEN $2 AND $3 ORDER BY time, value LIMIT $4)
                """, [.int64(series), .int64(times.lowerBound), .int64(times.upperBound), .int64(Int64(countMax))])
        }
        var count = 0
        for key in keys {
            count += try connection.run(
                "DELETE FROM readings WHERE series = $1 AND time = $2 AND value = $3",
                [.int64(series), .time(key.time), .double(key.value)])
        }
        return count
    }
}

extension StoredReading {
    fileprivate var key: ReadingChoice.Key { ReadingChoice.Key(time: point.time, value: value) }
}
