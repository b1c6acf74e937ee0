import Core
import Ports
import Telemetry

/// How an alarm takes up what is heard of it (docs/develop/decisions/0027).
extension AlertEntry {
    /// Whether `new` starts soon after this alarm and is not much worse, or arrived late and ended soon before it.
    func isContinued(by new: AlertEntry, _ context: AlarmContext) -> Bool {
        let limits = context.limits
        guard !alert.isVoid, !new.isApart, episode.ending != .deleted else { return false }
        // Another sender has reported it in the meantime.
        if isOne(with: new) { return true }
        if isFar(from: new.episode, seenThrough: new.seenThrough) { return false }
        if let end = episode.end, new.episode.start >= end {
            let end = context.leap.carried(end, to: new.episode.start)
            return !episode.isOnOtherSide(of: new.episode) && new.episode.begins(within: limits.sameWithin, after: end)
                && !isFarExceeded(by: new.episode, limits) && !episode.isOtherFault(than: new.episode)
        }
        guard let end = new.episode.end, end <= episode.start,
            episode.isWatchedFault || !context.isOnOtherSide(episode.value, of: new.episode)
        else { return false }
        return episode.start.microseconds(since: end) < limits.sameWithin && !episode.isOnOtherSide(of: new.episode)
    }

    /// The latest of the alarms that may take this episode. One that began after it is passed over if that is another
    /// fault than an earlier alarm, because the episode then belongs to the earlier.
    func taker(among places: [Int], of line: [AlertEntry]) -> Int? {
        let earlier = places.map { line[$0].episode }.filter { $0.start <= episode.start }
        let fitting = places.filter { place in
            line[place].episode.start < episode.end ?? .distantFuture
                || !earlier.contains { $0.isOtherFault(than: line[place].episode) }
        }
        return fitting.max { line[$0].alert.through < line[$1].alert.through }
    }

    /// Whether `new` is an alarm of its own that began after this one had ended, and is active. If it was active under an
    /// earlier sender, that one may have told of this one's end.
    func isReplaced(by new: AlertEntry, _ context: AlarmContext) -> Bool {
        (!new.isOver || (new.episode.start < context.sendingSince && !isFar(from: new.episode)))
            && episode.end.map { $0 <= new.episode.start } == true
            && !isContinued(by: new, context)
    }

    /// Whether this fault began before an ended alarm and lasts by its owner's word, as after the clock went back.
    func runsAcross(_ other: AlertEntry) -> Bool {
        other.isOver && !isOver && standing != nil && alert.through < other.episode.start
            && !episode.isOnOtherSide(of: other.episode)
    }

    /// Adds a recurrence to this alarm, unless it is already included.
    mutating func take(_ new: AlertEntry, _ step: Step) {
        touched = step.moment
        missingSince = nil
        standing = new.standing ?? standing
        recordedThrough = max(recordedThrough, new.recordedThrough)
        // In a backlog, the record of a further fault comes before the return that it belongs to.
        let isFurther = alert.news.map { new.alert.through < $0.start && $0.start <= step.time } == true
        if !isFurther { episode.limitSince = alert.limitSince(joining: new.alert) }
        if isOne(with: new) {
            if new.isOver, new.episode.limitSince != nil, new.episode.start < episode.start {
                episode = episode.with(start: new.episode.start, end: episode.end)
            }
            // A sender that subscribed late sees a later start for the same episode.
            if !isPast(new.episode), let end = new.episode.end {
                episode = episode.with(end: max(end, episode.end ?? end))
                episode.ending = new.episode.ending ?? episode.ending
            }
            return
        }
        let isLater = new.alert.through > alert.through
        if isLater {
            (before, knownSince, settlesAt) = (alert, new.knownSince, new.settlesAt)
            if new.episode.limitSide != nil { lastBreach = new.lastBreach ?? new.episode.finding }
            episode.ending = new.episode.ending
            // A person may have seen the alarm after the time of a fault that came late.
            let isLate =
                new.alert.what == .limit
                && new.episode.end.map { step.time.microseconds(since: $0) > ReadingAge.lateMin } == true
            hasReturnedLive = hasReturnedLive || !isLate
            if isLate || (new.episode.namesState && new.episode.value != (present ?? episode).value) {
                alert.news = Alert.News(start: new.alert.through, heard: step.time)
            }
            episode.finding = episode.finding.closed(by: nil)
            present = new.episode.score > episode.score ? nil : new.episode
            hasSeveralReadings = new.hasSeveralReadings
            knownScore = knownScore ?? episode.score
        } else if isOver, new.alert.what == .limit {
            let after = max(alert.through, alert.news?.start ?? .distantPast)
            alert.news = Alert.News(start: after.advanced(byMicroseconds: 1), heard: step.time)
            present = new.episode
        }
        let (times, overflow) = alert.times.addingReportingOverflow(new.alert.times)
        alert.times = overflow ? .max : times
        alert.through = max(alert.through, new.alert.through)
        let isPeak = new.episode.namesState ? new.episode.outranks(episode) : new.episode.score > episode.score
        episode = episode.with(
            start: min(episode.start, new.episode.start), peakOf: isPeak ? new.episode : nil,
            end: isLater ? new.episode.end : episode.end)
    }

