package import Telemetry

/// Turns the readings of a series into the times for which each value held, and the gaps between them. The log, the
/// summaries and the durations of states all use it (docs/develop/decisions/0074).
package struct Course: Sendable {
    package struct Stay: Sendable {
        package let value: Double
        package let span: Range<Instant>
        /// The time of the next reading.
        let next: Instant
        /// Whether it is one of many brief or equal ones. It then stands only for the period in which it begins.
        let isSample: Bool

        var gap: Range<Instant> { span.upperBound..<next }
    }

    /// How many microseconds before a range its readings must begin.
    package static let margin = 2 * CalendarUnit.day.length
    /// The most gaps that a log or an answer lists of one series.
    package static let gapsMax = 1_000
    /// A pause is a gap if it is longer than these microseconds, and than so many usual pauses.
    package static let gapMin: Int64 = 300_000_000
    private static let gapTimes: Int64 = 3
    /// A series is a contact, or one of words, once so many of its last values are.
    private static let statesMin = 8
    /// A digest's readings count as evenly spaced if their mean pause is within this part of the usual one.
    private static let evenPart = 0.05
    /// A digest hides the steps from which `Pace` learns a heartbeat. Beyond this pause, that would move a later gap.
    private static let evenPauseMax: Int64 = 30_000_000

    private let holding: Holding?
    private let aliveUntil: Instant
    private var pace = Pace()
    private var last: (value: Double, time: Instant)?
    private var statesInRow = statesMin
    /// The first of the sensor's errors since the last value.
    private var failedAt = Instant.distantFuture

    /// - Parameter lastHeard: When the device last reported anything.
    package init(holding: Holding? = nil, lastHeard: Instant? = nil) {
        self.holding = holding
        aliveUntil = lastHeard?.advanced(byMicroseconds: SilenceTimeout.longest) ?? .distantFuture
    }

    /// Takes the readings oldest first.
    /// - Returns: The stay that this one ends.
    @inline(__always) package mutating func take(_ value: Double, at time: Instant) -> Stay? {
        var ended: Stay?
        if let last {
            let pause = time.microseconds(since: last.time)
            if pause >= 0, pause <= Self.gapMin, case .none = holding {
                let span = Range(uncheckedBounds: (last.time, time))
                ended = Stay(value: last.value, span: span, next: time, isSample: true)
            } else {
                ended = stay(until: time, aliveUntil: time)
            }
            pace.take(pause, step: abs(value - last.value), until: time)
        }
        let isState = value == 0 || value == 1 || StateWord.isCode(value)
        (last, statesInRow, failedAt) = ((value, time), isState ? statesInRow + 1 : 0, .distantFuture)
        return ended
    }

    package mutating func takeError(at time: Instant) { failedAt = min(failedAt, time) }

    /// The stay of the last reading.
    package func finish(at now: Instant) -> Stay? { stay(until: now, aliveUntil: aliveUntil) }

    func isEven(_ span: SpanDigest) -> Bool {
        let usual = Double(pace.usual)
        return span.count > 1 && (1...Self.evenPauseMax).contains(span.pause) && holding == nil
            && abs(Double(span.pause) - usual) <= Self.evenPart * usual
    }

    /// Takes the rest of an even digest, after its first reading.
    /// - Returns: One stay of their mean, up to the last of them.
    mutating func take(restOf span: SpanDigest) -> Stay {
        let count = Double(span.count - 1)
        pace.take(span.pause, step: 0, until: span.end, times: count)
        last = (span.last, span.end)
        let mean = (span.scaledSum - span.last * SpanDigest.scale) / count / SpanDigest.scale
        return Stay(value: mean, span: span.start..<span.end, next: span.end, isSample: true)
    }

    private func stay(until time: Instant, aliveUntil: Instant) -> Stay? {
        guard let last else { return nil }
        let next = max(last.time, time)
        let pause = next.microseconds(since: last.time)
        if pause <= Self.gapMin, holding == nil {
            return Stay(value: last.value, span: last.time..<next, next: next, isSample: true)
        }
        let (length, isSteady) = held(in: pause)
        var end = last.time.advanced(byMicroseconds: length)
        if length == pause, !isSteady {
            let hasFailed = next.microseconds(since: failedAt) > Self.gapMin
            end = max(last.time, min(end, aliveUntil, hasFailed ? failedAt : end))
        }
        return Stay(value: last.value, span: last.time..<end, next: next, isSample: isSteady || length <= Self.gapMin)
    }

    /// A reading holds until the next. Before a gap, it holds for one usual pause.
    private func held(in pause: Int64) -> (length: Int64, isSteady: Bool) {
        if case .span(let length) = holding { return (min(pause, length), false) }
        guard holding == nil else { return (pause, false) }
        func held(_ usual: Int64) -> Int64 { pause / Self.gapTimes > usual ? usual : pause }
        let isContact = statesInRow >= Self.statesMin
        switch pace.habit {
        case .steady(let interval) where !isContact || pace.repeats: return (held(interval), true)
        case .heartbeat(let interval) where !isContact: return (held(interval), false)
        default: return (isContact || pause <= SilenceTimeout.longest ? pause : held(pace.usual), false)
        }
    }
}

/// A mean in which each value counts for as long as it held.
struct TimeMean: Hashable, Sendable {
    private var scaledSum = 0.0
    private var length = 0.0
    private(set) var low = Double.infinity
    private(set) var high = -Double.infinity

    /// Nil without any value.
    var value: Double? {
        guard low <= high else { return nil }
        return length > 0 ? min(max(scaledSum / length / SpanDigest.scale, low), high) : high
    }

    mutating func add(_ other: TimeMean) {
        (low, high) = (min(low, other.low), max(high, other.high))
        (scaledSum, length) = (scaledSum + other.scaledSum, length + other.length)
    }

    /// Takes the part of a stay that counts for a period.
    @inline(__always) mutating func add(_ stay: Course.Stay, in period: Range<Instant>) {
        let (value, microseconds) = (stay.value, (stay.isSample ? stay.span : stay.span.clamped(to: period)).length)
        guard period.contains(stay.span.lowerBound) || (!stay.isSample && microseconds > 0), !StateWord.isCode(value)
        else { return }
        (low, high, length) = (min(low, value), max(high, value), length + Double(microseconds))
        scaledSum += value * SpanDigest.scale * Double(microseconds)
    }
}

extension TimeSpans {
    /// In microseconds.
    package var length: Int64 { all.reduce(0) { $0 + $1.length } }
}

extension Range<Instant> {
    /// In microseconds.
    package var length: Int64 { upperBound.microseconds(since: lowerBound) }

    /// The shortest range that has both.
    package func joined(with other: Self) -> Self {
        Swift.min(lowerBound, other.lowerBound)..<Swift.max(upperBound, other.upperBound)
    }
}
