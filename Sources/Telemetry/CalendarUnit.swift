/// An hour, a day or a month on the clocks of a time zone. Raw values are those of the API.
package enum CalendarUnit: String, CaseIterable, Sendable {
    case hour = "1h"
    case day = "1d"
    case month = "1mo"

    private static let hourLength: Int64 = 3_600_000_000
    private static let dayLength = 24 * hourLength

    /// The most that one period lasts without a change of the clocks, in microseconds.
    package var length: Int64 {
        switch self {
        case .hour: Self.hourLength
        case .day: Self.dayLength
        case .month: 31 * Self.dayLength
        }
    }

    /// The period that contains a time. An hour that the clocks repeat is two periods, whereas its day is one.
    package func period(around time: Instant, on clock: LocalClock) -> Range<Instant> {
        let offset = clock.offset(at: time)
        let first = start(of: time.advanced(byMicroseconds: offset))
        let next = start(of: first.advanced(byMicroseconds: length))
        let bounds = [first, next].map {
            self == .hour ? $0.advanced(byMicroseconds: -offset) : Self.time(of: $0, clock)
        }
        return min(bounds[0], time)..<max(bounds[1], time.advanced(byMicroseconds: 1))
    }

    private func start(of local: Instant) -> Instant {
        guard self != .month else { return local.startOfMonth }
        return local.advanced(byMicroseconds: -((local.microseconds % length + length) % length))
    }

    /// When the clocks first show a local time, or skip it.
    private static func time(of local: Instant, _ clock: LocalClock) -> Instant {
        let times = [-dayLength, dayLength].map {
            local.advanced(byMicroseconds: -clock.offset(at: local.advanced(byMicroseconds: $0)))
        }
        return times.filter { $0.advanced(byMicroseconds: clock.offset(at: $0)) >= local }.min() ?? times[0]
    }
}
