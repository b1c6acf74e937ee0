import Ports
import SQL
import Telemetry

/// Deletes expired readings: whole chunks on a hypertable, otherwise series by series.
///
/// Affected outlines are deleted in the same transaction, after waiting for any outlining in progress
/// (docs/develop/decisions/0014). Like commits and sweeps, retention locks `readings` before the outline lock.
struct RetentionSQL {
    static let job = "retention"

    let time: Instant
    let cursor: RetentionCursor?
    let token: FencingToken
    let hasChunks: Bool

    private var after: Int64 { cursor?.series ?? 0 }
    /// The cutoff, rounded down to the start of an outline stretch.
    private var cut: Instant { Stretch.start(holding: time) }

    func run(_ link: Link) throws(Failure) -> RetentionPart {
        try link.retryingLocks(PostgresLimits.deletionLockAttemptsMax) { link throws(Failure) in
            try Fence.transaction(token, link) { link throws(Failure) in
                if cursor == nil { try PostgresSilences.forget(endedBefore: time, link) }
                return hasChunks ? try chunks(link) : try rows(link)
            }
        }
    }

    /// The cursor that resumes after `series`.
    private func next(_ series: Int64, isTold: Bool) -> RetentionCursor {
        RetentionCursor(series: series, isTold: isTold || cursor?.isTold == true)
    }

    /// This step's series in ID order, so that if the step stops early, all series before its last are done. It is a
    /// subquery rather than a CTE so that the planner knows the order and can stop early.
    private static let piece = "(SELECT id FROM series WHERE id > $1 ORDER BY id LIMIT $2) AS piece"

    private func lastOfPiece(_ link: Link) throws(Failure) -> (series: Int64, isEnd: Bool) {
        let row = try link.query(
            "SELECT coalesce(max(id), $1), count(*) FROM \(Self.piece)",
            [.int64(after), .int64(PostgresLimits.retentionSeriesMax)])
        return (row.int64(0, 0), row.int64(0, 1) < PostgresLimits.retentionSeriesMax)
    }

    /// Deletes the outlines and packed days that start before `end`, for this step's series or for all. The query forces
    /// index lookups, because stale statistics would lead to a table scan.
    /// - Returns: The series at which the row limit was reached, or nil if all are deleted.
    private func removeOutlines(before end: Instant, ofAll: Bool, _ link: Link) throws(Failure) -> Int64? {
        let days = try remove(from: "packed_days", "day", before: end, ofAll: ofAll, link)
        let outlines = try remove(from: "outlines", "stretch", before: end, ofAll: ofAll, link)
        return [days, outlines].compactMap(\.self).min()
    }

    private func remove(from table: String, _ start: String, before end: Instant, ofAll: Bool, _ link: Link)
        throws(Failure) -> Int64?
    {
        let limit = PostgresLimits.retentionOutlinesMax
        let gone = try link.query(
            """
            WITH gone AS (
                DELETE FROM \(table) WHERE ctid = ANY (ARRAY (
                    SELECT old.place FROM \(Self.piece) CROSS JOIN LATERAL (
                        SELECT ctid AS place FROM \(table) WHERE series = piece.id AND \(start) < $3
                        ORDER BY \(start) LIMIT $4) AS old
                    ORDER BY piece.id LIMIT $4))
                RETURNING series)
            SELECT count(*), max(series) FROM gone
            """,
            [
                .int64(ofAll ? 0 : after), .int64(ofAll ? .max : PostgresLimits.retentionSeriesMax), .time(end),
                .int64(limit),
            ])
        return gone.int64(0, 0) < limit ? nil : gone.int64(0, 1)
    }

    // MARK: Without chunks

