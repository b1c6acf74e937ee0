package import Detection
package import Ports
package import Telemetry

/// Compares watched series with the store, which may have readings that missed their owner: no owner was reached, or the one
/// that was died before it saved its state.
extension SlotCore {
    /// How many stored readings `catchUp` takes at a time.
    package static let pointsMax = 1_000

    /// Scores the stored readings that are newer than a series' state, and checks older ones again.
    /// - Parameters:
    ///   - after: The time that `FaultNews.quiet` gave.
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
        if open.series[name]?.recheckAfter == after {
            let isCut = points.count >= Self.pointsMax
            let breaches = open.series[name]?.limits
            let valid = models.roles.validRange(of: name)
            let found = open.series[name]?.recheck(points, isCut: isCut, in: name, known, valid: valid, now)
            // A due timer has the whole slot checked, which must not happen for each of its series.
            let due = open.series[name]?.limits == breaches ? nil : now
            faults.take(SeriesState.Watched(faults: found ?? [], due: due))
            if isCut { faults.news.quiet[name] = open.series[name]?.recheckAfter }
        }
        guard let old = open.series[name], now.microseconds(since: old.heardAt) >= SeriesState.backlogGrace,
            after <= old.searchAfter(at: wall)
        else { return [] }
        var ended: [SilenceEnd] = []
        for point in old.missed(among: points, known, now, at: wall) {
            open.series[name]?.isAwaited = true
            let arrival = SeriesState.Arrival(
                time: point.time, value: point.value, receivedAt: point.time,
                isHistory: wall.microseconds(since: point.time) > ReadingBatch.bufferedAgeMax, arrivedAt: point.time)
            _ = judge(Reading(series: name, time: point.time, value: point.value), arrival, &open, &models, &ended, now)
        }
        guard var state = open.series[name], let newest = state.time, newest != old.time else { return ended }
        state.isAwaited = true
        state.keepVigil { $0.isFound = true }
        open.series[name] = state
        // A value whose `for` has not been looked at yet must not end its alarm.
        let isSure = !state.verdict.isLate && (state.verdict.result == .anomaly || !state.limits.isBreached)
        if isSure { faults.news.rows.append(LiveReading(state, of: name, at: newest, repeatedAt: wall)) }
        return ended
    }
}

extension SeriesState {
    /// The time after which the store may have readings that this owner has missed.
    func searchAfter(at wall: Instant) -> Instant {
        guard let time, isBeforeStep(at: wall) else { return newestTime }
        return time > wall ? vigil?.searchFloor ?? wall : time
    }

    /// The latest time of a reading that this state has seen.
    private var newestTime: Instant { max(time ?? .distantPast, vigil?.timeBeforeStep ?? .distantPast) }

    /// The stored readings that came after this state's newest, in the order in which they came.
    fileprivate func missed(
        among points: [HistoryPoint], _ known: [AlarmLimit], _ now: Moment, at wall: Instant
    ) -> [HistoryPoint] {
        let later = points.filter { $0.time > newestTime }
        // Another owner can have scored only readings from before this one took the state, and only until it hears the
        // series. Any other later reading with a verdict dates from before the clock went back.
        let takenAgo = max(0, now.microseconds(since: heardAt))
        let scoredUntil = isAwaited ? wall.advanced(byMicroseconds: Alert.aheadMax - takenAgo) : .distantPast
        guard isBeforeStep(at: wall) else {
            return later.filter { $0.time < wall && ($0.time <= scoredUntil || $0.result == .unscored) }
        }
        let beforeStep = later.filter { time ?? wall > wall && (isAwaited || $0.result == .unscored) }
        let present = points.prefix { $0.time <= wall }
        guard let last = present.last, last.time > searchAfter(at: wall), present.count < SlotCore.pointsMax else {
            return beforeStep
        }
        // A reading that another follows soon is probably from the clock's first pass. So may be any with a verdict, which
        // therefore counts only if it can raise an alarm.
        let pause = points.dropFirst(present.count).first?.time.microseconds(since: wall) ?? .max
        let isMissed =
            last.result == .unscored
            ? !rhythm.isRegular || pause > silentAfter
            : isAwaited && last.time <= scoredUntil && pause > Self.firstLookBack
                && known.contains { !$0.holds(last.value) }
        return isMissed ? beforeStep + [last] : beforeStep
    }
}
