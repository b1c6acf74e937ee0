import Ports
import SQL
import Telemetry

/// Fetches the newest readings of a seeded random sample of a metric's series, searching windows newest first.
struct PostgresSampleSearch: Sendable {
    /// Readings of one of the series, newest first.
    struct Found: Sendable {
        var series: Int64
        var points: [(time: Instant, value: Double)] = []
    }

    private let query: SampleQuery
    private var drawn: [(id: Int64, series: Series)]
    private var found: [Int64: Found] = [:]

    init(_ query: SampleQuery, _ link: Link) throws(Failure) {
        self.query = query
        let rows = try link.query(
            """
            SELECT series.id, devices.name, series.metric FROM series JOIN devices ON devices.id = series.device
            WHERE \(FamilySQL.contains("$1")) ORDER BY hashint8extended(series.id, $2), series.id LIMIT $3
            """, [.text(query.metric.text), .int64(Int64(query.seed)), .int64(Int64(query.series))])
        drawn = rows.indices.map {
            (
                rows.int64($0, 0),
                Series(device: DeviceID(unchecked: rows.text($0, 1)), metric: Metric(unchecked: rows.text($0, 2)))
            )
        }
    }

    private func left(of id: Int64) -> Int { query.readings - (found[id]?.points.count ?? 0) }

    var isDone: Bool { drawn.allSatisfy { left(of: $0.id) <= 0 } }

    func find(in part: Range<Instant>, _ link: Link) throws(Failure) -> [Found] {
        let wanted = drawn.filter { left(of: $0.id) > 0 }
        let rows = try link.query(
            """
            SELECT wanted.series, newest.time, newest.value FROM unnest($1, $2) AS wanted (series, count)
            CROSS JOIN LATERAL (
                SELECT time, value FROM readings
                WHERE readings.series = wanted.series AND time >= $3 AND time < $4
                ORDER BY time DESC, value DESC LIMIT wanted.count) AS newest
            ORDER BY wanted.series, newest.time DESC, newest.value DESC
            """,
            [
                .int64s(wanted.map(\.id)), .int64s(wanted.map { Int64(left(of: $0.id)) }), .time(part.lowerBound),
                .time(part.upperBound),
            ])
        var part: [Found] = []
        for row in rows.indices {
            if part.last?.series != rows.int64(row, 0) { part.append(Found(series: rows.int64(row, 0))) }
            part[part.count - 1].points.append((rows.time(row, 1), rows.double(row, 2)))
        }
        return part
    }

    mutating func take(_ part: [Found]) {
        for one in part { found[one.series, default: Found(series: one.series)].points += one.points }
    }

    /// The sampled series sorted by device name, each in time order.
    var samples: [SampledSeries] {
        drawn.sorted { $0.series < $1.series }.compactMap { one in
            guard let points = found[one.id]?.points, !points.isEmpty else { return nil }
            var sample = SampledSeries(one.series)
            for point in points.reversed() { sample.append(point.value, at: point.time) }
            return sample
        }
    }
}
