import Ports
package import Telemetry

/// Chooses the slots that a tick visits, so that each comes up twice a second, or with every tick if those are rarer.
package struct SlotRota: Sendable {
    private static let round: Int64 = 500_000

    private var next = 0
    private var turnedAt: Moment?

    package init() {}

    /// - Parameter isUrgent: Whether to take all.
    package mutating func turn(_ now: Moment, isUrgent: Bool) -> some Sequence<Int> {
        let elapsed = exchange(&turnedAt, with: now).map(now.microseconds(since:)) ?? Self.round
        let share = isUrgent ? Self.round : min(max(elapsed, Self.round / 5), Self.round)
        let places = next..<next + Int((Int64(Slot.count) * share + Self.round - 1) / Self.round)
        next = places.upperBound % Slot.count
        return places.lazy.map { $0 % Slot.count }
    }
}
