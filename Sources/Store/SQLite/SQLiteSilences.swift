import Ports
import SQL
import Telemetry

extension Writer {
    /// Writes one batch of silences in one transaction.
    /// - Returns: The series unknown to the store.
    func note(_ silences: ArraySlice<Silence>, ended: ArraySlice<SilenceEnd>) throws(StoreError) -> [Series] {
        try transaction("writing silences", for: .bulk) { session, connection in
            let directory = SeriesDirectory(session: session, connection: connection)
            try directory.align()
            let insert = try connection.statement(SQLiteSilences.insert)
            var unknown: [Series] = []
            for one in silences where one.value.isFinite {
                guard let id = try directory.knownID(of: one.series) else {
                    unknown.append(one.series)
                    continue
                }
                try insert.bind(id, 1)
                try insert.bind(one.start.microseconds, 2)
                try insert.bind(one.noticed.microseconds, 3)
                try insert.bind(one.value, 4)
                try insert.bind(one.usualInterval, 5)
                try insert.bind(Int64(one.cause.rawValue), 6)
                try insert.bind(orNull: one.heard?.microseconds, 7)
                try insert.run()
            }
            // Include the ends of silences that are already over. If one has several ends, the earliest wins.
            let over = silences.filter(\.value.isFinite).compactMap { one in
                one.end.map { SilenceEnd(series: one.series, start: one.start, end: $0) }
            }
            let update = try connection.statement(SQLiteSilences.finish)
            for one in (over + ended).sorted(by: { $0.end < $1.end }) {
                guard let id = try directory.knownID(of: one.series) else { continue }
                try update.bind(one.end.microseconds, 1)
                try update.bind(id, 2)
                try update.bind(one.start.microseconds, 3)
                try update.run()
            }
            return unknown
        }
    }
}

/// The table `silences`.
enum SQLiteSilences {
    static let insert = """
        INSERT INTO silences (series, start, noticed, value, usual_interval, cause, heard) VALUES (?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (series, start) DO UPDATE SET ended = NULL, noticed = excluded.noticed, heard = excluded.heard
        WHERE ended = start
        """
    static let finish =
        "UPDATE silences SET ended = ? WHERE series = ? AND start = ? AND coalesce(ended, start) = start"

    static func forget(
        endedBefore time: Instant, _ connection: SQLiteConnection
    ) throws(StoreError) {
        let delete = try connection.statement(
            """
            DELETE FROM silences WHERE (series, start) IN (
                SELECT series, start FROM silences INDEXED BY silences_by_end WHERE ended < ? ORDER BY ended LIMIT ?)
            """)
        try delete.bind(time.microseconds, 1)
        try delete.bind(SQLiteLimits.retentionSilencesMax, 2)
        try delete.run()
    }
}

/// Finds the silences that overlap a time range, latest start first.
struct SilenceSearch: Sendable {
    let query: AnomalyQuery

    private static let order = "ORDER BY start DESC, name, metric LIMIT ?3"

    func run(_ connection: SQLiteConnection) throws(StoreError) -> [Silence] {
        let limit = min(query.limit, SQLLimits.answerRowsMax)
        guard limit > 0, query.from < query.to else { return [] }
        let among = SQLiteSelection(query.among, from: 6)
        let ofSeries = ofMetric + among.condition
        let select = try connection.prepare(query.device == nil ? everywhere(ofSeries) : ofDevice(ofSeries))
        try among.bind(to: select)
        try select.bind(query.from.microseconds, 1)
        try select.bind(query.to.microseconds, 2)
        try select.bind(Int64(limit), 3)
        if let device = query.device { try select.bind(device.text, 4) }
        if let metric = query.metric { try select.bind(metric.text, 5) }
        var found: [Silence] = []
        while try select.step() { found.append(SilenceTable.row(select)) }
        return found
    }

    private var ofMetric: String { query.metric == nil ? "" : "AND series.metric = ?5" }

    /// Uses one time index each for open silences, those that began in the range, and earlier ones that reach into it.
    private func everywhere(_ ofSeries: String) -> String {
        let kinds = [
            ("silences_open", "silences.ended IS NULL AND silences.start < ?2"),
            ("silences_by_start", "silences.ended IS NOT NULL AND silences.start >= ?1 AND silences.start < ?2"),
            ("silences_by_end", "silences.ended >= ?1 AND silences.start < ?1"),
        ]
        let parts = kinds.map { index, condition in
            """
            SELECT * FROM (
                SELECT \(SilenceTable.columns)
                FROM silences INDEXED BY \(index)
                CROSS JOIN series ON series.id = silences.series
                CROSS JOIN devices ON devices.id = series.device
                WHERE \(condition) \(ofSeries) \(Self.order))
            """
        }
        return parts.joined(separator: "\nUNION ALL\n") + "\n" + Self.order
    }

    /// Searches by primary key, since a device has few series.
    private func ofDevice(_ ofSeries: String) -> String {
        """
        SELECT \(SilenceTable.columns) FROM devices
        CROSS JOIN series ON series.device = devices.id
        CROSS JOIN silences ON silences.series = series.id
        WHERE devices.name = ?4 AND silences.start < ?2 AND (silences.ended IS NULL OR silences.ended >= ?1) \(ofSeries)
        \(Self.order)
        """
    }
}
