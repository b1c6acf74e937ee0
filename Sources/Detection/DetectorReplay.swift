package import Telemetry

/// Judges an upload that follows newer readings with a copy of its series' state, so that all rules apply to it
/// (docs/develop/decisions/0042).
///
/// A state only moves forward. The copy therefore gets the readings whole weeks later, which keeps their hours and weekdays.
package struct DetectorReplay: Hashable, Sendable {
    private static let week = Seconds.week.microseconds
    /// Readings that are more usual intervals apart are no neighbours.
    private static let intervalsMax = 4.0

    @Indirect private var state: DetectorState
    private var shift: Int64
    /// The last reading that the copy has taken.
    private var value: Double
    private var time: Instant
    private var found = Detector.usual

    /// - Returns: nil while the series is too new for most rules.
    package init?(of live: DetectorState, from value: Double, at time: Instant) {
        guard !live.picture.isNew, live.picture.interval > 0, value.isFinite else { return nil }
        // The gap of over a week ends what the present has begun, such as a standstill.
        shift = (max(0, live.lastTime.microseconds(since: time)) / Self.week + 2) * Self.week
        (state, self.value, self.time) = (live, value, time)
        (state.alarm, state.errors, state.picture.oddness, state.picture.restlessness) = (nil, SensorErrors(), 0, 0)
        (state.picture.still, state.picture.side, state.picture.outside) = (Run(), Run(), Run())
        (state.picture.still.ended, state.picture.side.ended) = (live.picture.still.ended, live.picture.side.ended)
        state.picture.contact.shift(by: shift)
        state.counter.resume(at: value, time.advanced(byMicroseconds: shift))
    }

    /// - Parameter live: The series' own state, with which an upload that turns back or leaps begins anew.
    package mutating func assess(_ new: Double, at now: Instant, by detector: Detector, beside live: DetectorState)
        -> Detector.Assessment
    {
        let (pause, interval) = (Double(now.microseconds(since: time)) / 1e6, live.picture.interval)
        // A counter's rate over less time than it was learned for has higher peaks.
        if live.counter.isKnown, abs(pause) < interval { return detector.continuing(found, &state) }
        let (later, isNear) = ((value: value, time: time), abs(pause) <= Self.intervalsMax * interval)
        if pause < 0 || !isNear, let anew = DetectorReplay(of: live, from: new, at: now) { self = anew }
        (value, time) = (new, now)
        state.use(live.offset, acceptAfter: live.acceptAfter)
        found = detector.assess(new, at: now.advanced(byMicroseconds: shift), state: &state)
        guard pause < 0, isNear, live.counter.isKnown else { return found }
        // In an upload that comes newest first, a counter's rise is that up to the reading before.
        var ahead = state
        found = detector.assess(later.value, at: later.time.advanced(byMicroseconds: shift), state: &ahead)
        state.alarm = ahead.alarm
        return found
    }
}
