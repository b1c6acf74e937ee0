package import Detection
package import Ports
package import Telemetry

/// Compares series with the store, which may have readings that missed their owner: no owner was reached, or the one
/// that was died before it saved its state.
extension SlotCore {
    /// How many stored readings `catchUp` takes at a time.
    package static let pointsMax = 1_000

    /// Scores the stored readings that are newer than a series' state, and checks older ones again.
    /// - Parameters:
    ///   - after: The time that `FaultNews.quiet` or `RollCall` gave.
    ///   - points: The first stored readings after it, also those of the clock's future.
    /// - Returns: The silences that ended.
    package mutating func catchUp(
        _ name: Series, after: Instant, _ points: [HistoryPoint], now: Moment, at wall: Instant,
        models: inout ModelRegistry
    ) -> [SilenceEnd] {
        guard holder == .me, var open = takeOpen() else { return [] }
        defer { state = .open(open) }
        // Only the stored state tells which of the later readings are from before a step of the clock.
        guard open.rowsAskedAt == nil else { return [] }
        let known = models.limits.limits(of: name)
        Recheck.take(points, after: after, of: name, in: &open, &faults, models, now)
        UploadReview.take(points, after: after, of: name, in: &open, &faults, &models)
        guard let old = open.series[name], now.microseconds(since: old.heardAt) >= SeriesState.backlogGrace,
            case let missed = MissedReadings(of: old, at: wall), after <= missed.searchAfter
        else { return [] }
        Replacement(lostBy: old, of: name, among: points, known)?.apply(to: &open, &faults, models)
        let found = FoundReadings(name: name, points: missed.among(points, known, now))
        return found.judge(in: &self, &open, &models, now, at: wall)
    }
}
