package import Telemetry

/// The time by which retention drops readings. It advances from one run of the pruner to the next, and follows a jump of
/// the store's clock only when that has lasted (docs/develop/decisions/0043).
package struct SteadyClock: Hashable, Sendable {
    package private(set) var time: Instant
    /// How far the store's clock has been ahead at every run after `since`, in microseconds. Negative if it was behind.
    package private(set) var lead: Int64
    package private(set) var since: Instant

    /// How long a difference must last while the pruner runs, in microseconds: a week.
    package static let probation: Int64 = 604_800_000_000

    /// The longest time between two runs that is no outage, in microseconds.
    package static func longestGap(period: Int64) -> Int64 { 2 * min(max(0, period), .max / 4) + 5_000_000 }

    package init(time: Instant, lead: Int64 = 0, since: Instant = .epoch) {
        (self.time, self.lead, self.since) = (time, lead, since)
    }

    /// - Parameters:
    ///   - last: The start of the previous run by the store's clock, like `now`.
    ///   - period: The planned time between two runs, in microseconds.
    package mutating func advance(from last: Instant, to now: Instant, period: Int64) {
        let longest = Self.longestGap(period: period)
        time = time.advanced(byMicroseconds: min(max(0, now.microseconds(since: last)), longest))
        let ahead = now.microseconds(since: time)
        lead = lead > 0 ? min(lead, max(0, ahead)) : max(lead, min(0, ahead))
        guard lead == 0 || time.microseconds(since: since) >= Self.probation else { return }
        time = time.advanced(byMicroseconds: lead)
        (lead, since) = (now.microseconds(since: time), time)
    }
}
