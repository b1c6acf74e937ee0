package import Telemetry

/// The readings of a series in one hour, day or month.
package struct PeriodSummary: Hashable, Sendable {
    package let span: Range<Instant>
    package private(set) var count = 0
    package private(set) var low: Double
    package private(set) var high: Double
    package let first: Double
    package private(set) var last: Double
    /// How much a counter rose. It means nothing for another series.
    package fileprivate(set) var use = 0.0
    private var scaledSum = 0.0

    /// A power of two changes no digit of a sum, and this one keeps it finite.
    private static let scale = 0x1p-64

    fileprivate init(_ span: Range<Instant>, first: Double) {
        (self.span, self.first, low, high, last) = (span, first, first, first, first)
    }

    package var mean: Double { min(max(scaledSum / Double(count) / Self.scale, low), high) }

    fileprivate mutating func add(_ value: Double) {
        (count, low, high, last) = (count + 1, min(low, value), max(high, value), value)
        scaledSum += value * Self.scale
    }
}

/// Sums up a series by periods in one pass. A period without readings is left out.
///
/// A counter's rise between two readings is split by time at the end of the earlier one's period, and the later one's
/// period gets the rest. So the uses add up to the whole rise.
package struct Summariser {
    package private(set) var periods: [PeriodSummary] = []
    private let range: Range<Instant>
    private let unit: CalendarUnit
    private let clock: LocalClock
    /// The newest reading's time, and the total from which the next rise counts.
    private var total: (time: Instant, value: Double)?

    private var rises = 0
    private var resets = 0
    private var hasFallen = false

    /// A counter rises at least this often, and as often for each reset.
    private static let risesMin = 20
    /// A counter was reset if it drops below this part of its value. It has then counted up from 0.
    private static let resetPart = 0.25
    /// A counter that drops by less than this part has only dipped, and rises again once it is past its old value. After a
    /// larger drop it is another meter.
    private static let dipPart = 1e-3

    package init(_ range: Range<Instant>, by unit: CalendarUnit, on clock: LocalClock) {
        (self.range, self.unit, self.clock) = (range, unit, clock)
    }

    /// Whether the readings are those of a counter, by themselves. A fall that is no dip or reset rules that out.
    package var isCounter: Bool { !hasFallen && rises >= Self.risesMin * max(1, resets) }

    /// Takes the readings oldest first. One before the range and one after it complete the use at its ends.
    package mutating func add(_ value: Double, at time: Instant) {
        let before = total?.time ?? time
        let rise = rise(to: value, at: time)
        func part(until end: Instant) -> Double {
            guard before < end else { return 0 }
            guard end < time else { return rise }
            return rise * (Double(end.microseconds(since: before)) / Double(time.microseconds(since: before)))
        }
        var rest = rise - part(until: range.lowerBound)
        if let last = periods.indices.last {
            let end = min(periods[last].span.upperBound, range.upperBound)
            let own = time < end ? rise : part(until: end)
            periods[last].use = min(periods[last].use + own, .greatestFiniteMagnitude)
            rest = rise - own
        }
        guard range.contains(time) else { return }
        if periods.last?.span.contains(time) != true {
            periods.append(PeriodSummary(unit.period(around: time, on: clock), first: value))
            periods[periods.count - 1].use = rest
        }
        periods[periods.count - 1].add(value)
    }

    private mutating func rise(to value: Double, at time: Instant) -> Double {
        let last = total?.value ?? value
        let hasDipped = value < last && last - value <= Self.dipPart * abs(last)
        total = (time, hasDipped ? last : value)
        if value > last { rises += 1 }
        if value >= last || hasDipped { return min(max(0, value - last), .greatestFiniteMagnitude) }
        let isReset = value >= 0 && value < Self.resetPart * last
        if isReset { resets += 1 } else { hasFallen = true }
        return isReset ? value : 0
    }
}
