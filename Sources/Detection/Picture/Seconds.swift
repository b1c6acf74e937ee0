import Telemetry

/// A duration. The detector weighs durations against each other, and floating point cannot overflow on a wild timestamp.
typealias Seconds = Double

extension Seconds {
    static var minute: Seconds { 60 }
    static var hour: Seconds { 3_600 }
    static var day: Seconds { 86_400 }
    static var week: Seconds { 7 * day }

    var microseconds: Int64 { Int64(Swift.min(Swift.max(self, 0), 1e12) * 1e6) }
}

extension Instant {
    /// Never negative. A double holds the microseconds of 285 years exactly.
    @inline(__always) func seconds(since earlier: Instant) -> Seconds {
        max(0, (Double(microseconds) - Double(earlier.microseconds)) * 1e-6)
    }
}
