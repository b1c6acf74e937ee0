import Detection
import Ports
import Telemetry

/// A span in which the store may have readings of a watched series that its owner did not see in their order.
struct Recheck: Hashable, Sendable {
    /// The time of the first stored reading to check, and the breaches at that time.
    var from: Instant
    var limits: LimitWatch
    /// The time of the last reading before which others may be missing; `distantFuture` if the clock has since gone back.
    var through: Instant
    /// The first value of `through`; for a span before a step of the clock, the time of the first reading since.
    let firstSeen: Instant
    /// Readings up to this time were missed even if none is stored unscored: they came late, or went to another owner.
    var missedThrough: Instant?
    /// The newest reading that the store was seen to have, and when.
    var stored: Vigil.Receipt?
    /// The breaches that the owner has taken over, and reports itself.
    var adopted: Set<LimitWatch.Run> = []
    /// The last times of readings that are known to have come since the clock went back.
    var gapEnds: [Instant] = []
    var ties = Ties()
    /// The faults that have outlasted the page before.
    var lasting: [AnomalyEpisode] = []

    private static let gapEndsMax = 64

    var isBeforeStep: Bool { through == .distantFuture }

    mutating func extend(through time: Instant, isBehindStep: Bool) {
        through = max(through, time)
        if isBehindStep { note(sinceStep: [time]) }
    }

    mutating func note(sinceStep times: [Instant]) {
        gapEnds = (gapEnds + times.suffix(Self.gapEndsMax).filter { !gapEnds.contains($0) }).suffix(Self.gapEndsMax)
    }

    /// The points in their order. Of several values at `from`, `limits` shows which has held.
    func withoutReplaced(_ points: [HistoryPoint], _ known: [AlarmLimit]) -> [HistoryPoint] {
        let points = ties.ordered(points, known)
        let first = points.prefix { $0.time == from }
        guard first.count > 1, !first.contains(where: { $0.result == .unscored }) else { return points }
        let held = first.filter { known.areBroken(by: $0.value) == limits.isBreached }
        return held.isEmpty ? points : held + points.dropFirst(first.count)
    }

    /// Whether a stored reading may date from before the clock went back from `step`.
    func mayBeOlder(_ point: HistoryPoint, thanStepFrom step: Instant?) -> Bool {
        !isBeforeStep && point.result != .unscored && point.time < min(through, step ?? .distantPast)
            && !gapEnds.contains(point.time)
    }
}

/// Keeps the spans that need a `LimitReplay`.
extension SeriesState {
    /// A shorter step between two readings hides none, because a node tries the owner for longer. In microseconds.
    private static let hidingStepMin: Int64 = 1_000_000
    /// How far before a series' first reading the store is searched, in microseconds.
    static let firstLookBack: Int64 = 900_000_000
    /// Other nodes get this many microseconds to store their readings of a span.
    private static let settleFor: Int64 = 30_000_000
    /// Maximum number of spans that wait. Each step of the clock adds one.
    private static let rechecksMax = 4

