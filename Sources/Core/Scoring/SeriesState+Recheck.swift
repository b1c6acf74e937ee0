import Detection
import Ports
import Telemetry

/// Keeps the spans that need a `LimitReplay`.
extension SeriesState {
    /// A shorter step between two readings hides none, because a node tries the owner for longer. In microseconds.
    private static let hidingStepMin: Int64 = 1_000_000
    /// How far before a series' first reading the store is searched, in microseconds.
    static let firstLookBack: Int64 = 900_000_000
    /// Other nodes get this many microseconds to store their readings of a span.
    private static let settleFor: Int64 = 30_000_000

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
        suspect(from: leapt ?? limits.untold(from: time, verdict), limits, through: reading.time, isMissed: isAwaited)
    }

    /// Notes the span around a late reading that breaks a limit. Only the store knows its neighbours.
    mutating func suspect(lateAt late: Instant, _ known: [AlarmLimit]) {
        let patience = min(known.map(\.patience).max() ?? 0, ReadingBatch.bufferedAgeMax)
        let isCovered = vigil?.rechecks.last.map { !$0.isBeforeStep && $0.from < late } == true
        let from = isCovered ? late : late.advanced(byMicroseconds: -patience)
        let before = vigil?.rechecks.last
        suspect(from: from, through: time ?? late, isMissed: true)
        keepVigil { $0.noteLate(after: before) }
        unsaved.noteNews()
    }

    /// The start of the present breach, if late readings have given it. Further ones may move it either way.
    var lateStart: Instant? { limits.runs.map(\.since).filter { vigil?.lateFaults.contains($0) == true }.min() }

    mutating func suspect(from: Instant, through: Instant, isMissed: Bool) {
        let from = isMissed ? min(from, lateStart?.advanced(byMicroseconds: -1) ?? from) : from
        let halfPage = rhythm.isKnown ? rhythm.usualInterval * Int64(SlotCore.pointsMax / 2) : .max
        suspect(
            from: from, limits.begun(by: from), through: through, isMissed: isMissed,
            lookBack: min(halfPage, AnomalyEpisode.gapMax))
    }

    mutating func suspect(from: Instant, _ limits: LimitWatch, through: Instant, isMissed: Bool, lookBack: Int64 = 0) {
        keepVigil { $0.suspect(from: from, limits, through: through, isMissed: isMissed, lookBack: lookBack) }
    }

    /// Notes the readings after `old`, a time from before the clock went back, which a crashed owner may have seen.
    mutating func suspect(beforeStepFrom old: Instant, _ limits: LimitWatch, firstSeen: Instant) {
        let span = Recheck(
            from: old, limits: limits, through: .distantFuture, firstSeen: firstSeen, missedThrough: .distantFuture)
        keepVigil { $0.rechecks.insert(beforeStep: span) }
    }

    /// The time after which the store's readings are needed for `recheck`.
    var recheckAfter: Instant? { vigil?.rechecks.first.map { $0.from.advanced(byMicroseconds: -1 - $0.lookBack) } }

    /// Gives lasting breaches their true start.
    /// - Parameters:
    ///   - points: The stored readings after `recheckAfter`.
    ///   - isCut: Whether the store has more.
    /// - Returns: The faults that are over and that no owner may have seen.
    mutating func recheck(
        _ points: [HistoryPoint], isCut: Bool, in series: Series, _ models: ModelRegistry, _ now: Moment
    ) -> [AnomalyEpisode] {
        guard var span = vigil?.rechecks.first, let time else { return [] }
        let known = models.limits.limits(of: series)
        let floor = max(
            time.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax), vigil?.timeBeforeStep ?? .distantPast)
        guard span.findStart(among: points, isCut: isCut, floor: floor, known) else {
            keepVigil { $0.rechecks[0] = span }
            return []
        }
        let points = points.drop { [span] in $0.time < span.from }
        let seen = span.isBeforeStep ? points : points.prefix { $0.time <= time }
        let isCut = isCut && seen.count == points.count
        let newest = seen.last?.time ?? span.from
        let waited = span.stored.map { now.microseconds(since: $0.moment) >= Self.settleFor } == true
        let settled = isCut ? newest : waited ? span.stored?.receivedAt : nil
        let part = span.withoutJudged(seen, through: settled ?? newest)
        var replay = LimitReplay(seen.drop { $0.time < part.from }, in: part, markAt: settled, of: series, self, models)
        let hasMissed = span.missedThrough != nil || seen.contains { $0.result == .unscored }
        let before = limits
        if span.isBeforeStep, !isCut, let last = seen.last, last.time > time {
            // Nothing tells how long the last value before the step has held, so its `for` counts as run out.
            span.adopted.formUnion(limits.runOut(continuing: replay.last, known, begunBy: span.firstSeen, at: time))
            replay.hold(until: .distantFuture)
            replay.end(at: last.time.advanced(byMicroseconds: 1))
        } else if hasMissed, !span.isBeforeStep {
            // A late good value may part the breach from an earlier one that it seemed to continue.
            let isSure = waited && !isCut && !replay.lastingRecords.isEmpty && replay.hasSeenStart
            let lasting = limits.adopt(from: replay.last, seenThrough: newest, isSure: isSure)
            span.adopted.formUnion(lasting)
            for run in lasting where !before.runs.contains(run) && (limits.told != before.told || lateStart != nil) {
                keepVigil { $0.lateFaults.note(from: run.since, through: run.since) }
            }
        }
        if limits != before { unsaved.noteNews() }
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
        (span.lasting, span.lookBack, span.judged) = (isCut ? replay.lasting : [], 0, nil)
        span.adopted = span.adopted.filter { replay.atMark.runs.contains($0) || replay.last.runs.contains($0) }
        if isDone, span.isBeforeStep { unsaved.noteNews() }
        keepVigil { $0.rechecks.replaceSubrange(0...0, with: isDone ? [] : [span]) }
        return faults + lasting + (faults.isEmpty ? [] : replay.turns)
    }
}
