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

    /// Outlines the queued series incrementally in the background. After a failure, outlines are computed on demand.
    func outlineAhead() {
        guard outlines.withLock({ $0.beginRound() }) else { return }
        Task {
            while let next = outlines.withLock({ $0.next(now: SystemClock().moment) }) {
                guard case .series(let series) = next else {
                    try? await Task.sleep(for: PostgresLimits.outliningPause)
                    continue
                }
                let deadline = SystemClock().moment.advanced(byMicroseconds: PostgresLimits.outliningMicroseconds)
                let isLeft = try? await use(upkeep, "outlining old readings") { link throws(Failure) in
                    try OutlineMaker.fill(series, until: deadline, try self.chunks.map(link), link)
                }
                if isLeft == true { outlines.withLock { $0.putBack(series) } }
            }
        }
    }
}