    /// Notes the span before a live reading unless that came at the series' steady pace.
    mutating func suspectGap(before reading: Arrival) {
        guard let time else {
            let from = reading.time.advanced(byMicroseconds: -Self.firstLookBack)
            return suspect(from: from, LimitWatch(), through: reading.time, isMissed: isAwaited)
        }
        let step = reading.time.microseconds(since: time)
        let isOnPace = step < Self.hidingStepMin || (rhythm.isRegular && step < rhythm.interval / 2 * 3)
        guard isAwaited || !isOnPace else { return }
        guard !verdict.isLate else {
            // What the store has from longer ago is history too, even if it is unscored.
            let from = max(time, reading.time.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax))
            return suspect(from: from.advanced(byMicroseconds: 1), LimitWatch(), through: reading.time, isMissed: false)
        }
        // A clock that is right again has leapt over the readings from before its step.
        let leapt = vigil?.timeBeforeStep.flatMap {
            time < $0 && $0 < reading.time ? $0.advanced(byMicroseconds: 1) : nil
        }
        suspect(from: leapt ?? time, limits, through: reading.time, isMissed: isAwaited)
    }

    /// Notes the span around a late reading that breaks a limit. Only the store knows its neighbours.
    mutating func suspect(lateAt late: Instant, _ known: [AlarmLimit]) {
        let patience = min(known.map(\.patience).max() ?? 0, ReadingBatch.bufferedAgeMax)
        let isCovered = vigil?.rechecks.last.map { !$0.isBeforeStep && $0.from < late } == true
        let from = isCovered ? late : late.advanced(byMicroseconds: -patience)
        suspect(from: from, through: time ?? late, isMissed: true)
        unsaved.noteNews()
    }

    /// The start of the present breach, if late readings have given it. Further ones may move it either way.
    var lateStart: Instant? { limits.runs.map(\.since).filter { vigil?.lateFaults.contains($0) == true }.min() }

    mutating func suspect(from: Instant, through: Instant, isMissed: Bool) {
        let from = isMissed ? min(from, lateStart?.advanced(byMicroseconds: -1) ?? from) : from
        suspect(from: from, limits.begun(by: from), through: through, isMissed: isMissed)
    }

    mutating func suspect(from: Instant, _ limits: LimitWatch, through: Instant, isMissed: Bool) {
        keepVigil { vigil in
            let open = vigil.rechecks.last?.isBeforeStep == false ? vigil.rechecks.popLast() : nil
            var span = open ?? Recheck(from: from, limits: limits, through: through, firstSeen: through)
            if from < span.from { (span.from, span.limits, span.lasting) = (from, limits, []) }
            // A backlog may still be on its way to the store.
            if isMissed, through <= span.through { span.stored = nil }
            span.extend(through: through, isBehindStep: vigil.timeBeforeStep ?? through > through)
            if isMissed { span.missedThrough = span.through }
            vigil.rechecks.append(span)
        }
    }

    /// Notes the readings after `old`, a time from before the clock went back, which a crashed owner may have seen.
    mutating func suspect(beforeStepFrom old: Instant, _ limits: LimitWatch, firstSeen: Instant) {
        let span = Recheck(
            from: old, limits: limits, through: .distantFuture, firstSeen: firstSeen, missedThrough: .distantFuture)
        keepVigil { $0.rechecks = Array(([span] + $0.rechecks).suffix(Self.rechecksMax)) }
    }

    /// The time after which the store's readings are needed for `recheck`.
    var recheckAfter: Instant? { vigil?.rechecks.first?.from.advanced(byMicroseconds: -1) }

    /// Gives lasting breaches their true start.
    /// - Parameters:
    ///   - points: The stored readings after `recheckAfter`.
    ///   - isCut: Whether the store has more.
    /// - Returns: The faults that are over and that no owner may have seen.
    mutating func recheck(
        _ points: [HistoryPoint], isCut: Bool, in series: Series, _ models: ModelRegistry, _ now: Moment
    ) -> [AnomalyEpisode] {
        guard var span = vigil?.rechecks.first, let time else { return [] }
        let seen = span.isBeforeStep ? points[...] : points.prefix { $0.time <= time }
        let isCut = isCut && seen.count == points.count
        let newest = seen.last?.time ?? span.from
        let waited = span.stored.map { now.microseconds(since: $0.moment) >= Self.settleFor } == true
        let settled = isCut ? newest : waited ? span.stored?.receivedAt : nil
        var replay = LimitReplay(seen, in: span, markAt: settled, of: series, self, models)
        let known = models.limits.limits(of: series)
        let hasMissed = span.missedThrough != nil || seen.contains { $0.result == .unscored }
        let before = limits
        if span.isBeforeStep, !isCut, let last = seen.last, last.time > time {
            // Nothing tells how long the last value before the step has held, so its `for` counts as run out.
            span.adopted.formUnion(limits.runOut(continuing: replay.last, known, begunBy: span.firstSeen, at: time))
            replay.hold(until: .distantFuture)
            replay.end(at: last.time.advanced(byMicroseconds: 1))
        } else if hasMissed, !span.isBeforeStep {
            // A late good value may part the breach from an earlier one that it seemed to continue.
            let isSure = waited && !isCut && !replay.lastingRecords.isEmpty && replay.hasSeenGoodValue
            span.adopted.formUnion(limits.adopt(from: replay.last, seenThrough: newest, isSure: isSure))
        }
        if limits != before { unsaved.noteNews() }
        if limits.told != before.told, !span.isBeforeStep, let since = limits.runs.map(\.since).min() {
            keepVigil { $0.lateFaults.note(from: since, through: since) }
        }
        guard let settled else {
            span.stored = span.stored ?? Vigil.Receipt(receivedAt: newest, moment: now)
            keepVigil { $0.rechecks[0] = span }
            return []
        }
        let faults = hasMissed ? replay.faults(besides: span.adopted) : []
        if span.missedThrough != nil, !faults.isEmpty {
            keepVigil { $0.lateFaults.note(faults) }
            unsaved.noteNews()
        }
        let lasting =
            span.missedThrough == nil
            ? [] : replay.lastingRecords.filter { !faults.contains($0) }
        let isDone = span.isBeforeStep ? !isCut : settled >= span.through
        if span.missedThrough ?? .distantFuture <= settled { span.missedThrough = nil }
        // A whole page may have one time.
        span.from = isCut ? max(settled, span.from.advanced(byMicroseconds: 1)) : settled
        (span.limits, span.stored) = (replay.atMark, isCut ? nil : Vigil.Receipt(receivedAt: newest, moment: now))
        span.lasting = isCut ? replay.lasting : []
        span.adopted = span.adopted.filter { replay.atMark.runs.contains($0) || replay.last.runs.contains($0) }
        if isDone, span.isBeforeStep { unsaved.noteNews() }
        keepVigil { $0.rechecks.replaceSubrange(0...0, with: isDone ? [] : [span]) }
        return faults + lasting
    }
}
