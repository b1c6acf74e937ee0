package import Telemetry

/// Sums up a series day by day in one pass, with its gaps and its time beyond limits (docs/use/records.md).
package struct DayLog: Sendable {
    package struct Day: Hashable, Sendable {
        package let span: Range<Instant>
        package fileprivate(set) var count = 0
        package fileprivate(set) var low = Double.infinity
        package fileprivate(set) var high = -Double.infinity
        fileprivate var scaledSum = 0.0
        /// The microseconds beyond each limit, beyond any of them, and in gaps.
        package fileprivate(set) var beyond: [Int64]
        package fileprivate(set) var beyondAny: Int64 = 0
        package fileprivate(set) var inGaps: Int64 = 0

        package var mean: Double { min(max(scaledSum / Double(count) / SpanDigest.scale, low), high) }
    }

    package private(set) var days: [Day]
    package private(set) var gaps: [Range<Instant>] = []
    /// The number of a sensor's errors, which count as no reading.
    package private(set) var errorsCount = 0
    package let limits: [AlarmLimit]
    /// The readings that a store is to give. A day to either side shows what holds at the first and the last midnight.
    package var window: Range<Instant>
    /// What brings the readings of the window into the unit of the series.
    package var conversions: [UnitConversion] = []

    private let range: Range<Instant>
    private var sieve: ErrorSieve
    /// No value in this range is a state or breaks a limit.
    private let safe: (low: Double, high: Double)
    /// A series of states may report only its changes, so it has no gaps.
    private let hasGaps: Bool
    private var today = 0
    /// The newest reading's time, and a bit for each limit that it breaks.
    private var last: Instant?
    private var broken: UInt64 = 0
    private var pauses = SIMD8<Int64>.zero
    private var pausesCount = 0

    /// A pause is a gap if it is longer than these microseconds, and than so many usual pauses.
    private static let gapMin: Int64 = 300_000_000
    private static let gapTimes: Int64 = 3
    private static let gapsMax = 1_000

    /// - Parameter days: In order, without holes.
    package init(days: [Range<Instant>], limits: [AlarmLimit], sieve: ErrorSieve, hasStates: Bool) {
        let limits = Array(limits.prefix(UInt64.bitWidth))
        self.days = days.map { Day(span: $0, beyond: limits.map { _ in 0 }) }
        (self.limits, self.sieve, hasGaps) = (limits, sieve, !hasStates)
        range = (days.first?.lowerBound ?? .epoch)..<(days.last?.upperBound ?? .epoch)
        let margin = CalendarUnit.day.length
        window = range.lowerBound.advanced(byMicroseconds: -margin)..<range.upperBound.advanced(byMicroseconds: margin)
        safe =
            hasStates || limits.contains { !$0.states.isEmpty }
            ? (.infinity, -.infinity)
            : (limits.compactMap(\.low).max() ?? -.infinity, limits.compactMap(\.high).min() ?? .infinity)
    }

    /// Takes the readings oldest first.
    package mutating func add(_ value: Double, at time: Instant) {
        let value = conversions.isEmpty ? value : conversions.reduce(value) { $1.reading($0) }
        let isState = StateWord.isCode(value)
        guard isState || !sieve.isError(value) else { return errorsCount += range.contains(time) ? 1 : 0 }
        if let last {
            let pause = time.microseconds(since: last)
            if broken != 0 || pause > Self.gapMin { pass(last..<max(last, time)) }
            if pause > 0 { (pauses[pausesCount % pauses.scalarCount], pausesCount) = (pause, pausesCount + 1) }
        } else if hasGaps, time.microseconds(since: range.lowerBound) > Self.gapMin {
            noteGap(range.lowerBound..<max(range.lowerBound, time))
        }
        last = time
        broken = value >= safe.low && value <= safe.high && !isState ? 0 : limitsBroken(by: value)
        guard range.contains(time) else { return }
        while time >= days[today].span.upperBound { today += 1 }
        if !isState { days[today].add(value) }
    }

    /// Accounts for the time after the last reading.
    package mutating func finish(at now: Instant) {
        if let last { pass(last..<max(last, now)) } else { noteGap(range.lowerBound..<max(range.lowerBound, now)) }
    }

    private func limitsBroken(by value: Double) -> UInt64 {
        limits.indices.reduce(0) { $0 | (limits[$1].holds(value) ? 0 : 1 << UInt64($1)) }
    }

    /// A reading holds until the next. Before a gap, it holds for one usual pause.
    private mutating func pass(_ pause: Range<Instant>) {
        var held = pause
        let length = pause.upperBound.microseconds(since: pause.lowerBound)
        if hasGaps, length > Self.gapMin, pausesCount > 0 {
            let known = (0..<min(pausesCount, pauses.scalarCount)).map { pauses[$0] }.sorted()
            if case let usual = known[known.count / 2], length / Self.gapTimes > usual {
                held = pause.lowerBound..<pause.lowerBound.advanced(byMicroseconds: usual)
                noteGap(held.upperBound..<pause.upperBound)
            }
        }
        guard broken != 0 else { return }
        share(held) { [broken] day, length in
            day.beyondAny += length
            for limit in day.beyond.indices where broken >> UInt64(limit) & 1 == 1 { day.beyond[limit] += length }
        }
    }

    private mutating func noteGap(_ gap: Range<Instant>) {
        guard gap.overlaps(range) else { return }
        if gaps.count < Self.gapsMax { gaps.append(gap.clamped(to: range)) }
        share(gap) { $0.inGaps += $1 }
    }

    /// Gives each day its microseconds of a span that begins at the newest reading or later.
    private mutating func share(_ span: Range<Instant>, _ give: (inout Day, Int64) -> Void) {
        for index in today..<days.count {
            guard days[index].span.lowerBound < span.upperBound else { return }
            let part = span.clamped(to: days[index].span)
            give(&days[index], part.upperBound.microseconds(since: part.lowerBound))
        }
    }
}

extension DayLog.Day {
    fileprivate mutating func add(_ value: Double) {
        (count, low, high) = (count + 1, min(low, value), max(high, value))
        scaledSum += value * SpanDigest.scale
    }
}
