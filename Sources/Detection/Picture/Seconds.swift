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
    /// Never negative.
    func seconds(since earlier: Instant) -> Seconds { max(0, Double(microseconds(since: earlier)) * 1e-6) }
}
