package import Telemetry

/// What was used in one hour, day or month.
package struct Use: Hashable, Sendable {
    package fileprivate(set) var amount = 0.0
    /// Whether readings are missing or wrong, so that the amount may differ from the true one.
    package fileprivate(set) var isEstimated = false
    /// By how much the total has leapt without any use.
    package fileprivate(set) var leap = 0.0

    package init() {}

    func converted(_ conversion: UnitConversion) -> Use {
        var new = self
        (new.amount, new.leap) = (
            max(conversion.distance(amount), -.greatestFiniteMagnitude), conversion.distance(leap)
        )
        return new
    }

    func adding(_ other: Use) -> Use {
        var sum = self
        sum.amount = min(max(amount + other.amount, -.greatestFiniteMagnitude), .greatestFiniteMagnitude)
        (sum.leap, sum.isEstimated) = (
            min(leap + other.leap, .greatestFiniteMagnitude), isEstimated || other.isEstimated
        )
        return sum
    }
}

/// Gives each period of a range its use, whatever the series measures (docs/develop/decisions/0074).
package struct Meter: Sendable {
    /// How many microseconds on each side of a range decide on a total's leaps.
    package static let margin = 4 * CalendarUnit.day.length
    /// A series that nobody knows as a counter is one if it rises at least this often, and as often for each reset.
    private static let risesMin = 20
    /// Use that is split between two periods is estimated if it spans over an hour, and this part of a period.
    private static let exactOneIn: Int64 = 12

    private let given: Measure?
    private let range: Range<Instant>
    private let unit: CalendarUnit
    private let clock: LocalClock
    private let periodsMax: Int
    /// The period that was used last, and the others by their starts.
    private var present: (span: Range<Instant>, use: Use)?
    private var others: [Instant: Use] = [:]
    private var register: Register
    private var sieve = LeapSieve()
    /// What the two have given out. They are members so that no reading needs an allocation.
    private var (rises, sieved) = ([Rise](), [Rise]())
    private var seen = (rises: 0, resets: 0, hasFallen: false)

    /// - Parameter measure: nil lets the readings show whether they are totals.
    package init(
        _ measure: Measure?, in range: Range<Instant>, by unit: CalendarUnit, on clock: LocalClock,
        periodsMax: Int = .max
    ) {
        (given, self.range, self.unit, self.clock, self.periodsMax) = (measure, range, unit, clock, periodsMax)
        register = Register(isKnown: measure == .total)
    }

    /// Nil if the series is no meter.
    package var measure: Measure? {
        given ?? (!seen.hasFallen && seen.rises >= Self.risesMin * max(1, seen.resets) ? .total : nil)
    }

    /// Whether the readings have shown that the series is no meter.
    var isRefuted: Bool { given == nil && seen.hasFallen }

    private var takesTotals: Bool { given == .total || (given == nil && !seen.hasFallen) }

    /// Takes the readings oldest first, and each stay of their `Course`.
    mutating func take(_ value: Double, at time: Instant) {
        if given == .interval { spread(value, over: time..<time, isEstimated: false) }
        guard takesTotals else { return }
        register.take(value, at: time, &rises)
        settle()
    }

    mutating func take(_ stay: Course.Stay, isLast: Bool = false) {
        guard given == .interval || given == .perHour, !StateWord.isCode(stay.value) else { return }
        if given == .perHour {
            let hours = Double(stay.span.length) / Double(CalendarUnit.hour.length)
            spread(stay.value * hours, over: stay.span, isEstimated: false)
        }
        guard !stay.gap.isEmpty else { return }
        // The periods that lie wholly in the gap have no use at all.
        for edge in [stay.gap.lowerBound] + (isLast ? [] : [stay.next])
        where unit.period(around: edge, on: clock).lowerBound < edge {
            spread(0, over: edge..<edge, isEstimated: true)
        }
    }

    func mayTake(_ span: SpanDigest) -> Bool {
        takesTotals ? register.isPlain(span) && sieve.isUsual(span.last - span.first) : given == nil
    }

    mutating func take(restOf span: SpanDigest) {
        guard takesTotals else { return }
        register.take(restOf: span, &rises)
        settle()
    }

    /// The next readings come from another meter, so the step to them is neither use nor a fall.
    mutating func change() {
        register.finish(&rises)
        settle()
    }

    /// - Returns: The use by the start of each period; nothing if the series is no meter.
    mutating func finish(after stay: Course.Stay?) -> [Instant: Use] {
        if let stay { take(stay, isLast: true) }
        change()
        sieve.finish(&sieved)
        settle()
        if let present { others[present.span.lowerBound] = present.use }
        return measure == nil ? [:] : others
    }

    private mutating func settle() {
        for rise in rises {
            if range.contains(rise.span.upperBound) {
                (seen.rises, seen.resets) = (seen.rises + rise.rises, seen.resets + (rise.kind == .reset ? 1 : 0))
                seen.hasFallen = seen.hasFallen || rise.kind == .fall
            }
            sieve.take(rise, &sieved)
        }
        let exactMax = max(CalendarUnit.hour.length, unit.length / Self.exactOneIn)
        for rise in sieved {
            let isUnknown =
                rise.kind == .fall || rise.leap > 0 || rise.isUnsure
                || (rise.kind == .reset && rise.span.length > exactMax)
            let isSplit =
                rise.span.length > exactMax && rise.amount > 0
                && unit.period(around: rise.span.lowerBound, on: clock).upperBound < rise.span.upperBound
            spread(rise.amount, over: rise.span, isEstimated: isUnknown || isSplit, leap: rise.leap)
        }
        rises.removeAll(keepingCapacity: true)
        sieved.removeAll(keepingCapacity: true)
    }

    /// Shares an amount out by time, so that the periods' uses add up to the whole.
    private mutating func spread(_ amount: Double, over span: Range<Instant>, isEstimated: Bool, leap: Double = 0) {
        let span = span.isEmpty ? span.lowerBound..<span.lowerBound.advanced(byMicroseconds: 1) : span
        var rest = span.clamped(to: range)
        while !rest.isEmpty, others.count <= periodsMax {
            var own = period(around: rest.lowerBound)
            let end = min(own.span.upperBound, rest.upperBound)
            let part = Double(end.microseconds(since: rest.lowerBound)) / Double(span.length)
            own.use.amount = min(
                max(own.use.amount + amount * part, -.greatestFiniteMagnitude), .greatestFiniteMagnitude)
            own.use.leap = min(own.use.leap + leap * part, .greatestFiniteMagnitude)
            own.use.isEstimated = own.use.isEstimated || isEstimated
            (present, rest) = (own, end..<rest.upperBound)
        }
    }

    private mutating func period(around time: Instant) -> (span: Range<Instant>, use: Use) {
        if let present {
            if present.span.contains(time) { return present }
            others[present.span.lowerBound] = present.use
        }
        let span = unit.period(around: time, on: clock)
        return (span, others[span.lowerBound] ?? Use())
    }
}

extension Usual {
    /// A meter of intervals or of power may truly leap to 85 or −127.
    package func errorCodes(of measure: Measure?) -> [Double] { measure ?? .total == .total ? errorCodes : [] }

    /// What a person has set, or else what the detector has found.
    package func measure(set: Measure?) -> Measure? { set ?? (isCounter ? .total : nil) }
}

extension DeviceNames {
    package func measure(of metric: Metric) -> Measure? { text(.measures(metric)).flatMap(Measure.init) }
}
