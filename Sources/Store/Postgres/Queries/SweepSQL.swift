import Telemetry

/// Incrementally removes the data of deleted devices, part of one series per call.
enum SweepSQL {
    /// The progress of a series' sweep on a hypertable. A deleted series gets no new rows, so swept ranges stay empty.
    /// After a restart the sweep begins again.
    enum Place: Hashable, Sendable {
        case readings(from: Instant)
        case averages(from: Instant)
        case rest
    }

    enum Outcome: Hashable, Sendable {
        /// No series is left, or other nodes are sweeping the rest.
        case done
        /// Rows were removed, and there may be more.
        case removed
        /// Nothing was found in this part; there may be more.
        case passed
    }

    static func run(_ chunks: ChunkManager, _ link: Link) throws(Failure) -> Outcome {
        let map = try chunks.map(link)
        link.settings = chunks.server.settings
        let part = try link.transaction { link throws(Failure) -> Part in
            if !link.settings.isEmpty { try link.script(link.settings) }
            // Pick at random, so that a series that keeps failing does not starve the others.
            let next = try link.query(
                "SELECT series FROM deleted_series ORDER BY random() LIMIT 1 FOR UPDATE SKIP LOCKED")
            guard next.count > 0 else { return Part(outcome: .done) }
            let id = next.int64(0, 0)
            let series = Parameter.int64(id)
            // Lock before reading: a transaction that blocks writers would also wait for our read locks.
            try link.query("LOCK TABLE ONLY readings IN ROW EXCLUSIVE MODE")
            guard chunks.server.hasChunks else {
                if try !removeRows(of: series, link) { try removeRest(of: series, link) }
                return Part(outcome: .removed)
            }
            let sweep = ChunkSweep(series: series, map: map, server: chunks.server, link: link)
            let (place, outcome) = try sweep.clear(from: chunks.sweptPlace(of: id))
            return Part(outcome: outcome, series: id, next: place)
        }
        // Record progress only after the commit, because swept ranges are never revisited.
        if let series = part.series { chunks.noteSwept(series, through: part.next) }
        return part.outcome
    }

    private struct Part {
        let outcome: Outcome
        var series: Int64?
        var next: Place?
    }

    // MARK: A plain table

    /// Deletes the series' rows up to the key of the n-th one, or all if there are fewer.
    /// - Returns: false if there were no rows.
    private static func removeRows(of series: Parameter, _ link: Link) throws(Failure) -> Bool {
        let last = try link.query(
            "SELECT time, value FROM readings WHERE series = $1 ORDER BY time, value LIMIT 1 OFFSET $2",
            [series, .int64(Int64(PostgresLimits.sweptRowsPerTransaction - 1))])
        let gone =
            last.count > 0
            ? try link.query(
                "DELETE FROM readings WHERE series = $1 AND (time, value) <= ($2, $3)",
                [series, .time(last.time(0, 0)), .double(last.double(0, 1))])
            : try link.query("DELETE FROM readings WHERE series = $1", [series])
        return gone.affected > 0
    }

    static func removeRest(of series: Parameter, _ link: Link) throws(Failure) {
        // No new outlining starts for a deleted series.
        try Outline.takeSoleTurn(link)
        try link.query("DELETE FROM packed_days WHERE series = $1", [series])
        try link.query("DELETE FROM outlines WHERE series = $1", [series])
        try link.query("DELETE FROM deleted_series WHERE series = $1", [series])
    }
}
