import Blocks
import Platform
import Ports
import SQL
import Telemetry

/// Packs the past days of a series that have no `PackedDay`.
struct DayPacker {
    let id: Int64
    let map: ChunkMap
    let link: Link
    private let codec = BlockCodec()

    init(of id: Int64, _ map: ChunkMap, _ link: Link) { (self.id, self.map, self.link) = (id, map, link) }

    /// - Returns: true if days are left, because the deadline has passed or old readings are being stored.
    func fill(until deadline: Moment) throws(Failure) -> Bool {
        let now = try link.query("SELECT now()").time(0, 0)
        let end = PackedDay.start(holding: now.advanced(byMicroseconds: -PostgresLimits.outlinedAfterMicroseconds))
        let known = try link.select(
            "SELECT day FROM packed_days WHERE series = $1 AND day < $2 AND \(PackedDay.isCurrent) ORDER BY day",
            [.int64(id), .time(end)]
        ) { $0.time(0) }
        var from = Instant.distantPast
        for next in known + [end] {
            while from < next, let span = try SeriesSpan.find(id, in: from..<next, map, link) {
                let start = PackedDay.start(holding: span.first)
                let reach = start.advanced(byMicroseconds: Int64(PostgresLimits.packedDaysAtOnceMax) * PackedDay.length)
                guard SystemClock().moment < deadline, let done = try pack(start..<min(reach, next)) else {
                    return true
                }
                from = done
            }
            from = next.advanced(byMicroseconds: PackedDay.length)
        }
        return false
    }

    /// Packs the first days of a range, in one transaction.
    /// - Returns: The end of the last of them; nil if another transaction is storing old readings.
    private func pack(_ range: Range<Instant>) throws(Failure) -> Instant? {
        try link.transaction { link throws(Failure) -> Instant? in
            guard try link.query("SELECT pg_try_advisory_xact_lock($1)", [AdvisoryLock.outlining]).bool(0, 0) else {
                return nil
            }
            let page = try RawReadings(of: id, after: (range.lowerBound, -.infinity), before: range.upperBound, link)
            var end = page.next.map { PackedDay.start(holding: $0.time) } ?? range.upperBound
            var days = days(of: page, before: end)
            if end == range.lowerBound {
                days = [PackedDay(start: end, blocks: [])]
                end = days[0].end
            }
            try link.query(
                """
                INSERT INTO packed_days SELECT $1, day, (SELECT last_value FROM packed_era), nullif(blocks, '')
                FROM unnest($2, $3) AS made (day, blocks) WHERE EXISTS (SELECT 1 FROM series WHERE id = $1)
                ON CONFLICT (series, day) DO UPDATE SET era = excluded.era, blocks = excluded.blocks
                """, [.int64(id), .times(days.map(\.start)), .byteStrings(days.map(\.blocks))])
            return end
        }
    }

    private func days(of page: RawReadings, before end: Instant) -> [PackedDay] {
        var (days, index) = ([PackedDay](), 0)
        while index < page.count, page[index].time < end {
            let start = PackedDay.start(holding: page[index].time)
            let next = start.advanced(byMicroseconds: PackedDay.length)
            var readings: [StoredReading] = []
            while index < page.count, case let (time, value) = page[index], time < next {
                readings.append(StoredReading(series: id, time: time.microseconds, value: value))
                index += 1
            }
            days.append(PackedDay(start: start, readings, codec))
        }
        return days
    }
}