    /// Whether a recurrence has become so much worse than the reported score that it is a separate alarm.
    func becomesWorse(by other: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        guard let end = before?.episode.end, knownScore != nil, other.start >= end, !isPast(other) else { return false }
        return isFarExceeded(by: other, limits)
    }

    /// The score of a silence grows with its length alone, and so also when it is noticed late.
    private func isFarExceeded(by other: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        other.kind != .silence && other.isMuchWorse(than: knownScore ?? episode.score, by: limits.worseBy)
    }

    /// - Returns: the alarm without its latest recurrence, to be stored.
    mutating func splitOff() -> Alert? {
        guard let before, let end = before.episode.end, let fate = fate.written else { return nil }
        var past = written(fate)
        past.episode = past.episode.with(end: end)
        alert = before
        (self.before, present) = (nil, nil)
        return past
    }

    /// Takes newer word of the latest occurrence.
    mutating func grow(by new: AnomalyEpisode, mayRename: Bool, _ limits: AlertLimits, _ step: Step) {
        let old = alert
        if new.isWatchedFault, fate == .held, new.differs(from: old.episode, limits) {
            hasVaried = true
        }
        if new.types.count > old.episode.types.count { episode.types = new.types }
        hasSeveralReadings = hasSeveralReadings || new.hasSeveralReadings
        // Until the episode is reported, prefer the store's id, which has the true start.
        let isEarlier = mayRename && fate == .held && new.start < old.episode.start
        // A fault in unscored readings has no end in the store, and becomes part of the alarm that follows it.
        // A sender that began in a store outage has also missed the first verdicts of an alarm that now breaks a limit.
        let isBreach = new.limitSince != nil || (new.kind == .anomaly && new.isWatchedFault)
        let isMissed =
            mayRename && fate.written != nil && isBreach && old.through <= step.time
            && mayBegin(with: new, limits)
        // An owner that has restarted repeats its last reading without the finding.
        let saysLess =
            new.score == old.episode.score && new.finding.limitID == nil && old.episode.finding.limitID != nil
        episode = episode.with(
            id: isEarlier ? new.id : nil, start: isEarlier || isMissed ? new.start : nil,
            peakOf: new.outranks(old.episode) && !saysLess ? new : nil, end: new.end)
        episode.ending = new.ending
        // A worse value may score lower, while the `for` of a more urgent limit starts anew.
        let isWorse = new.isWatchedFault && new.isWorse(than: (present ?? old.episode).value, times: 1)
        // After a clock went back, a new worst reading seems to be older than the alarm's return.
        let since = max(old.through, old.news?.start ?? .distantPast)
        let isBehind = new.peak <= step.time && since.microseconds(since: step.time) > Alert.aheadMax
        let isPresent = new.peak >= since || (new.end == nil && (isBehind || new.score > old.episode.score))
        if isPresent, isWorse || present.map({ new.score > $0.score }) ?? (isRestored && old.episode.peak < old.through)
        {
            present = new
        }
        if isEarlier { alert.through = new.start }
    }

    /// Takes back a recovery that the readings contradict, or gives it its true reason.
    mutating func checkEnd(at now: Moment, among line: [AlertEntry]) {
        guard isOver else { return }
        if episode.ending == nil, case .waiting(let until) = falseEnd, now < until { return episode.end = nil }
        if falseEnd.take() == .unwatched { episode.ending = episode.ending ?? .unwatched }
        for other in line { _ = swing(to: other.alert) }
    }

    /// Takes back a recovery if the other side's fault began within the off-delay. While its `for` runs, the
    /// detector may raise its alarm.
    /// - Returns: Whether it did.
    mutating func swing(to other: Alert) -> Bool {
        guard let end = episode.end, episode.ending == nil,
            other.episode.isWatchedFault ? episode.isOnOtherSide(of: other.episode) : oppositeSince != nil,
            alert.through < other.through, end < other.episode.end ?? .distantFuture
        else { return false }
        let starts = [other.through, other.episode.limitSince, oppositeSince].compactMap(\.self)
        guard starts.contains(where: { alert.through < $0 && $0.microseconds(since: end) < alert.offDelay }) else {
            return false
        }
        episode.ending = .swung
        return true
    }

    /// Whether a value since the recovery is beyond the same limit, or one on the other side, whose `for` still runs.
    func isBelied(by row: LatestMetric, heard: Moment, _ context: AlarmContext, _ step: Step) -> Bool {
        guard let end = episode.end, end <= row.time, alert.what == .limit, episode.ending == nil,
            row.verdict.result != .anomaly
        else { return false }
        // An owner repeats a value whose `for` runs. Without an owner, the `for` of a milder limit runs out unseen.
        let age = step.moment.microseconds(since: heard)
        let lasted = step.time.microseconds(since: episode.limitSince ?? alert.through)
        return context.valueLimits.limits(of: episode.series, at: step.time).contains {
            !$0.holds(row.value) && age < $0.patience + context.limits.standsFor
                && ($0.id == (lastBreach ?? episode.finding).limitID || $0.finding(row.value).side != episode.limitSide
                    || (lasted >= $0.patience
                        && (isUnmended || age > 2 * SlotCore.roundEvery
                            || lasted - $0.patience < 2 * SlotCore.roundEvery)))
        }
    }

