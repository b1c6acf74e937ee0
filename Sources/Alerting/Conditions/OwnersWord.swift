import Core
import Detection
import Ports
import Telemetry

/// Decides by the owners' conditions whether a limit is still broken or a silence lasts. The store tells only when it
/// ended, because its order misleads after a step of the clock, and it has readings that nobody has judged.
struct OwnersWord {
    private let conditions: SeriesConditions
    /// See `StoreWatch.lastWords`.
    private let former: [Series: StoreWatch.Word]
    /// Since when the store answers, which a new owner needs.
    private let informed: Moment
    /// The series whose records have waited in vain for the rest of an upload.
    let overdue: Set<Series>

    init(_ conditions: SeriesConditions, _ watch: StoreWatch, _ limits: AlertLimits, at now: Moment) {
        (self.conditions, informed) = (conditions, watch.answersSince ?? now)
        former = watch.lastWords.filter { now < $1.until }
        overdue = Set(former.filter { now.microseconds(since: $1.grewAt) >= limits.uploadAwaitedFor }.keys)
    }

    /// Whether an alarm goes on although the store shows this end.
    func denies(_ end: Instant, of entry: AlertEntry, _ context: AlarmContext, _ step: Step) -> Bool {
        let (episode, limits) = (entry.episode, context.limits)
        guard !entry.isOver else { return false }
        guard context.isWatched(episode) || (entry.standing != nil && episode.kind == .silence) else {
            return episode.kind == .anomaly && liesAhead(end, of: episode.series, step)
        }
        if entry.stands(at: step.moment, limits) { return true }
        let breach = episode.kind == .anomaly ? episode.limitSince ?? .distantPast : .distantPast
        if episode.kind == .anomaly, entry.standing?.start ?? end > end || (end <= breach && breach <= step.time) {
            return true
        }
        // An owner that has only its saved state may not have found the fault's reading yet.
        if episode.kind == .anomaly, context.leap.hasSkipped(end, after: entry.alert.through),
            conditions.all[episode.series]?.row.isSignOfLife != true
        {
            return true
        }
        guard let condition = conditions.all[episode.series] else {
            return !conditions.isWhole
                && step.moment.microseconds(since: max(entry.confirmed, informed)) < limits.goneAfter
        }
        guard episode.kind == .anomaly else { return presence(for: episode, condition) == .silent }
        let row = condition.row.metric
        guard row.verdict.result == .anomaly, !context.isOnOtherSide(row.value, of: episode) else { return false }
        // Readings that count as history, as under a clock that is a day ahead, do not say since when they break a limit.
        guard let since = condition.breachedSince else {
            return row.verdict.isLate && row.verdict.priority != nil && end < row.time
                && !context.holdsLimits(condition.row)
        }
        // A breach that began after the end is a return of the alarm, unless the alarm has taken it up already.
        // An alarm from a clock that had no date seems to begin before every past fault.
        return since <= end || end <= breach || condition.isBehind || entry.alert.through < LogClock.datedFrom
            || end.microseconds(since: step.time) > Alert.aheadMax
    }

    /// Whether an end dates from before the clock went back, because the newest reading is earlier and an anomaly.
    private func liesAhead(_ end: Instant, of series: Series, _ step: Step) -> Bool {
        guard let row = conditions.all[series]?.row.metric else {
            return end.microseconds(since: step.time) > Alert.aheadMax
        }
        return conditions.all[series]?.isBehind == true && row.verdict.result == .anomaly && row.time < end
    }

    func isBreached(_ line: AlertLine) -> Bool {
        line.kind == .anomaly && conditions.all[line.series]?.breachedSince != nil
    }

    /// Whether a series is still silent since this very start, whatever reading seems to follow.
    func lasts(_ episode: AnomalyEpisode) -> Bool {
        guard episode.isSilenceOfSeries, let condition = conditions.all[episode.series] else { return false }
        return condition.isBehind && condition.row.metric.time == episode.start
    }

    /// Whether the owner confirms that the breach of this active alarm began at its `limitSince`.
    func confirmsStart(of entry: AlertEntry) -> Bool {
        guard let condition = conditions.all[entry.episode.series], !condition.isBehind, !entry.isOver else {
            return false
        }
        return condition.breachedSince != nil && condition.breachedSince == entry.episode.limitSince
    }

