import Ports
import SQL
import Telemetry

/// See `ReadingStore.outline`. The edges of the range and readings too recent for outlines are read raw.
struct OutlineQuery: Sendable {
    let series: Series
    let from: Instant
    let to: Instant
    let points: Int
    let chunks: ChunkManager

    /// The outlines that exist and those that must be computed first.
    struct Plan: Sendable {
        let id: Int64
        /// The stretches that outlines are used for.
        let stretches: Range<Int64>
        let known: [Outline.Row]

        var gaps: [Range<Int64>] { OutlineMaker.gaps(in: stretches, between: known.map(\.stretch)) }
        var start: Instant { Stretch.start(of: stretches.lowerBound) }
        var end: Instant { Stretch.start(of: stretches.upperBound) }
    }

    /// - Returns: nil if the caller should read the raw readings instead.
    func plan(_ link: Link) throws(Failure) -> Plan? {
        guard let (id, stretches) = try span(link) else { return nil }
        let rows = try link.query(
            """
            SELECT \(Outline.columns) FROM outlines
            WHERE series = $1 AND stretch >= $2 AND stretch < $3 AND \(Outline.isWhole) ORDER BY stretch
            """,
            [
                .int64(id), .time(Stretch.start(of: stretches.lowerBound)),
                .time(Stretch.start(of: stretches.upperBound)),
            ])
        return Plan(id: id, stretches: stretches, known: rows.indices.map { Outline.Row(rows, $0) })
    }

    /// - Parameter rows: The outlines of all stretches of the plan.
    /// - Returns: nil if so many readings are too recent for outlines that the caller should page through them.
    func points(of plan: Plan, _ rows: [Outline.Row], _ link: Link) throws(Failure) -> [HistoryPoint]? {
        var found = rows.flatMap(\.extremes)
        if let anomalies = try anomalies(of: plan, link) {
            found += anomalies
        } else {
            found += rows.flatMap(\.anomalies)
        }
        for end in [from..<max(from, plan.start), min(plan.end, to)..<to] {
            guard let points = try whole(end, of: plan, link) else { return nil }
            found += points
        }
        return found.sorted { ($0.time, $0.value) < ($1.time, $1.value) }
    }

    /// The stretches that span the series' readings and are old enough for outlines.
    /// - Returns: nil if there are so few stretches that the chart would be coarse.
    private func span(_ link: Link) throws(Failure) -> (id: Int64, stretches: Range<Int64>)? {
        guard from < to else { return nil }
        let found = try link.query(
            """
            SELECT series.id, now() FROM devices JOIN series ON series.device = devices.id
            WHERE devices.name = $1 AND series.metric = $2
            """, [.text(series.device.text), .text(series.metric.text)])
        guard found.count > 0 else {
            throw .store(
                StoreError(.unknownSeries, "no reading of \(series.metric) by \(series.device) was ever stored"))
        }
        let id = found.int64(0, 0)
        guard let span = try SeriesSpan.find(id, in: from..<to, try chunks.map(link), link) else { return nil }
        let all = Outline.stretches(from: span.first, through: span.last, now: found.time(0, 1))
        let first = max(Stretch.first(from: from), all.lowerBound)
        let end = min(Stretch.holding(to), all.upperBound)
        guard end > first, end - first <= PostgresLimits.outlineStretchesMax, 2 * (end - first) >= Int64(points) else {
            return nil
        }
        return (id, first..<end)
    }

    /// Every anomaly; nil if there are more than the chart has points.
    private func anomalies(of plan: Plan, _ link: Link) throws(Failure) -> [HistoryPoint]? {
        var found: [HistoryPoint] = []
        for window in try chunks.map(link).windows(in: plan.start..<plan.end) {
            let rows = try link.query(
                """
                SELECT time, value, score FROM readings
                WHERE series = $1 AND time >= $2 AND time < $3 AND result = 1 ORDER BY time LIMIT $4
                """,
                [
                    .int64(plan.id), .time(window.range.lowerBound), .time(window.range.upperBound),
                    .int64(Int64(points - found.count) + 1),
                ])
            found += rows.indices.map { row in
                HistoryPoint(
                    time: rows.time(row, 0), value: rows.double(row, 1), score: rows.double(row, 2), result: .anomaly)
            }
            guard found.count <= points else { return nil }
        }
        return found
    }

    private func whole(_ range: Range<Instant>, of plan: Plan, _ link: Link) throws(Failure) -> [HistoryPoint]? {
        let limit = SQLLimits.answerRowsMax
        let query = HistoryQuery(from: range.lowerBound, to: range.upperBound, after: nil, limit: limit)
        let points = try query.points(of: plan.id, in: range, limit: limit, link)
        return points.count < limit ? points : nil
    }
}