    /// Takes the times that an owner has found among late or unscored readings.
    /// - Returns: Whether they are other times for the last breach of this alarm.
    mutating func correct(by fault: AnomalyEpisode, among line: [AlertEntry]) -> Bool {
        guard var end = fault.provenEnd, let old = episode.end, episode.ending == nil || episode.ending == .swung,
            episode.isWatchedFault == fault.isWatchedFault,
            isSame(fault.with(start: fault.limitSince, end: end)), seenThrough < end,
            // A limit that was changed since says nothing about the past.
            fault.finding.limitID != episode.finding.limitID || fault.finding.bound == episode.finding.bound
        else { return false }
        let met = line.map(\.episode).filter {
            old < $0.end ?? .distantFuture && $0.start < end && (old <= $0.start || !$0.isOnOtherSide(of: episode))
        }
        // The list joins the rows of one breach if they meet.
        if old < end, let next = met.min(by: { $0.isBefore($1) }) {
            let isRest = next.end != nil && next.model == episode.model && !next.isOnOtherSide(of: episode)
            end = isRest && !isProven ? max(old, next.start.advanced(byMicroseconds: 1)) : old
        }
        guard end <= old || (!isProven && (fault.isWatchedFault || fault.spansUpload)) else {
            return false
        }
        let since = fault.model == episode.model ? fault.limitSince : episode.limitSince
        provenEnd = end
        guard end != old || since != episode.limitSince else { return false }
        episode.end = end
        correct(limitSince: since)
        return true
    }

    /// Joins the entry with its stored row, which another sender may have written.
    mutating func take(stored row: Alert, _ step: inout Step) {
        if fate == .held { fate = row.fate.entryFate }
        // Another sender reported this member alone, so its own row must end too.
        if incident != nil, row.episode.end == nil {
            fate = row.fate.entryFate
            if isOver { step.store(self) }
        }
        if fate.written != nil, row.fate == .told { fate = .told }
        if row.through > alert.through { knownSince = step.moment }
        // The row may lag. Of equal scores, the sender has the newer words of a condition and the newer state.
        let isNewer = !episode.strand.isInReadings || (episode.namesState && episode.outranks(row.episode))
        alert = isNewer ? row.joined(with: alert) : alert.joined(with: row)
    }

    /// - Parameter turn: The owner's record of the last anomalous reading before an end.
    /// - Returns: Whether it gives another reason for the end.
    @discardableResult
    mutating func explain(by turn: AnomalyEpisode) -> Bool {
        guard let why = turn.ending, why > episode.ending ?? .recovered, let end = episode.end,
            alert.through <= turn.start, turn.start < end
        else { return false }
        episode.ending = why
        return true
    }

    /// - Returns: Whether the fault is news. A milder bound that is left when a graver one is kept again is none.
    mutating func take(further fault: AnomalyEpisode, at time: Instant) -> Bool {
        let isMilder = alert.what == .limit && !fault.namesState && fault.finding.priority ?? .low < alert.priority
        guard fault.isFurther, !isOver, isSame(fault), fault.start >= alert.through,
            fault.start > alert.news?.start ?? .distantPast, !isMilder || course.hadPassed(before: fault, in: alert)
        else { return false }
        course.take(further: fault, of: alert)
        alert.news = Alert.News(start: fault.start, heard: time)
        episode = episode.with(peakOf: fault.outranks(episode) ? fault : nil, end: nil)
        episode.limitSince = fault.limitSince ?? episode.limitSince
        present = fault
        return true
    }

    /// Whether the fault of `new` lasts on in this alarm, given what has held this one back.
    func mayTake(_ new: AlertEntry, _ context: AlarmContext, _ step: Step) -> Bool {
        switch fate {
        case .told: break
        // The old alarm was suppressed, but the new episode should be sent.
        case .muted where !context.isPaused(new.alert, at: step.time): return false
        case .unwanted where isPart || new.episode.isUnconfirmed: break
        case .unwanted where context.isWanted(new.episode, at: step.time) && context.settings.filter.after.isEmpty:
            return false
        case .muted, .unwanted: break
        case .held, .member: return false
        }
        let isOfSameClock = new.endsInFuture(step.time) || episode.end ?? .distantFuture <= new.episode.start
        guard !endsInFuture(step.time) || isOfSameClock || episode.id == new.episode.id else {
            return false
        }
        guard isContinued(by: new, context) else { return false }
        // A lasting fault must not vanish in an ended alarm, unless another sender has seen the end of that very fault.
        var joined = self
        joined.take(new, step)
        return !joined.isOver || new.isOver || (new.standing == nil && isSame(new.episode))
    }
}
