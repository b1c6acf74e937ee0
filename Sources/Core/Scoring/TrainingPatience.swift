package import Telemetry

/// Decides how long scoring waits for a metric's first model. What it scores without the model is only learned from.
///
/// A few milliseconds usually suffice, but a busy disk takes seconds now and then. A reserve covers those. It refills
/// slowly, so a store that stays slow does not keep delaying the other metrics.
package struct TrainingPatience: Sendable {
    /// What each wait may take, and what the reserve holds, in microseconds.
    package static let usual: Int64 = 250_000
    package static let reserve: Int64 = 2_000_000
    /// The reserve regains one microsecond in this many.
    package static let refillRatio: Int64 = 10

    private var fullAt = Moment(microseconds: .min)

    package init() {}

    /// When a wait that begins now must end.
    package func deadline(_ now: Moment) -> Moment {
        let spent = max(fullAt, now).microseconds(since: now) / Self.refillRatio
        return now.advanced(byMicroseconds: Self.usual + max(0, Self.reserve - spent))
    }

    package mutating func noteWait(since begin: Moment, _ now: Moment) {
        let spent = min(max(0, now.microseconds(since: begin) - Self.usual), Self.reserve)
        fullAt = max(fullAt, now).advanced(byMicroseconds: spent * Self.refillRatio)
    }
}