    /// Whether a record is of the breach that lasts now. A late value beyond the limit may have a good verdict.
    func isOfPresentBreach(_ fault: AnomalyEpisode) -> Bool {
        guard let condition = conditions.all[fault.series], !condition.isBehind, fault.provenEnd == nil,
            condition.row.metric.verdict.result == .anomaly, let since = condition.breachedSince
        else { return false }
        return fault.limitSince != nil && since <= fault.start && fault.start <= condition.row.metric.time
    }

    /// A record from part of an upload takes its own first reading for the start of the breach.
    func confirmsStart(of fault: AnomalyEpisode) -> Bool {
        conditions.all[fault.series]?.breachedSince == fault.otherSince ?? fault.limitSince
    }

    private func lastWord(on series: Series) -> SeriesCondition? { conditions.all[series] ?? former[series]?.condition }

    /// Whether a past fault seems to reach into a distant active alarm. Only the rest of its upload can tell if it does,
    /// and only its owner whether it has ended.
    func awaitsRest(of fault: AnomalyEpisode, in book: AlarmBook, at now: Instant) -> Bool {
        guard !overdue.contains(fault.series) else { return false }
        if lastWord(on: fault.series) == nil, former[fault.series] != nil, !conditions.isWhole,
            let since = fault.limitSince
        {
            return fault.end != nil && fault.provenEnd == nil
                && now.microseconds(since: since).magnitude > ReadingBatch.historyAge
        }
        guard let condition = lastWord(on: fault.series), !condition.isBehind, fault.provenEnd == nil,
            condition.breachedSince ?? .distantFuture <= fault.end ?? .distantFuture
        else { return false }
        return book.lines[AlertLine(fault)].contains {
            $0.fate != .muted && $0.fate != .unwanted && !$0.isOver && $0.episode.model == fault.model
                && !$0.episode.isOnOtherSide(of: fault)
                && $0.isFar(from: fault.with(end: fault.start))
        }
    }

    /// Whether a fault seems to end with a value of the present breach, whose verdict is good because its `for` still ran.
    func hasFalseEnd(_ fault: AnomalyEpisode) -> Bool {
        guard let end = fault.end, fault.provenEnd == nil, fault.isWatchedFault,
            let condition = lastWord(on: fault.series), !condition.isBehind,
            let since = condition.breachedSince, case let row = condition.row.metric, since <= end, end <= row.time
        else { return false }
        return fault.finding.isBroken(by: row.value) == true
    }

    /// A late good value takes back the earlier start that other late readings have given an active breach.
    func partBreaches(_ book: inout AlarmBook, _ step: inout Step) {
        for (series, condition) in conditions.all.filter({ !$1.isBehind && $1.breachedSince != nil }).sorted(by: {
            $0.key < $1.key
        }) {
            for (index, var entry) in book.lines[AlertLine(series, .anomaly)].enumerated()
            where !entry.isOver && entry.alert.corrections > 0 {
                guard let since = condition.breachedSince, entry.episode.limitSince ?? since < since,
                    since <= entry.alert.through
                else { continue }
                entry.correct(limitSince: since)
                entry.alert.times = book.lines.times(of: entry)
                book.keep(entry, at: index, &step)
            }
        }
    }

    /// Whether a series' silence seems to have ended before it was noticed, and its owner cannot be asked now.
    func awaits(_ episode: AnomalyEpisode) -> Bool {
        episode.isSilenceOfSeries && episode.end ?? .distantFuture < episode.peak && !conditions.isWhole
            && conditions.all[episode.series] == nil
    }

