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
    package private(set) var use = 0.0
    private var scaledSum = 0.0

    fileprivate init(_ span: Range<Instant>, first: Double) {
        (self.span, self.first, low, high, last) = (span, first, first, first, first)
    }

    package var mean: Double { min(max(scaledSum / Double(count) / SpanDigest.scale, low), high) }

    fileprivate mutating func add(_ value: Double) {
        (count, low, high, last) = (count + 1, min(low, value), max(high, value), value)
        scaledSum += value * SpanDigest.scale
    }

    fileprivate mutating func add(_ span: SpanDigest) {
        (count, low, high, last) = (count + span.count, min(low, span.low), max(high, span.high), span.last)
        scaledSum += span.scaledSum
    }

    fileprivate mutating func add(use: Double) { self.use = min(self.use + use, .greatestFiniteMagnitude) }
}

/// Sums up a series by periods in one pass. It leaves out states, a sensor's errors, and periods without readings.
///
/// A counter's rise between two readings is split by time at the end of the earlier one's period, and the later one's
/// period gets the rest. So the uses add up to the whole rise.
package struct Summariser: Sendable {
    package private(set) var periods: [PeriodSummary] = []
    /// The number of states and errors in the range.
    package private(set) var leftOut = 0
    package let range: Range<Instant>
    private let periodsMax: Int
    private let isKnownCounter: Bool
    private var sieve: ErrorSieve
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

    /// - Parameter isCounter: Whether the series is known to be a counter, whatever these readings show.
    package init(
        _ range: Range<Instant>, by unit: CalendarUnit, on clock: LocalClock,
        sieve: ErrorSieve = ErrorSieve(valid: nil, codes: []), isCounter: Bool = false, periodsMax: Int = .max
    ) {
        (self.range, self.unit, self.clock, self.sieve) = (range, unit, clock, sieve)
        (isKnownCounter, self.periodsMax) = (isCounter, periodsMax)
    }

    /// Readings show a counter by rising. A fall that is no dip or reset rules that out.
    package var isCounter: Bool { isKnownCounter || (!hasFallen && rises >= Self.risesMin * max(1, resets)) }

    /// Whether there are too many periods, so that further readings are of no use.
    package var isOverfull: Bool { periods.count > periodsMax }

    /// Takes the readings oldest first. One before the range and one after it complete the use at its ends.
    package mutating func add(_ value: Double, at time: Instant) {
        guard !StateWord.isCode(value), !sieve.isError(value) else { return leftOut += range.contains(time) ? 1 : 0 }
        if advance(to: value, at: time) { periods[periods.count - 1].add(value) }
    }

    /// Takes the next readings at once, if their digest tells all that matters.
    /// - Returns: false if they must be added one by one.
    package mutating func add(_ span: SpanDigest) -> Bool {
        let onlyRises = !span.falls && span.first >= total?.value ?? span.first
        guard onlyRises || (hasFallen && !isKnownCounter), range.contains(span.start), range.contains(span.end),
            let period = periods.last?.span, period.contains(span.start), period.contains(span.end),
            !StateWord.hasCode(from: span.low, through: span.high), sieve.pass(span)
        else { return false }
        _ = advance(to: span.first, at: span.start)
        periods[periods.count - 1].add(span)
        periods[periods.count - 1].add(use: max(0, span.last - span.first))
        (total, rises) = ((span.end, span.last), rises + span.rises)
        return true
    }

    /// Adds the range's readings from pages that each follow a given point. An empty page is the last.
    package mutating func add<Failure>(
        pages: (HistoryPoint?) async throws(Failure) -> [HistoryPoint]
    ) async throws(Failure) {
        var last: HistoryPoint?
        repeat {
            let page = try await pages(last)
            for point in page { add(point.value, at: point.time) }
            last = page.last
        } while last != nil && !isOverfull && !Task.isCancelled
    }

    /// Shares out the rise to a value, and opens its period.
    /// - Returns: Whether the time is in the range.
    private mutating func advance(to value: Double, at time: Instant) -> Bool {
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
            periods[last].add(use: own)
            rest = rise - own
        }
        guard range.contains(time) else { return false }
        if periods.last?.span.contains(time) != true {
            periods.append(PeriodSummary(unit.period(around: time, on: clock), first: value))
            periods[periods.count - 1].add(use: rest)
        }
        return true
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
