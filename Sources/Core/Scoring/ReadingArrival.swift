package import Telemetry

/// A reading as it reaches its owner.
package struct ReadingArrival: Hashable, Sendable {
    let time: Instant
    var value: Double
    let receivedAt: Instant
    var isHistory: Bool
    /// The owner's wall clock, if the driver supplies it.
    let arrivedAt: Instant?
    /// See `ScoreCall.replacements`. Such a reading stays late, which has the former value deleted.
    var isCorrection = false

    /// The age at receipt, in microseconds.
    var lag: Int64 { receivedAt.microseconds(since: time) }

    package init(
        time: Instant, value: Double, receivedAt: Instant, isHistory: Bool = false, arrivedAt: Instant? = nil
    ) {
        self.arrivedAt = arrivedAt
        self.time = time
        self.value = value
        self.receivedAt = receivedAt
        self.isHistory = isHistory
    }
}
