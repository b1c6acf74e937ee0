import Platform
package import Ports
import Synchronization
package import Telemetry

/// Charts over long ranges, and the precomputation of their outlines.
extension PostgresStore {
    package func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]? {
        let query = OutlineQuery(series: series, from: from, to: to, points: points, chunks: chunks)
        let plan = try await use(historian, "planning a chart", isRead: true) { link throws(Failure) in
            try query.plan(link)
        }
        guard let plan else { return nil }
        var rows = Dictionary(plan.known.map { ($0.stretch, $0) }) { $1 }
        for gap in plan.gaps {
            // One call per gap lets other charts interleave, and stops the work when the client disconnects.
            try Self.goOn()
            guard let made = try await made(gap, of: plan.id) else { return nil }
            for row in made { rows[row.stretch] = row }
        }
        let all = Array(rows.values)
        return try await use(historian, "reading a chart", isRead: true) { link throws(Failure) in
            try query.points(of: plan, all, link)
        }
    }

    /// - Returns: nil on a statement timeout. The caller then pages through the raw readings.
    private func made(_ gap: Range<Int64>, of id: Int64) async throws(StoreError) -> [Outline.Row]? {
        try await use(historian, "outlining history", isRead: true) { link throws(Failure) in
            do throws(Failure) {
                return try OutlineMaker.make(gap, of: id, link)
            } catch {
                guard case .server(let state, _) = error, state.isTooSlow else { throw error }
                return nil
            }
        }
    }

    /// Outlines and packs the queued series in the background, a slice at a time. After a failure, queries read the rows.
    func workAhead() {
        for job in CacheBacklog.Job.allCases where backlog.withLock({ $0[job].beginRound() }) {
            Task {
                while let next = backlog.withLock({ $0.next(of: job, now: SystemClock().moment) }) {
                    if case .series(let series) = next {
                        guard await isLeft(after: job, for: series) else { continue }
                        backlog.withLock { $0[job].putBack(series) }
                        if job == .outlining { continue }
                    }
                    try? await Task.sleep(for: PostgresLimits.outliningPause)
                }
            }
        }
    }

    private func isLeft(after job: CacheBacklog.Job, for series: Int64) async -> Bool {
        let isLeft = try? await use(upkeep, "summing up old readings") { link throws(Failure) in
            let deadline = SystemClock().moment.advanced(byMicroseconds: PostgresLimits.outliningMicroseconds)
            let map = try self.chunks.map(link)
            return job == .outlining
                ? try OutlineMaker.fill(series, until: deadline, map, link)
                : try DayPacker(of: series, map, link).fill(until: deadline)
        }
        return isLeft == true
    }
}
