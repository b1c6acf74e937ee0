import Telemetry

/// Learns that a device closes idle connections without a word, or closes each after one answer. A request that meets
/// such a connection counts as unanswered, so it is cheaper to connect again first.
struct IdleHabit: Sendable {
    /// One closed connection may be a restart of the device.
    private static let closingsMin = 2
    /// In microseconds, as are all idle times.
    private static let life: Int64 = 900_000_000
    /// Each further closing doubles the life, because it costs readings to find that the habit lasts.
    private static let doublingsMax = 7
    /// A device that closes sooner than this closes after each answer.
    private static let idleMin: Int64 = 100_000

    private var closingsCount = 0
    private var idleMax = Int64.max
    private var until = Moment(microseconds: .min)

    func wouldClose(afterIdle idle: Int64, _ now: Moment) -> Bool {
        closingsCount >= Self.closingsMin && idle >= idleMax && now < until
    }

    mutating func noteClosing(afterIdle idle: Int64, _ now: Moment) {
        closingsCount += 1
        // A closing lengthens the next idle time, so the device's own limit may be far shorter.
        let guess = idle / (closingsCount < Self.closingsMin ? 2 : 8)
        idleMax = min(idleMax, idle < Self.idleMin ? 0 : guess)
        let doublings = min(max(closingsCount - Self.closingsMin, 0), Self.doublingsMax)
        until = now.advanced(byMicroseconds: Self.life << doublings)
    }

    mutating func noteAnswer(afterIdle idle: Int64) { if idle >= idleMax { self = Self() } }
}
