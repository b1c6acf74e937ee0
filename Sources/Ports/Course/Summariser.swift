package import Telemetry

/// The readings of a series in one hour, day or month.
package struct PeriodSummary: Hashable, Sendable {
    package let span: Range<Instant>
    package private(set) var count = 0
    package private(set) var low: Double
    package private(set) var high: Double
    package let first: Double
    package private(set) var last: Double
    /// Nil unless the series is a meter.
    package fileprivate(set) var use: Use?
    /// The unit of all figures but `use`, if that is not today's.
    package private(set) var formerUnit: String?
    fileprivate var overTime = TimeMean()
    private var scaledSum = 0.0

    fileprivate init(_ span: Range<Instant>, first: Double) {
        (self.span, self.first, low, high, last) = (span, first, first, first, first)
    }

    package var mean: Double { count == 0 ? first : min(max(scaledSum / Double(count) / SpanDigest.scale, low), high) }
    /// The mean of the monthly log.
    package var meanOverTime: Double { overTime.value ?? mean }

    fileprivate mutating func add(_ value: Double) {
        (count, low, high, last) = (count + 1, min(low, value), max(high, value), value)
        scaledSum += value * SpanDigest.scale
    }

    fileprivate mutating func add(_ span: SpanDigest) {
        (count, low, high, last) = (count + span.count, min(low, span.low), max(high, span.high), span.last)
        scaledSum += span.scaledSum
    }

    /// Marks the figures as being in a former unit, and brings the use into today's.
    func measured(in unit: String, _ conversion: UnitConversion?) -> PeriodSummary {
        var new = self
        (new.formerUnit, new.use) = (unit, conversion.flatMap { use?.converted($0) } ?? use)
        return new
    }

    /// Joins two parts of one period. Readings in an earlier unit count only for the use.
    func followed(by later: PeriodSummary) -> PeriodSummary {
        var whole = later
        if count > 0, formerUnit == later.formerUnit || later.count == 0 {
            whole = self
            if later.count > 0 {
                (whole.count, whole.last) = (count + later.count, later.last)
                (whole.low, whole.high) = (min(low, later.low), max(high, later.high))
                whole.scaledSum += later.scaledSum
                whole.overTime.add(later.overTime)
            }
        }
        whole.use = use.map { $0.adding(later.use ?? Use()) } ?? later.use
        return whole
    }
}

/// Sums up a series by periods in one pass. It leaves out states, a sensor's errors, and periods without readings or use.
package struct Summariser: ReadingSink {
    package private(set) var periods: [PeriodSummary] = []
    /// The number of states and errors in the range.
    package private(set) var leftOut = 0
    /// The first times in the range for which no value held. The time before the first reading is none.
    package private(set) var gaps: [Range<Instant>] = []
    package let range: Range<Instant>
    package var window: Range<Instant>
    /// A value from outside this time is in another unit.
    var unitSpan = Instant.distantPast ..< .distantFuture
    /// What brings the readings of the window into the unit of the series.
    package var conversions: [UnitConversion] = []
    package private(set) var meter: Meter
    private let periodsMax: Int
    private var sieve: ErrorSieve
    private var course: Course
    private let unit: CalendarUnit
    private let clock: LocalClock
    /// The last value before the range.
    private var earlier = 0.0

    /// - Parameter measure: See `Meter`.
    package init(
        _ range: Range<Instant>, by unit: CalendarUnit, on clock: LocalClock, sieve: ErrorSieve,
        course: Course = Course(), measure: Measure? = nil, periodsMax: Int = .max
    ) {
        (self.range, self.unit, self.clock, self.sieve, self.course) = (range, unit, clock, sieve, course)
        (self.periodsMax, window) = (periodsMax, range)
        meter = Meter(measure, in: range, by: unit, on: clock, periodsMax: periodsMax)
    }

    package var isOverfull: Bool { periods.count > periodsMax }

    package mutating func add(_ value: Double, at time: Instant) {
        let value = conversions.isEmpty ? value : conversions.reading(value)
        if StateWord.isCode(value) {
            if let stay = course.take(value, at: time) { take(stay) }
        } else if sieve.isError(value, at: time) {
            course.takeError(at: time)
        } else {
            if advance(to: value, at: time) { periods[periods.count - 1].add(value) }
            return
        }
        leftOut += range.contains(time) ? 1 : 0
    }

    /// See `Meter.change`.
    package mutating func changeMeter() { meter.change() }

    /// Takes the next readings at once, if their digest tells all that matters.
    /// - Returns: false if they must be added one by one.
    package mutating func add(_ span: SpanDigest) -> Bool {
        guard conversions.isEmpty, range.contains(span.start), range.contains(span.end),
            let period = periods.last?.span, period.contains(span.start), period.contains(span.end),
            !StateWord.hasCode(from: span.low, through: span.high), meter.mayTake(span), course.isEven(span),
            sieve.pass(span)
        else { return false }
        _ = advance(to: span.first, at: span.start)
        periods[periods.count - 1].add(span)
        take(course.take(restOf: span))
        meter.take(restOf: span)
        return true
    }

    /// Accounts for the time after the last reading, and gives the periods their use. One without readings shows the last value.
    package mutating func finish(at now: Instant) {
        let stay = course.finish(at: now)
        if let stay { weigh(stay) }
        let uses = meter.finish(after: stay)
        guard meter.measure != nil else { return }
        let known = Dictionary(periods.map { ($0.span.lowerBound, $0) }) { first, _ in first }
        var last = earlier
        periods = Set(known.keys).union(uses.keys).sorted().map { start in
            var period = known[start] ?? PeriodSummary(unit.period(around: start, on: clock), first: last)
            (period.use, last) = (uses[start] ?? Use(), period.last)
            return period
        }
    }

    /// - Returns: Whether the time is in the range.
    private mutating func advance(to value: Double, at time: Instant) -> Bool {
        if time < range.lowerBound, unitSpan.contains(time) { earlier = value }
        if range.contains(time), periods.last?.span.contains(time) != true {
            periods.append(PeriodSummary(unit.period(around: time, on: clock), first: value))
        }
        if let stay = course.take(value, at: time) { take(stay) }
        if unitSpan.contains(time) { meter.take(value, at: time) }
        return range.contains(time)
    }

    private mutating func take(_ stay: Course.Stay) {
        meter.take(stay)
        weigh(stay)
    }

    /// Only the last two periods can have a part of it.
    private mutating func weigh(_ stay: Course.Stay) {
        let isForeign = stay.span.lowerBound < unitSpan.lowerBound
        var gap = stay.gap
        if isForeign {
            let start = max(range.lowerBound, stay.span.upperBound)
            gap = stay.next.microseconds(since: start) > Course.gapMin ? range.lowerBound..<stay.next : start..<start
        }
        if gap.overlaps(range), gaps.count < Course.gapsMax { gaps.append(gap.clamped(to: range)) }
        guard !isForeign else { return }
        for index in max(0, periods.count - 2)..<periods.count {
            periods[index].overTime.add(stay, in: periods[index].span.clamped(to: range))
        }
    }
}
