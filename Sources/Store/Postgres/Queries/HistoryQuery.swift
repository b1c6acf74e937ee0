import Ports
import SQL
import Telemetry

/// A query for one page of a series' readings.
struct HistoryQuery: Sendable {
    let from: Instant
    let to: Instant
    let after: HistoryPoint?
    let limit: Int

    var rowsMax: Int { min(limit, SQLLimits.answerRowsMax) }

    var range: Range<Instant> {
        let start = max(from, after?.time ?? from)
        return start..<max(start, to)
    }

    /// One window of `ReadingStore.firstTimes`.
    static func firstTimes(after times: [Int64: Instant], in part: Range<Instant>, _ link: Link) throws(Failure)
        -> [(Int64, Instant)]
    {
        let rows = try link.query(
            """
            SELECT asked.series, later.time FROM unnest($1, $2) AS asked (series, time), LATERAL (
                SELECT time FROM readings
                WHERE series = asked.series AND time > asked.time AND time >= $3 AND time < $4
                ORDER BY time LIMIT 1) AS later
            """,
            [.int64s(Array(times.keys)), .times(Array(times.values)), .time(part.lowerBound), .time(part.upperBound)])
        return rows.indices.map { (rows.int64($0, 0), rows.time($0, 1)) }
    }

    /// The readings in one window of the range.
    func points(of id: Int64, in part: Range<Instant>, limit: Int, _ link: Link) throws(Failure) -> [HistoryPoint] {
        guard limit > 0, !part.isEmpty else { return [] }
        var values: [SQLValue] = [.int64(id), .time(part.lowerBound), .time(part.upperBound), .limit(limit)]
        if let after { values += [.time(after.time), .double(after.value)] }
        let sql = """
            SELECT time, value, score, result FROM readings
            WHERE series = $1 AND time >= $2 AND time < $3 \(after == nil ? "" : "AND (time, value) > ($5, $6)")
            ORDER BY time, value LIMIT $4
            """
        return try link.select(sql, values) { row in
            HistoryPoint(time: row.time(0), value: row.double(1), score: row.double(2), result: row.result(3))
        }
    }
}
