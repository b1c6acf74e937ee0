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
    /// The part of the range whose readings a store is to give next.
    package var window: Range<Instant>
    /// What brings the readings of the window into the unit of the series.
    package var conversions: [UnitConversion] = []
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
    private var lastRise = 0.0
    private var doubt: Doubt?

    /// How things stood before a leap. If the total leaps back, the readings between were wrong and count as no use.
    private struct Doubt {
        let total: Double
        let isDrop: Bool
        let periodsCount: Int
        let use: Double
        let rises: Int
        let resets: Int
        let hasFallen: Bool
    }

    /// A leap is a step of more than this many of the last rise. It is believed after this many further rises.
    private static let leapTimes = 10.0
    private static let doubtRisesMax = 3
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
        (isKnownCounter, self.periodsMax, window) = (isCounter, periodsMax, range)
    }

    /// Readings show a counter by rising. A fall that is no dip or reset rules that out.
    package var isCounter: Bool { isKnownCounter || (!hasFallen && rises >= Self.risesMin * max(1, resets)) }

    /// Whether there are too many periods, so that further readings are of no use.
    package var isOverfull: Bool { periods.count > periodsMax }

    /// Takes the readings oldest first. One before the range and one after it complete the use at its ends.
    package mutating func add(_ value: Double, at time: Instant) {
        let value = conversions.isEmpty ? value : conversions.reduce(value) { $1.reading($0) }
        guard !StateWord.isCode(value), !sieve.isError(value) else { return leftOut += range.contains(time) ? 1 : 0 }
        if advance(to: value, at: time) { periods[periods.count - 1].add(value) }
    }

    /// The next readings come from another meter, so the step to them is neither use nor a fall.
    package mutating func changeMeter() { (total, doubt) = (nil, nil) }

    /// Takes the next readings at once, if their digest tells all that matters.
    /// - Returns: false if they must be added one by one.
    package mutating func add(_ span: SpanDigest) -> Bool {
        guard conversions.isEmpty else { return false }
        let start = total?.value ?? span.first
        let onlyRises =
            !span.falls && span.first >= start && doubt == nil
            && span.last - start <= Self.leapTimes * lastRise * Double(span.rises + 1)
        guard onlyRises || (hasFallen && !isKnownCounter), range.contains(span.start), range.contains(span.end),
            let period = periods.last?.span, period.contains(span.start), period.contains(span.end),
            !StateWord.hasCode(from: span.low, through: span.high), sieve.pass(span)
        else { return false }
        _ = advance(to: span.first, at: span.start)
        periods[periods.count - 1].add(span)
        periods[periods.count - 1].add(use: max(0, span.last - span.first))
        (total, rises, doubt) = ((span.end, span.last), rises + span.rises, nil)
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

    /// - Returns: The total from which the step to a value counts.
    private mutating func weigh(stepTo value: Double, from last: Double) -> Double {
        let (isDrop, step) = (value < last, abs(value - last))
        if let known = doubt {
            if isDrop != known.isDrop, step > 0, value >= known.total, value - known.total <= step / 2 {
                for index in periods.indices.dropFirst(max(0, known.periodsCount - 1)) {
                    periods[index].use = index < known.periodsCount ? known.use : 0
                }
                (rises, resets, hasFallen, doubt) = (known.rises, known.resets, known.hasFallen, nil)
                return known.total
            }
            if rises - known.rises >= Self.doubtRisesMax { doubt = nil }
        }
        if last > 0, step > Self.leapTimes * lastRise, doubt?.isDrop != isDrop {
            doubt = Doubt(
                total: last, isDrop: isDrop, periodsCount: periods.count, use: periods.last?.use ?? 0, rises: rises,
                resets: resets, hasFallen: hasFallen)
        }
        return last
    }

    private mutating func rise(to value: Double, at time: Instant) -> Double {
        let last = weigh(stepTo: value, from: total?.value ?? value)
        let hasDipped = value < last && last - value <= Self.dipPart * abs(last)
        total = (time, hasDipped ? last : value)
        if value > last { (rises, lastRise) = (rises + 1, value - last) }
        if value >= last || hasDipped { return min(max(0, value - last), .greatestFiniteMagnitude) }
        let isReset = value >= 0 && value < Self.resetPart * last
        if isReset { resets += 1 } else { hasFallen = true }
        return isReset ? value : 0
    }
}
