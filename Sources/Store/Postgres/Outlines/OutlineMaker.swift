import Platform
import Ports
import SQL
import Telemetry

/// Computes outlines: on demand for a chart, and in advance for series with many readings.
enum OutlineMaker {
    /// The ranges of stretches that lack outlines, each small enough for one transaction. A range spans known
    /// stretches between its holes, because a transaction costs more than computing those again.
    /// - Parameter known: The stretches that have outlines, in ascending order.
    static func gaps(in all: Range<Int64>, between known: [Int64]) -> [Range<Int64>] {
        var gaps: [Range<Int64>] = []
        var next = all.lowerBound
        for stretch in known + [all.upperBound] {
            while next < stretch {
                let isNear = gaps.last.map { next < $0.lowerBound + PostgresLimits.outlinedAtOnceMax } ?? false
                let start = isNear ? gaps.removeLast().lowerBound : next
                let end = min(stretch, start + PostgresLimits.outlinedAtOnceMax)
                gaps.append(start..<end)
                next = end
            }
            next = max(next, stretch + 1)
        }
        return gaps
    }

    /// Computes outlines, and saves them unless another transaction is storing old readings.
    static func make(_ gap: Range<Int64>, of id: Int64, _ link: Link) throws(Failure) -> [Outline.Row] {
        let parameters: [Parameter] = [
            .int64(id), .time(Stretch.start(of: gap.lowerBound)), .time(Stretch.start(of: gap.upperBound)),
        ]
        return try link.transaction { link throws(Failure) in
            let isAlone = try link.query("SELECT pg_try_advisory_xact_lock($1)", [AdvisoryLock.outlining]).bool(0, 0)
            let rows = try link.query(
                isAlone
                    ? """
                    WITH made AS MATERIALIZED (\(Outline.made)),
                    kept AS (
                        INSERT INTO outlines (series, \(Outline.columns))
                        SELECT $1, made.* FROM made WHERE EXISTS (SELECT 1 FROM series WHERE id = $1)
                        \(Outline.completing))
                    SELECT \(Outline.columns) FROM made
                    """ : Outline.made, parameters)
            return rows.indices.map { Outline.Row(rows, $0) }
        }
    }

    /// Computes a series' missing outlines, oldest first.
    /// - Returns: true if the deadline passed before all were done.
    static func fill(_ id: Int64, until deadline: Moment, _ map: ChunkMap, _ link: Link) throws(Failure) -> Bool {
        let now = try link.query("SELECT now()").time(0, 0)
        guard let span = try SeriesSpan.find(id, in: .distantPast..<(.distantFuture), map, link) else { return false }
        let all = Outline.stretches(from: span.first, through: span.last, now: now)
        guard !all.isEmpty, all.count <= PostgresLimits.outlineStretchesMax else { return false }
        let known = try link.query(
            "SELECT stretch FROM outlines WHERE series = $1 AND stretch >= $2 AND \(Outline.isWhole) ORDER BY stretch",
            [.int64(id), .time(Stretch.start(of: all.lowerBound))])
        let stretches = known.indices.map { Stretch.holding(known.time($0, 0)) }
        for gap in gaps(in: all, between: stretches) {
            guard SystemClock().moment < deadline else { return true }
            _ = try make(gap, of: id, link)
        }
        return false
    }
}