    private func rows(_ link: Link) throws(Failure) -> RetentionPart {
        let last = try lastOfPiece(link)
        let gone = try link.query(
            """
            WITH gone AS (
                DELETE FROM readings WHERE ctid = ANY (ARRAY (
                    SELECT old.place FROM \(Self.piece) CROSS JOIN LATERAL (
                        SELECT ctid AS place FROM readings WHERE series = piece.id AND time < $3
                        ORDER BY time, value LIMIT $4) AS old
                    ORDER BY piece.id LIMIT $4))
                RETURNING series, time)
            SELECT series, date_bin(\(Outline.stretchInterval), time, 'epoch') AS stretch, count(*) FROM gone
            GROUP BY series, stretch
            """,
            [
                .int64(after), .int64(PostgresLimits.retentionSeriesMax), .time(cut),
                .int64(PostgresLimits.retentionRowsMax),
            ])
        let dropped = gone.indices.reduce(0) { $0 + gone.int64($1, 2) }
        // Usually there is nothing to delete, and the outline lock is skipped.
        let isMore = dropped > 0 ? true : try hasOutlines(link)
        guard isMore else {
            return RetentionPart(dropped: 0, next: last.isEnd ? nil : next(last.series, isTold: false))
        }
        try Outline.takeSoleTurn(link)
        // Delete the outlines of the deleted readings and, once the step is complete, those of empty stretches too.
        var middle: Int64?
        if dropped < PostgresLimits.retentionRowsMax {
            middle = try removeOutlines(before: cut, ofAll: false, link)
        } else {
            let series = gone.indices.map { gone.int64($0, 0) }
            middle = series.max()
            _ = try link.pipeline(Outline.removal(of: series, gone.indices.map { gone.time($0, 1) }))
        }
        if dropped > 0 { try JournalTable.noteDrop(before: cut, link) }
        if dropped > 0, cursor?.isTold != true { try tell("readings of before \(cut) are dropped", link) }
        guard middle != nil || !last.isEnd else { return RetentionPart(dropped: Int(dropped), next: nil) }
        let done = middle.map { $0 - 1 } ?? last.series
        return RetentionPart(dropped: Int(dropped), next: next(done, isTold: dropped > 0))
    }

    private func hasOutlines(_ link: Link) throws(Failure) -> Bool {
        try link.query(
            """
            SELECT EXISTS (
                SELECT 1 FROM \(Self.piece) CROSS JOIN LATERAL (
                    SELECT 1 FROM outlines WHERE series = piece.id AND stretch < $3 ORDER BY stretch LIMIT 1) AS old)
            """, [.int64(after), .int64(PostgresLimits.retentionSeriesMax), .time(cut)]
        ).bool(0, 0)
    }

    // MARK: Chunks

    /// Drops expired chunks. Earlier steps delete outlines, which may be numerous; the last drops the chunks and any
    /// outlines created meanwhile. Until then, charts recompute the outlines they need.
    private func chunks(_ link: Link) throws(Failure) -> RetentionPart {
        let found = try link.query(
            """
            SELECT max(range_end), count(*) FROM (
                SELECT range_end FROM timescaledb_information.chunks
                WHERE hypertable_schema = current_schema() AND hypertable_name = 'readings' AND range_end <= $1
                ORDER BY range_end LIMIT $2) AS oldest
            """, [.time(time), .int64(PostgresLimits.retentionChunksMax)])
        guard let end = found.timeIfAny(0, 0) else { return RetentionPart(dropped: 0, next: nil) }
        let last = try lastOfPiece(link)
        if !last.isEnd {
            try Outline.takeSoleTurn(link)
            let middle = try removeOutlines(before: end, ofAll: false, link)
            return RetentionPart(dropped: 0, next: next(middle.map { $0 - 1 } ?? last.series, isTold: false))
        }
        // Readers lock chunks in their own order. In a deadlock, time out before the server picks a victim.
        try link.script("SET LOCAL lock_timeout = \(PostgresLimits.chunkLockMilliseconds)")
        // Block commits and sweeps, which would wait for the outline lock while holding a chunk. Outlining only reads
        // `readings`, so it can finish.
        try link.query("LOCK TABLE ONLY readings IN SHARE MODE")
        try Outline.takeSoleTurn(link)
        if try removeOutlines(before: end, ofAll: true, link) != nil {
            return RetentionPart(dropped: 0, next: next(after, isTold: false))
        }
        let dropped = try link.query("SELECT count(*) FROM drop_chunks('readings', older_than => $1)", [.time(end)])
        let count = Int(dropped.int64(0, 0))
        let isLast = found.int64(0, 1) < PostgresLimits.retentionChunksMax
        // Averages have wider chunks, which are dropped once they are entirely expired.
        for view in Timescale.averages where try PostgresOpening.hasTable(view, link) {
            try link.query(
                "SELECT count(*) FROM drop_chunks($1::regclass, older_than => $2)",
                [.text(view), .time(isLast ? time : end)])
        }
        if count > 0 {
            try JournalTable.noteDrop(before: end, link)
            try tell("\(count) chunks of readings of before \(end) are dropped", link)
        }
        return RetentionPart(dropped: count, next: isLast ? nil : RetentionCursor(series: 0))
    }

    private func tell(_ reason: String, _ link: Link) throws(Failure) {
        try link.audit(.drop, job: Self.job, reason, token)
    }
}
