package import Telemetry

/// Estimates how long the oldest accepted reading has waited for the store by sampling two log positions.
///
/// A sample records the end of the log. Once that position is stored, so is everything accepted before the sample. The
/// estimate is never too low, and too high by at most one sampling interval.
package struct BacklogAge: Hashable, Sendable {
    private struct Mark: Hashable {
        let end: LogPosition
        let at: Moment
    }

    private var mark: Mark?
    /// Every reading accepted up to this moment is stored.
    private var storedThrough: Moment?

    package init() {}

    /// - Parameters:
    ///   - end: where the log ends.
    ///   - stored: how far it is stored; nil while that is not known.
    package mutating func look(end: LogPosition, stored: LogPosition?, now: Moment) {
        guard let stored else { return }
        if stored >= end {
            storedThrough = now
            mark = nil
        } else if let mark, stored < mark.end {
            return
        } else {
            storedThrough = mark?.at ?? storedThrough
            mark = Mark(end: end, at: now)
        }
    }

    /// Every reading that was accepted up to this moment is stored.
    package mutating func note(storedThrough moment: Moment) { (storedThrough, mark) = (moment, nil) }

    /// The age in microseconds, or `Int64.max` until the store has caught up once.
    package func age(now: Moment) -> Int64 {
        storedThrough.map { max(0, now.microseconds - $0.microseconds) } ?? .max
    }
}
