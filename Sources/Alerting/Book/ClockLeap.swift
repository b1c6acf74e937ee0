import Ports
import Telemetry

/// The last leap forward of the flock's clock. No time has passed in it, so it ends no off-delay and parts no alarm.
struct ClockLeap: Hashable, Sendable {
    private var last: Instant?
    private var lastMoment = Moment(microseconds: 0)
    /// The times that the clock has left out. Its ends are known only to within a tick, or a device's lead.
    private var skipped = Instant.epoch..<Instant.epoch

    mutating func note(_ step: Step) {
        defer { (last, lastMoment) = (step.time, step.moment) }
        guard let expected = last?.advanced(byMicroseconds: step.moment.microseconds(since: lastMoment)),
            step.time.microseconds(since: expected) > 2 * Alert.aheadMax
        else { return }
        skipped = expected..<step.time
    }

    /// Where an earlier time lies on the clock of a later one.
    func carried(_ time: Instant, to later: Instant) -> Instant {
        guard isBefore(time), !isBefore(later), !hasSkipped(later, after: time) else { return time }
        return min(later, time.advanced(byMicroseconds: skipped.length))
    }

    /// Whether the clock has never shown a time since an earlier one. A reading with that time is from before the clock went back.
    func hasSkipped(_ time: Instant, after earlier: Instant) -> Bool {
        isBefore(earlier) && !isBefore(time) && skipped.upperBound.microseconds(since: time) > Alert.aheadMax
    }

    private func isBefore(_ time: Instant) -> Bool {
        !skipped.isEmpty && time.microseconds(since: skipped.lowerBound) <= Alert.aheadMax
    }
}
