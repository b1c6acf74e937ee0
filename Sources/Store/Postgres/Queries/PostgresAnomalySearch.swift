import Ports
import SQL
import Telemetry

/// Finds anomalous readings, newest first and window by window, each with the next normal reading of its series.
struct PostgresAnomalySearch: Sendable {
    struct Found: Sendable {
        let series: Int64
        var row: AnomalyRow
        /// Where the search for the next normal reading resumes. Nil if it was found or there is none.
        var openFrom: Instant?
    }

    let query: AnomalyQuery
    private var found: [Found] = []

    init(query: AnomalyQuery) {
        self.query = query
    }

    var range: Range<Instant> { query.from..<max(query.from, query.to) }
    var left: Int { min(query.limit, SQLLimits.answerRowsMax) - found.count }
    var rows: [AnomalyRow] { found.map(\.row) }

    mutating func take(_ part: [Found]) {
        found += part
    }

    // MARK: Searching one window

    func find(in window: ChunkMap.Window, _ link: Link) throws(Failure) -> [Found] {
        var parameters: [Parameter] = [
            .time(window.range.lowerBound), .time(window.range.upperBound), .int64(Int64(left)),
        ]
        func parameter(_ one: Parameter) -> String {
            parameters.append(one)
            return "$\(parameters.count)"
        }
        var ofSeries = query.metric.map { "AND series.metric = \(parameter(.text($0.text)))" } ?? ""
        if query.among != nil {
            let among = link.dialect.among(query.among) { parameter(.text($0)) }
            ofSeries +=
                " AND series.id IN (SELECT series.id FROM series, devices WHERE devices.id = series.device\(among))"
        }
        if query.device == nil, query.lateFrom > window.range.lowerBound {
            ofSeries += " AND (one.time >= \(parameter(.time(query.lateFrom))) OR NOT one.late)"
        }
        let chosen =
            query.device.map { Self.ofDevice(parameter(.text($0.text)), ofSeries) } ?? Self.everywhere(ofSeries)
        let rows = try link.query(
            """
            SELECT devices.name, found.metric, found.time, found.value, found.score, model_ids.name, model_ids.version,
                found.reason, found.id
            FROM (\(chosen)) AS found
            JOIN devices ON devices.id = found.device LEFT JOIN model_ids ON model_ids.id = found.model
            ORDER BY found.time DESC, found.id, found.value
            """, parameters)
        var part = rows.indices.map { row in
            Found(
                series: rows.int64(row, 8),
                row: AnomalyRow(
                    series: Series(
                        device: DeviceID(unchecked: rows.text(row, 0)), metric: Metric(unchecked: rows.text(row, 1))),
                    time: rows.time(row, 2), value: rows.double(row, 3), score: rows.double(row, 4),
                    model: rows[row].model(5, 6), normalAfter: nil, reason: rows.textIfAny(row, 7)))
        }
        try Self.findEnds(of: &part, before: window.reach, link)
        return part
    }

    /// Each lookup stops at the next anomaly and reuses its result, so a series is scanned only once however many
    /// anomalies it has.
    private static func findEnds(of part: inout [Found], before reach: Instant, _ link: Link) throws(Failure) {
        guard let oldest = part.last?.row.time else { return }
        var later: [Int64: Instant] = [:]
        let ends = part.map { one in later.updateValue(one.row.time, forKey: one.series) ?? .distantFuture }
        // The overall bounds are also passed as values so that the planner excludes other chunks.
        let rows = try link.query(
            """
            SELECT (
                SELECT time FROM readings
                WHERE series = step.series AND time > step.start AND time <= step.later AND result = 0
                    AND time >= $4 AND time < $5
                ORDER BY time LIMIT 1)
            FROM unnest($1, $2, $3) WITH ORDINALITY AS step (series, start, later, number) ORDER BY number
            """,
            [
                .int64s(part.map(\.series)), .times(part.map(\.row.time)), .times(ends), .time(oldest), .time(reach),
            ])
        guard rows.count == part.count else { return }
        var known: [Int64: Instant] = [:]
        for index in part.indices {
            let series = part[index].series
            let end = rows.timeIfAny(index, 0) ?? known[series]
            known[series] = end
            part[index].row.normalAfter = end
            if end == nil, reach < .distantFuture { part[index].openFrom = reach }
        }
    }

    private static let columns =
        "series.id, series.device, series.metric, one.time, one.value, one.score, one.model, one.reason"

    /// Searches by the time index. The join excludes deleted series that have not been swept yet.
    private static func everywhere(_ ofSeries: String) -> String {
        """
        SELECT \(columns) FROM readings AS one JOIN series ON series.id = one.series
        WHERE one.result = 1 AND one.time >= $1 AND one.time < $2 \(ofSeries)
        ORDER BY one.time DESC, series.id, one.value LIMIT $3
        """
    }

    /// Searches each series by the (series, time) index: a device has few, and other devices may have many anomalies.
    private static func ofDevice(_ device: String, _ ofSeries: String) -> String {
        """
        SELECT \(columns) FROM devices JOIN series ON series.device = devices.id
        CROSS JOIN LATERAL (
            SELECT time, value, score, model, reason FROM readings
            WHERE result = 1 AND series = series.id AND time >= $1 AND time < $2
            ORDER BY time DESC, value LIMIT $3) AS one
        WHERE devices.name = \(device) \(ofSeries)
        ORDER BY one.time DESC, series.id, one.value LIMIT $3
        """
    }

    // MARK: Anomalies that end after their window

    struct End: Sendable {
        let series: Int64
        let openFrom: Instant
        let normal: Instant
    }

    /// The earliest time at which a search for an end resumes, or nil if none is pending.
    var oldestOpenEnd: Instant? { found.lazy.compactMap(\.openFrom).min() }

    func findEnds(in part: Range<Instant>, _ link: Link) throws(Failure) -> [End] {
        let open = Set(
            found.compactMap { one in
                one.openFrom.flatMap { $0 < part.upperBound ? OpenEnd(series: one.series, from: $0) : nil }
            })
        guard !open.isEmpty else { return [] }
        let rows = try link.query(
            """
            SELECT open.series, open.start, (
                SELECT time FROM readings
                WHERE readings.series = open.series AND time >= open.start AND result = 0 AND time >= $3 AND time < $4
                ORDER BY time LIMIT 1)
            FROM unnest($1, $2) AS open (series, start)
            """,
            [
                .int64s(open.map(\.series)), .times(open.map(\.from)), .time(part.lowerBound), .time(part.upperBound),
            ])
        return rows.indices.compactMap { row in
            rows.timeIfAny(row, 2).map { End(series: rows.int64(row, 0), openFrom: rows.time(row, 1), normal: $0) }
        }
    }

    private struct OpenEnd: Hashable {
        let series: Int64
        let from: Instant
    }

    mutating func take(ends: [End]) {
        var normal: [OpenEnd: Instant] = [:]
        for end in ends { normal[OpenEnd(series: end.series, from: end.openFrom)] = end.normal }
        for index in found.indices {
            guard let start = found[index].openFrom,
                let end = normal[OpenEnd(series: found[index].series, from: start)]
            else { continue }
            found[index].openFrom = nil
            found[index].row.normalAfter = end
        }
    }
}
