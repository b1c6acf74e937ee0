import Telemetry

/// Decides which anomalies open an alarm and how long it lasts.
///
/// - During its first day, a series alarms only on readings far outside the ranges seen for both it and its metric.
/// - A recurring anomaly is a habit (`Habits`) and raises no alarm.
/// - An alarm lasts until the series has been back at its baseline for ten minutes and three readings (`OpenAlarm`).
///   Learning is suspended meanwhile.
/// - A counter is scored by its rate (`Counter`), a machine with several set-points by the current one (`SetPoints`).
extension Detector {
    // MARK: Opening

    func announce(
        _ found: Assessment, _ value: Double, at time: Instant, _ before: Routine.Before,
        _ state: inout DetectorState
    ) -> Assessment {
        let usual =
            switch found.reason {
            case .level: state.watch.slowLevel
            case .stuck: value
            default: state.watch.usual(at: time)
            }
        guard !isHabit(value - usual, value, at: time, before, &state) else {
            state.routine.settled.settle()
            return Self.habit
        }
        guard !before.isNew else {
            guard isFarForAll(value, before, state) else { return Self.habit }
            let alarm = OpenAlarm(.early, at: time, value: value, offset: value - usual, anchor: usual)
            return open(alarm, found.reason, score: found.score, before, &state)
        }
        var (cause, reason) = (OpenAlarm.Cause.off, found.reason)
        if state.counter.stands {
            (cause, reason) = (.stuck, .standing)
        } else if case .stuck = reason {
            cause = .stuck
        } else if isFar(value, before, state) || (before.width == 0 && before.distance(of: value) > 0) {
            (cause, reason) = (.far, outside(value, before, state))
        } else if case .unseen = reason {
            reason = outside(value, before, state)
        }
        let anchor = usual - state.watch.season(at: time)
        let alarm = OpenAlarm(cause, at: time, value: value, offset: value - usual, anchor: anchor)
        return open(alarm, reason, score: found.score, before, &state)
    }

    func open(
        _ alarm: OpenAlarm, _ reason: AnomalyReason?, score: Double, _ before: Routine.Before,
        _ state: inout DetectorState
    ) -> Assessment {
        let score = min(score, OpenAlarm.firstScoreMax)
        state.open(alarm, score: score, before)
        return Assessment(score: score, reason: reason)
    }

    private func isHabit(
        _ size: Double, _ value: Double, at time: Instant, _ before: Routine.Before, _ state: inout DetectorState
    ) -> Bool {
        let offset = state.watch.offset
        if !before.isBeyond(value, by: SeriesWatch.newsPart),
            state.routine.habits.explains(size, at: time, offset: offset)
        {
            return true
        }
        return state.routine.habits.take(size, at: time, offset: offset, age: state.watch.age(at: time))
    }

    /// Whether the value lies outside the usual range by more than that range's width.
    func isFar(_ value: Double, _ before: Routine.Before, _ state: DetectorState) -> Bool {
        before.distance(of: value) > max(before.width, 2 * state.watch.resolution.step)
    }

    /// The anomaly reason for a value outside the observed range.
    func outside(_ value: Double, _ before: Routine.Before, _ state: DetectorState) -> AnomalyReason {
        guard before.width > 0 else { return .rare(value: value) }
        let edge = before.edge(near: value)
        return isFar(value, before, state) ? .unseen(value: value, edge: edge) : .beyond(value: value, edge: edge)
    }

    /// Whether the value is out of range by more than the span of both series and metric. Even new series then alarm.
    private func isFarForAll(_ value: Double, _ before: Routine.Before, _ state: DetectorState) -> Bool {
        let span = max(before.width, 2 * world.halfSpan, state.watch.resolution.step)
        return state.residual.readings >= Self.newReadingsMin && !state.counter.isKnown
            && before.distance(of: value) > span
    }

    private static let newReadingsMin: UInt16 = 60

    func announce(
        _ news: Routine.News, _ found: Assessment, _ value: Double, at time: Instant, _ before: Routine.Before,
        _ state: inout DetectorState
    ) -> Assessment {
        let season = state.watch.season(at: time)
        let usual = state.watch.usual(at: time)
        let alarm: OpenAlarm
        let reason: AnomalyReason
        var size = 0.0
        switch news {
        case .rare:
            alarm = OpenAlarm(.far, at: time, value: value, offset: value - usual, anchor: usual - season)
            reason = .rare(value: value)
        case .above, .notAbove:
            let isAbove = news == .above
            // These alarms have no magnitude. A fixed one makes all on the same side match the same habit.
            size = isAbove ? EWMAResidual.magnitudeMax : -EWMAResidual.magnitudeMax
            alarm = OpenAlarm(isAbove ? .above : .notAbove, at: time, value: value, offset: 0, anchor: before.mean)
            let stayed = time.microseconds(since: state.routine.side.since)
            reason = .staying(above: isAbove, value: before.mean, microseconds: stayed)
        case .stuck:
            alarm = OpenAlarm(.stuck, at: time, value: value, offset: 0, anchor: value - season)
            reason = .stuck(value: value, microseconds: time.microseconds(since: state.routine.still.since))
        case .drifted(let distance):
            size = distance
            alarm = OpenAlarm(
                .drift, at: time, value: value, offset: distance, anchor: state.routine.days.reference - season)
            reason = .drifted(by: distance)
        }
        if news != .rare, isHabit(size, value, at: time, before, &state) { return found }
        return open(alarm, reason, score: Self.routineScore, before, &state)
    }

    static let usual = Assessment(score: 0, reason: nil)
    static let habit = Assessment(score: 0.5, reason: nil)
    static let routineScore = score(raw: 1.5)

    // MARK: Active alarms and late readings

    /// Escalates the active alarm and updates its reason if the reading is far out of range and a new peak.
    func peak(_ value: Double, at time: Instant, _ state: inout DetectorState) -> Assessment? {
        let before = state.routine.before(state.watch, at: time)
        guard isFar(value, before, state), !state.counter.stands,
            let score = state.alarm?.escalate(distance: before.distance(of: value))
        else { return nil }
        return Assessment(score: score, reason: outside(value, before, state))
    }

    func lasting(_ alarm: OpenAlarm, at time: Instant, _ state: DetectorState) -> Assessment {
        let reason = alarm.reason(at: time, stoodSince: state.watch.standstill.since)
        return Assessment(score: Self.score(raw: Self.lastingRaw), reason: reason)
    }

    /// Scores a late reading. It is an anomaly only if it belongs to the active alarm or is outside all known ranges.
    func late(_ value: Double, at time: Instant, _ state: DetectorState) -> Assessment {
        if let alarm = state.alarm, time >= alarm.start, alarm.isOut(value, at: time, of: state.watch) {
            return lasting(alarm, at: time, state)
        }
        let before = state.routine.before(state.watch, at: time)
        let isFar =
            before.isNew ? isFarForAll(value, before, state) : before.isBeyond(value, by: SeriesWatch.newsPart)
        guard isFar, !state.setPoints.ranges.contains(where: { $0.contains(value) }) else { return Self.usual }
        return Assessment(score: Self.routineScore, reason: outside(value, before, state))
    }
}
