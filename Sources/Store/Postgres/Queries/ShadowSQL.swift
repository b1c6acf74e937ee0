import Ports
import Telemetry

/// The table `shadow_scores`.
enum ShadowSQL {
    /// Writes scores in one transaction that blocks device deletions. All nodes insert in key order.
    static func keep(_ scores: ArraySlice<ShadowScore>, _ link: Link) throws(Failure) {
        let kept = scores.filter { one in
            let series = one.reading.series
            return one.reading.value.isFinite && PostgresTime.isExact(one.reading.time)
                && SafeText.isStorable(series.device.text) && SafeText.isStorable(series.metric.text)
        }
        guard !kept.isEmpty else { return }
        let insert = Link.Statement(
            """
            INSERT INTO shadow_scores (series, time, value, version, score)
            SELECT series.id, given.time, given.value, given.version, given.score
            FROM unnest($1, $2, $3, $4, $5, $6) AS given (device, metric, time, value, version, score)
            JOIN devices ON devices.name = given.device
            JOIN series ON series.device = devices.id AND series.metric = given.metric
            ORDER BY 1, 2, 3, 4 ON CONFLICT DO NOTHING
            """,
            NameDirectory.names(kept.map(\.reading.series)) + [
                .times(kept.map(\.reading.time)), .doubles(kept.map(\.reading.value)),
                .int64s(kept.map { Int64($0.model.version) }), .doubles(kept.map(\.score)),
            ])
        let forget = Link.Statement(
            """
            DELETE FROM shadow_scores WHERE ctid = ANY (ARRAY (
                SELECT ctid FROM shadow_scores WHERE time < now() - $1 * interval '1 microsecond'
                ORDER BY time LIMIT $2 FOR UPDATE SKIP LOCKED))
            """, [.int64(ShadowScore.keptFor), .int64(Int64(2 * ShadowScore.partMax))])
        _ = try link.transaction { link throws(Failure) in
            try link.pipeline([DeletionLock.keepOut, insert, forget])
        }
    }
}
