import Telemetry

/// What a meter has counted between two of its readings.
struct Rise: Sendable {
    enum Kind {
        case counted
        /// The meter has counted up from 0.
        case reset
        /// The total has dropped, so this is another meter, or none at all.
        case fall
        /// The readings in between were wrong.
        case bridged
    }

    let span: Range<Instant>
    var amount: Double
    var kind = Kind.counted
    /// How many readings it stands for, and how many of them rose.
    var readings = 1
    var rises: Int
    /// The leap for which the amount stands in.
    var leap = 0.0
    /// Whether a reset ends so far from 0 that it may be another meter.
    var isUnsure = false
}

/// Turns a meter's totals into rises. If a total leaps and comes back, the readings between were wrong.
struct Register: Sendable {
    private struct Doubt {
        let total: (time: Instant, value: Double)
        let isDrop: Bool
        var rises: [Rise] = []
    }

    /// A step is in doubt if it exceeds this many of the last rise. It is believed after so many further steps or microseconds.
    private static let doubtTimes = 10.0
    private static let doubtStepsMax = 3
    private static let doubtedFor = 3 * CalendarUnit.day.length
    /// A known meter's fall is in doubt for so many steps, as when one phase of a sum is missing for hours.
    private static let fallStepsMax = 1_500
    /// A counter that drops by less than this part has only dipped, and rises again once it is past its old value.
    private static let dipPart = 1e-3

    /// The newest reading's time, and the total from which the next rise counts.
    private var total: (time: Instant, value: Double)?
    private var lastRise = 0.0
    private var doubt: Doubt?
    /// Otherwise a fall shows that the series is no meter.
    private let isKnown: Bool

    init(isKnown: Bool) { self.isKnown = isKnown }

    mutating func take(_ value: Double, at time: Instant, _ sure: inout [Rise]) {
        guard let last = exchange(&total, with: (time, value)) else { return }
        let (isDrop, step) = (value < last.value, abs(value - last.value))
        if let known = doubt {
            let isOld = time.microseconds(since: known.rises.first?.span.upperBound ?? time) > Self.doubtedFor
            if !isOld, isDrop != known.isDrop, step > 0, (0...step / 2).contains(value - known.total.value) {
                var rise = rise(from: known.total, to: value, at: time)
                (rise.kind, doubt) = (.bridged, nil)
                return sure.append(rise)
            }
            let stepsMax = isKnown && known.rises.first?.kind == .fall ? Self.fallStepsMax : Self.doubtStepsMax
            if isOld || known.rises.count > stepsMax { believe(&sure) }
        }
        let isLarge = step > Self.doubtTimes * lastRise
        let rise = rise(from: last, to: value, at: time)
        if last.value > 0, isLarge || (isKnown && rise.kind == .fall),
            doubt?.isDrop != isDrop || (doubt?.rises.count ?? 0) > Self.doubtStepsMax
        {
            believe(&sure)
            doubt = Doubt(total: last, isDrop: isDrop)
        }
        if doubt == nil { sure.append(rise) } else if step > 0 { doubt?.rises.append(rise) }
    }

    /// Whether all steps of a digest can only be usual rises.
    func isPlain(_ span: SpanDigest) -> Bool {
        guard let total, doubt == nil, !span.falls, span.first >= total.value else { return false }
        return span.first - total.value <= Self.doubtTimes * lastRise
            && span.last - total.value <= Self.doubtTimes * lastRise * Double(span.rises + 1)
    }

    /// Takes the rest of a plain digest, after its first reading.
    mutating func take(restOf span: SpanDigest, _ sure: inout [Rise]) {
        total = (span.end, span.last)
        sure.append(
            Rise(
                span: span.start..<span.end, amount: span.last - span.first, readings: span.count - 1, rises: span.rises
            ))
    }

    /// The next readings, if any, come from another meter.
    mutating func finish(_ sure: inout [Rise]) {
        believe(&sure)
        total = nil
    }

    private mutating func believe(_ sure: inout [Rise]) { sure += doubt.take()?.rises ?? [] }

    private mutating func rise(from last: (time: Instant, value: Double), to value: Double, at time: Instant) -> Rise {
        let (span, step) = (last.time..<max(last.time, time), min(value - last.value, .greatestFiniteMagnitude))
        guard let drop = TotalDrop(from: last.value, to: value, rounding: Self.dipPart * abs(last.value)), drop != .dip
        else {
            if step > 0 { lastRise = step } else { total = (time, last.value) }
            return Rise(span: span, amount: max(0, step), rises: step > 0 ? 1 : 0)
        }
        let isReset = drop == .reset
        return Rise(
            span: span, amount: isReset ? value : 0, kind: isReset ? .reset : .fall, rises: 0,
            isUnsure: value > Self.doubtTimes * lastRise)
    }
}
