import Telemetry

/// Learns that a device closes idle connections without a word, or closes each after one answer. A request that meets
/// such a connection counts as unanswered, so it is cheaper to connect again first.
struct IdleHabit: Sendable {
    /// One closed connection may be a restart of the device.
    private static let closingsMin = 2
    /// In microseconds, as are all idle times.
    private static let life: Int64 = 900_000_000

    private var closingsCount = 0
    private var idleMax = Int64.max
    private var until = Moment(microseconds: .min)

    func wouldClose(afterIdle idle: Int64, _ now: Moment) -> Bool {
        closingsCount >= Self.closingsMin && idle >= idleMax && now < until
    }

    mutating func noteClosing(afterIdle idle: Int64, _ now: Moment) {
        (closingsCount, idleMax, until) = (
            closingsCount + 1, min(idleMax, idle / 2), now.advanced(byMicroseconds: Self.life)
        )
    }

    mutating func noteAnswer(afterIdle idle: Int64) { if idle >= idleMax { self = Self() } }
}
