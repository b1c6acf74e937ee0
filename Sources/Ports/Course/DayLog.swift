package import Telemetry

/// Sums up a series day by day in one pass, with its gaps and its time beyond limits (docs/reference/records.md).
package struct DayLog: ReadingSink {
    package struct Day: Hashable, Sendable {
        package let span: Range<Instant>
        package fileprivate(set) var count = 0
        fileprivate var values = TimeMean()
        /// The microseconds beyond each limit, beyond any of them, and in gaps.
        package fileprivate(set) var beyond: [Int64]
        package fileprivate(set) var beyondAny: Int64 = 0
        package fileprivate(set) var inGaps: Int64 = 0
        package fileprivate(set) var use: Use?

        /// These are nil if no measurement held on the day.
        package var mean: Double? { values.value }
        package var low: Double? { mean == nil ? nil : values.low }
        package var high: Double? { mean == nil ? nil : values.high }
        package var isEmpty: Bool { mean == nil && beyondAny == 0 && use == nil }
    }

    /// What held for a series, besides its readings.
    package struct Terms: Sendable {
        package var limits: [DatedLimit] = []
        package var validRanges: ErrorSieve.Ranges = []
        package var errorCodes: [Double] = []
        package var course = Course()
        /// An earlier value was measured elsewhere or in another unit, and does not hold on.
        package var countsFrom = Instant.distantPast
        /// A total from outside this time is in another unit.
        package var unitSpan = Instant.distantPast ..< .distantFuture
        /// For a series that is read as the cue of a limit.
        package var test: Circumstance.Test?

        package init() {}
    }

    package private(set) var days: [Day]
    package private(set) var gaps: [Range<Instant>] = []
    package private(set) var excursions: [Excursion] = []
    /// The times in which the values failed `terms.test`, also those around the range.
    package private(set) var pauses = CuePauses()
    /// The number of a sensor's errors, which count as no reading.
    package private(set) var errorsCount = 0
    /// Whether every value was 0, 1 or a word.
    package private(set) var hasOnlyStates = true
    package private(set) var meter: Meter?
    package let terms: Terms
    package let range: Range<Instant>
    package var window: Range<Instant>
    package var isOverfull: Bool { false }

    private var sieve: ErrorSieve
    private var course: Course
    private var search: Excursions
    /// No value in this range breaks a limit, unless it is a word.
    private let safe: (low: Double, high: Double)
    /// No earlier day has a part of the next stay.
    private var today = 0
    /// Spares the readings of any other series the look into the large `meter`.
    private var mayBeMeter = true

    /// One a minute for a month. After so many, the limits count as applying.
    private static let pausesMax = 50_000

    /// - Parameter days: In order, without holes.
    package init(days: [Range<Instant>], _ terms: Terms, meter: Meter? = nil) {
        let limits = terms.limits.map(\.limit)
        self.days = days.map { Day(span: $0, beyond: limits.map { _ in 0 }) }
        range = (days.first?.lowerBound ?? .epoch)..<(days.last?.upperBound ?? .epoch)
        (self.terms, self.meter, course, window) = (terms, meter, terms.course, range)
        (sieve, search) = (ErrorSieve(ranges: terms.validRanges, codes: terms.errorCodes), Excursions(in: range))
        safe =
            terms.test != nil || limits.contains { !$0.states.isEmpty }
            ? (.infinity, -.infinity)
            : (limits.compactMap(\.low).max() ?? -.infinity, limits.compactMap(\.high).min() ?? .infinity)
    }

    /// Whether it has too many gaps or excursions to list all.
    package var isCut: Bool { search.isCut || gaps.count >= Course.gapsMax }

    /// The range, and the time after it in which a limit's delay can run out.
    package var reach: Range<Instant> {
        range.lowerBound..<range.upperBound.advanced(byMicroseconds: terms.limits.map(\.limit.patience).max() ?? 0)
    }

    package mutating func add(_ value: Double, at time: Instant) {
        let isWord = StateWord.isCode(value)
        guard isWord || !sieve.isError(value, at: time) else {
            course.takeError(at: time)
            return errorsCount += range.contains(time) ? 1 : 0
        }
        let stay = course.take(value, at: time)
        pass(stay, until: time)
        if mayBeMeter {
            if let stay { meter?.take(stay) }
            if !isWord, terms.unitSpan.contains(time) { meter?.take(value, at: time) }
            mayBeMeter = meter?.isRefuted == false
        }
        guard time < range.upperBound else { return }
        hasOnlyStates = hasOnlyStates && (isWord || value == 0 || value == 1)
        guard range.contains(time) else { return }
        while time >= days[today].span.upperBound { today += 1 }
        if !isWord { days[today].count += 1 }
    }

    /// Accounts for the time after the last reading.
    package mutating func finish(at now: Instant) {
        let stay = course.finish(at: now)
        pass(stay, until: now)
        excursions = search.finish()
        for (start, use) in meter?.finish(after: stay) ?? [:] {
            if let index = days.firstIndex(where: { start < $0.span.upperBound }) { days[index].use = use }
        }
    }

    @inline(__always) private mutating func pass(_ stay: Course.Stay?, until next: Instant) {
        guard let stay, stay.span.lowerBound >= terms.countsFrom else {
            let start = max(range.lowerBound, stay?.span.upperBound ?? range.lowerBound)
            if next.microseconds(since: start) > Course.gapMin { noteGap(range.lowerBound..<next) }
            return
        }
        var index = today
        while index < days.count, days[index].span.lowerBound <= stay.span.upperBound {
            days[index].values.add(stay, in: days[index].span)
            index += 1
        }
        if stay.span.upperBound < stay.next { noteGap(stay.gap) }
        if stay.value < safe.low || stay.value > safe.high || StateWord.isCode(stay.value) { check(stay) }
    }

    private mutating func check(_ stay: Course.Stay) {
        switch terms.test?.isPassed(by: stay.value) {
        case false? where pauses.spans.all.count < Self.pausesMax: pauses.add(stay.span)
        case true?: pauses.end()
        default: break
        }
        var parts: [(span: Range<Instant>, place: Int)] = []
        for (place, one) in terms.limits.enumerated() where !one.limit.holds(stay.value) {
            for span in one.spans.touching(stay.span.lowerBound...stay.span.upperBound) where span.overlaps(stay.span) {
                parts.append((stay.span.clamped(to: span), place))
            }
        }
        if parts.count > 1 { parts.sort { $0.span.lowerBound < $1.span.lowerBound } }
        var counted = Instant.distantPast
        for (part, place) in parts {
            search.take(part, of: stay, breaking: terms.limits[place].limit)
            share(part) { $0.beyond[place] += $1 }
            share(part.clamped(to: counted ..< .distantFuture)) { $0.beyondAny += $1 }
            counted = max(counted, part.upperBound)
        }
    }

    private mutating func noteGap(_ gap: Range<Instant>) {
        guard gap.overlaps(range) else { return }
        if gaps.count < Course.gapsMax { gaps.append(gap.clamped(to: range)) }
        share(gap) { $0.inGaps += $1 }
    }

    /// Gives each day its microseconds of a span that begins at the newest reading or later.
    private mutating func share(_ span: Range<Instant>, _ give: (inout Day, Int64) -> Void) {
        for index in today..<days.count {
            guard days[index].span.lowerBound < span.upperBound else { return }
            let length = span.clamped(to: days[index].span).length
            give(&days[index], length)
        }
    }
}