    /// Whether the episode is no news, and seems to last only because its limit or its sensor is gone, or its end came after the clock went back.
    func isBygone(_ episode: AnomalyEpisode, isUntaken: Bool, in book: AlarmBook) -> Bool {
        let before = book.lines[AlertLine(episode)].filter { $0.isOver && $0.episode.start <= episode.start }
        let isRepeat = episode.isWatchedFault && !isUntaken && !before.isEmpty
        if !isUntaken, episode.kind == .anomaly, episode.end == nil {
            // No reading ends the last ones of a retired or replaced sensor, whose clock may be ahead.
            let start = episode.start.advanced(byMicroseconds: -Alert.aheadMax)
            if book.context.names.fittings.isOutdated(episode.series, heardAt: start)
                || before.contains(where: { $0.episode.finding.isRetired && start <= $0.episode.end ?? start })
            {
                return true
            }
        }
        if isRepeat, episode.kind == .anomaly, episode.end == nil, book.context.isUnguarded(episode.series) {
            return true
        }
        guard let condition = conditions.all[episode.series] else { return false }
        let hasSwung = episode.kind == .anomaly && book.context.isOnOtherSide(condition.row.metric.value, of: episode)
        // A clock that went back passes the stored readings again. None can lie in a breach of the other side.
        if hasSwung, condition.isBehind, !isUntaken, condition.breachedSince ?? .distantFuture < episode.start {
            return true
        }
        guard episode.end == nil else { return false }
        // The present reading may have the very time of one from before the step.
        let row = condition.row.metric
        guard
            row.time < episode.start
                || (row.time == episode.start && condition.isBehind && row.verdict.result != .anomaly)
        else {
            return isRepeat && hasSwung && !book.lines[AlertLine(episode)].contains { !$0.isOver && $0.isSame(episode) }
        }
        guard condition.isBehind else { return false }
        guard episode.kind == .anomaly else { return !episode.isSilenceOfSeries && condition.device == .reporting }
        return isRepeat && (condition.breachedSince == nil || hasSwung)
    }

    /// Ends the alarms whose end neither the live feed nor the store has shown. Both get until the next poll, because
    /// they know when the end came.
    func endWhatIsOver(_ book: inout AlarmBook, _ step: inout Step) {
        for line in book.lines.active where line.strand.isInReadings {
            guard let condition = conditions.all[line.series] else { continue }
            for (index, entry) in book.lines[line].enumerated() where !entry.isOver {
                if isUnwatched(entry.episode, by: condition, book.context, at: step.time) {
                    if !entry.stands(at: step.moment, book.limits) {
                        book.end(entry, at: step.time, because: .unwatched, &step)
                    }
                    continue
                }
                let row = condition.row.metric
                let hasSwung = condition.isBehind && book.context.isOnOtherSide(row.value, of: entry.episode)
                // An owner that has lost its state gives no `normal` verdict until it has learned anew.
                let isForgotten =
                    line.kind == .anomaly && !entry.episode.isWatchedFault && row.verdict.result == .learning
                    && condition.row.isSignOfLife && row.time > entry.seenThrough
                let isGone = hasSwung || isForgotten || isOver(entry, by: condition, book.context)
                if isGone || entry.goneAt != nil {
                    book.mark(at: index, in: line) { $0.goneAt = isGone ? step.moment : nil }
                }
                guard isGone, let before = entry.goneAt, before >= entry.confirmed,
                    step.moment.microseconds(since: entry.confirmed) >= book.limits.standsFor
                else { continue }
                var ended = entry.occurrence(endedAt: row.time >= entry.alert.through ? row.time : step.time)
                ended.ending = isForgotten ? .learned : nil
                book.hear(ended, .store, &step)
            }
        }
    }

    /// Whether the series has ended, or the limit that its last value broke is gone, wider or at rest.
    private func isUnwatched(
        _ episode: AnomalyEpisode, by condition: SeriesCondition, _ context: AlarmContext, at time: Instant
    ) -> Bool {
        guard episode.kind == .anomaly else { return presence(for: episode, condition) == .ended }
        let row = condition.row.metric
        if condition.series == .ended { return true }
        guard episode.isWatchedFault, row.verdict.result == .anomaly, row.verdict.priority != nil else { return false }
        return context.isUnguarded(episode.series)
            || (condition.breachedSince == nil && context.holdsLimits(condition.row, at: time))
    }

    private func isOver(_ entry: AlertEntry, by condition: SeriesCondition, _ context: AlarmContext) -> Bool {
        let row = condition.row
        guard entry.episode.kind == .anomaly else {
            return presence(for: entry.episode, condition) == .reporting
                && (!entry.episode.isSilenceOfSeries || row.metric.time != entry.alert.through)
        }
        // An owner that has its last reading only from the store may not have run the `for` yet.
        let isSure =
            row.isSignOfLife
            || (context.holdsLimits(row)
                && row.metric.time > max(entry.episode.peak, entry.episode.limitSince ?? .distantPast))
        return entry.episode.isWatchedFault && condition.breachedSince == nil && row.metric.verdict.result != .anomaly
            && (condition.isBehind || (isSure && row.metric.time >= entry.alert.through))
    }

    private func presence(for silence: AnomalyEpisode, _ condition: SeriesCondition) -> SeriesCondition.Presence {
        silence.isSilenceOfSeries ? condition.series : condition.device
    }
}
