package import Telemetry

/// The ten-minute steps in which both stores drop old readings and PostgreSQL keeps outlines, numbered from the epoch.
package enum Stretch {
    static let microseconds: Int64 = 600_000_000

    /// The first stretch that begins at or after `time`.
    package static func first(from time: Instant) -> Int64 {
        let (quotient, rest) = time.microseconds.quotientAndRemainder(dividingBy: microseconds)
        return rest > 0 ? quotient + 1 : quotient
    }

    package static func holding(_ time: Instant) -> Int64 {
        let (quotient, rest) = time.microseconds.quotientAndRemainder(dividingBy: microseconds)
        return rest < 0 ? quotient - 1 : quotient
    }

    /// The start of a stretch at either end of time is cut to that end.
    package static func start(of stretch: Int64) -> Instant {
        let (start, overflows) = stretch.multipliedReportingOverflow(by: microseconds)
        return overflows ? (stretch < 0 ? .distantPast : .distantFuture) : Instant(microseconds: start)
    }

    package static func start(holding time: Instant) -> Instant { start(of: holding(time)) }
}
