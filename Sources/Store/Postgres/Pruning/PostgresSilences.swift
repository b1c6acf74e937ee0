import Ports
import SQL
import Telemetry

/// The table `silences`.
enum PostgresSilences {
    /// Writes silences in one transaction that blocks device deletions. All nodes use key order to avoid deadlocks.
    /// - Returns: The series of `silences` that the store does not know.
    static func note(
        _ silences: [Silence], ended: [SilenceEnd], _ link: Link
    ) throws(Failure) -> [Series] {
        let silences = silences.filter { isStorable($0.series) && $0.value.isFinite }
        // Include the ends of silences that are already over. If one has several ends, the earliest wins.
        var ends: [SilenceEnd] = []
        var known: Set<SilenceEnd> = []
        let over = silences.compactMap { one in
            one.end.map { SilenceEnd(series: one.series, start: one.start, end: $0) }
        }
        for end in (over + ended.filter { isStorable($0.series) }).sorted(by: { $0.rank < $1.rank })
        where known.insert(SilenceEnd(series: end.series, start: end.start, end: .epoch)).inserted {
            ends.append(end)
        }
        let answers = try link.transaction { link throws(Failure) in
            try link.pipeline([DeletionLock.keepOut, begin(silences), finish(ends), unknown(silences.map(\.series))])
        }
        guard let rows = answers.last else { return [] }
        return rows.indices.map {
            Series(device: DeviceID(unchecked: rows.text($0, 0)), metric: Metric(unchecked: rows.text($0, 1)))
        }
    }

    private static func isStorable(_ series: Series) -> Bool {
        SafeText.isStorable(series.device.text) && SafeText.isStorable(series.metric.text)
    }

    private static func begin(_ silences: [Silence]) -> Link.Statement {
        .init(
            """
            INSERT INTO silences (series, start, noticed, value, usual_interval, cause, heard)
            SELECT DISTINCT ON (series.id, given.start) series.id, given.start, given.noticed, given.value,
                given.usual_interval, given.cause, CASE WHEN given.has_heard THEN given.heard END
            FROM unnest($1, $2, $3, $4, $5, $6, $7, $8, $9)
                AS given (device, metric, start, noticed, value, usual_interval, cause, has_heard, heard)
            JOIN devices ON devices.name = given.device
            JOIN series ON series.device = devices.id AND series.metric = given.metric
            ORDER BY series.id, given.start
            ON CONFLICT (series, start) DO UPDATE SET ended = NULL, noticed = excluded.noticed, heard = excluded.heard
            WHERE silences.ended = silences.start
            """,
            NameDirectory.names(silences.map(\.series)) + [
                .times(silences.map(\.start)), .times(silences.map(\.noticed)), .doubles(silences.map(\.value)),
                .int64s(silences.map(\.usualInterval)), .int64s(silences.map { Int64($0.cause.rawValue) }),
                .bools(silences.map { $0.heard != nil }), .times(silences.map { $0.heard ?? .epoch }),
            ])
    }

    private static func unknown(_ series: [Series]) -> Link.Statement {
        .init(
            """
            SELECT given.device, given.metric FROM unnest($1, $2) AS given (device, metric)
            WHERE NOT EXISTS (
                SELECT 1 FROM devices JOIN series ON series.device = devices.id
                WHERE devices.name = given.device AND series.metric = given.metric)
            """, NameDirectory.names(series))
    }

    /// `LIMIT` and `ON CONFLICT` make the server look each silence up by its key. Its statistics say that few silences are
    /// open, so after an outage of the whole fleet a join would pair each of them with each given end.
    private static func finish(_ ends: [SilenceEnd]) -> Link.Statement {
        .init(
            """
            INSERT INTO silences (series, start, noticed, value, usual_interval, cause, ended)
            SELECT known.series, known.start, known.noticed, known.value, known.usual_interval, known.cause, given.ended
            FROM (
                SELECT series.id AS series, given.start, given.ended
                FROM unnest($1, $2, $3, $4) AS given (device, metric, start, ended)
                JOIN devices ON devices.name = given.device
                JOIN series ON series.device = devices.id AND series.metric = given.metric
                ORDER BY series.id, given.start) AS given
            CROSS JOIN LATERAL (
                SELECT * FROM silences WHERE series = given.series AND start = given.start
                LIMIT 1 FOR NO KEY UPDATE) AS known
            ON CONFLICT (series, start) DO UPDATE SET ended = excluded.ended
            WHERE coalesce(silences.ended, silences.start) = silences.start
            """,
            NameDirectory.names(ends.map(\.series)) + [.times(ends.map(\.start)), .times(ends.map(\.end))])
    }

    static func find(_ query: AnomalyQuery, _ link: Link) throws(Failure) -> [Silence] {
        let limit = min(query.limit, SQLLimits.answerRowsMax)
        guard limit > 0, query.from < query.to else { return [] }
        var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(limit)]
        let conditions = values.add(filters: ["devices.name": query.device?.text, "series.metric": query.metric?.text])
        let among = link.dialect.among(query.among) { values.add(.text($0)) }
        return try link.select(
            """
            SELECT \(SilenceTable.columns)
            FROM silences JOIN series ON series.id = silences.series JOIN devices ON devices.id = series.device
            WHERE silences.start < $2 AND (silences.ended IS NULL OR silences.ended >= $1)\(conditions)\(among)
            ORDER BY silences.start DESC, devices.name, series.metric LIMIT $3
            """, values, SilenceTable.row)
    }

    /// Deletes silences that ended before `time`.
    static func forget(endedBefore time: Instant, _ link: Link) throws(Failure) {
        try link.query(
            """
            DELETE FROM silences WHERE ctid = ANY (ARRAY (
                SELECT ctid FROM silences WHERE ended < $1 ORDER BY ended LIMIT $2))
            """, [.time(time), .int64(PostgresLimits.retentionSilencesMax)])
    }
}

extension SilenceEnd {
    /// An end at the start counts only if there is no other.
    fileprivate var rank: Instant { end == start ? .distantFuture : end }
}
