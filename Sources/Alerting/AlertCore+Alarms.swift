import Core
import Ports
import Telemetry

/// Merges episodes in close succession into one alarm (docs/develop/decisions/0027).
extension AlertCore {
    /// Merges an unreported episode into the alarm that it continues.
    /// - Parameter start: the episode's start.
    /// - Returns: false if it continues no alarm.
    mutating func resume(from start: Instant, in line: AlertLine, _ step: inout Step) -> Bool {
        guard limits.sameWithin > 0, var entries = lines[line], entries.count > 1,
            let index = entries.firstIndex(where: {
                ($0.fate == .held || $0.fate == .muted) && $0.alert.times == 1 && $0.episode.start == start
            })
        else { return false }
        let new = entries[index]
        let candidates = entries.indices.filter { $0 != index && isContinued(entries[$0], by: new, step) }
        guard let old = candidates.max(by: { entries[$0].alert.through < entries[$1].alert.through }) else {
            return false
        }
        let isNews = !entries[old].isSame(new.episode)
        entries[old].take(new, step)
        var entry = entries[old]
        entries.remove(at: index)
        entriesCount -= 1
        lines[line] = entries
        rate(&entry, isNews: isNews, &step)
        if let fate = entry.fate.written { write(entry.written(fate)) }
        lines[line]?[old < index ? old : old - 1] = entry
        return true
    }

    private func isContinued(_ old: AlertEntry, by new: AlertEntry, _ step: Step) -> Bool {
        switch old.fate {
        case .told: break
        // The old alarm was suppressed, but the new episode should be sent.
        case .muted where !isPaused(new.alert, at: step.time): return false
        case .unwanted where old.isPart || new.episode.isUnconfirmed: break
        case .unwanted where isWanted(new.episode, at: step.time) && settings.filter.after.isEmpty: return false
        case .muted, .unwanted: break
        case .held, .member: return false
        }
        guard !old.endsInFuture(step.time) || new.endsInFuture(step.time) || old.episode.id == new.episode.id else {
            return false
        }
        guard old.isContinued(by: new, limits) else { return false }
        // A lasting fault must not vanish in an ended alarm, unless another sender has seen the end of that very fault.
        var joined = old
        joined.take(new, step)
        return !joined.isOver || new.isOver || (new.standing == nil && old.isSame(new.episode))
    }

    /// Sends the ends whose off-delay is over.
    mutating func releaseEnds(_ step: inout Step) {
        guard
            closingAt <= step.time
                || closingAt < .distantFuture
                    && closingAt.microseconds(since: step.time) > Alert.offDelayMax + Alert.aheadMax
        else { return }
        let waiting = closing.sorted()
        (closing, closingAt) = ([], .distantFuture)
        for line in waiting {
            for entry in lines[line] ?? [] where entry.isOver { follow(entry, &step) }
        }
    }

    // MARK: Priority

    /// Updates the priority, which never falls, and tells the receivers what they are owed.
    /// - Parameter isNews: See `DeliveryPlan`.
    mutating func rate(_ entry: inout AlertEntry, isNews: Bool = false, _ step: inout Step) {
        let old = entry.alert.priority
        entry.alert.priority = max(old, priority(of: entry, at: step.time))
        let hasRisen = entry.alert.priority > old
        if case .member(let id) = entry.fate, hasRisen { raise(id, to: entry.alert.priority, &step) }
        let isAdmitted = admit(&entry, isNews: isNews && entry.isPart, &step)
        follow(entry, isNews: isNews || isAdmitted || hasRisen, hasRisen: hasRisen, &step)
    }

    /// Lets an alarm go to the receivers once nothing holds it back.
    /// - Parameter isNews: It may be sent although it is over.
    /// - Returns: Whether its fate changed.
    mutating func admit(_ entry: inout AlertEntry, isNews: Bool = false, _ step: inout Step) -> Bool {
        // An alarm that ends is sent only if it has just lasted long enough.
        let mayBeDue =
            !entry.isOver || isNews || (entry.fate == .unwanted && !entry.isPart && !settings.filter.after.isEmpty)
            || (entry.fate == .muted && pauses.isBeforeItsMutes(entry.alert, at: step.time))
        guard entry.fate == .unwanted || entry.fate == .muted, mayBeDue, hold(on: entry, step) == nil else {
            return false
        }
        entry.fate = .told
        write(entry.written(.told))
        return true
    }

    /// Adopts a worse reading that the live feed missed and the store shows in a finished part of an alarm.
    mutating func takeLatePeak(of episode: AnomalyEpisode, in line: AlertLine, _ step: inout Step) {
        // The readings of a clock that went back come to lie in alarms that they are no part of.
        guard episode.kind == .anomaly, let end = episode.end, end.microseconds(since: step.time) <= ReadingAge.aheadMin
        else { return }
        for (index, var entry) in (lines[line] ?? []).enumerated() where episode.score > entry.episode.score {
            guard entry.isSame(episode), end <= entry.episode.end ?? entry.alert.through else { continue }
            if lines[line]?.contains(where: { $0.runsAcross(entry) }) == true { continue }
            entry.episode = entry.episode.with(peakOf: episode, end: entry.episode.end)
            if entry.isOver, !episode.isWatchedFault {
                entry.alert.priority = max(entry.alert.priority, priority(of: entry, at: step.time))
            } else {
                rate(&entry, &step)
            }
            lines[line]?[index] = entry
            if let fate = entry.fate.written { write(entry.written(fate)) }
        }
    }

    /// Re-rates open alarms, since some priorities rise with duration alone.
    mutating func rateOpen(_ step: inout Step) {
        for line in lines.filter({ $0.value.contains { !$0.isOver } }).keys.sorted() {
            for (index, old) in (lines[line] ?? []).enumerated() where !old.isOver {
                var entry = old
                rate(&entry, &step)
                lines[line]?[index] = entry
                if entry.alert.priority > old.alert.priority, let fate = entry.fate.written {
                    write(entry.written(fate))
                }
            }
        }
    }
}

extension AlertEntry {
    /// Whether `new` starts soon after this alarm and is not much worse, or arrived late and ended soon before it.
    func isContinued(by new: AlertEntry, _ limits: AlertLimits) -> Bool {
        guard !isVoid, !new.isApart, episode.ending != .deleted else { return false }
        // Another sender has reported it in the meantime.
        if isSame(new.episode) { return true }
        if let end = episode.end, new.episode.start >= end {
            return !episode.isOnOtherSide(of: new.episode) && new.episode.begins(within: limits.sameWithin, after: end)
                && !new.episode.isMuchWorse(than: knownScore ?? episode.score, by: limits.worseBy)
                && !episode.isOfOtherSetPoint(than: new.episode)
        }
        guard let end = new.episode.end, end <= episode.start else { return false }
        return episode.start.microseconds(since: end) < limits.sameWithin && !episode.isOnOtherSide(of: new.episode)
    }

    /// Whether `new` is an alarm of its own that began after this one had ended, and is active.
    /// - Parameter sendingSince: If `new` was active before this time, an earlier sender may have told of this one's end.
    func isReplaced(by new: AlertEntry, sendingSince: Instant, _ limits: AlertLimits) -> Bool {
        (!new.isOver || new.episode.start < sendingSince) && episode.end.map { $0 <= new.episode.start } == true
            && !isContinued(by: new, limits)
    }

    /// Whether this fault began before an ended alarm and lasts by its owner's word, as after the clock went back.
    func runsAcross(_ other: AlertEntry) -> Bool {
        other.isOver && !isOver && standing != nil && alert.through < other.episode.start
    }

    /// Adds a recurrence to this alarm, unless it is already included.
    mutating func take(_ new: AlertEntry, _ step: Step) {
        touched = step.moment
        missingSince = nil
        standing = new.standing ?? standing
        episode.limitSince = alert.limitSince(joining: new.alert)
        if isSame(new.episode) {
            // A sender that subscribed late sees a later start for the same episode.
            if !isPast(new.episode), let end = new.episode.end {
                episode = episode.with(end: max(end, episode.end ?? end))
                episode.ending = new.episode.ending ?? episode.ending
            }
            return
        }
        let isLater = new.alert.through > alert.through
        if isLater {
            before = alert
            episode.ending = new.episode.ending
            if new.episode.namesState, new.episode.value != (present ?? episode).value {
                alert.news = Alert.News(start: new.alert.through, heard: step.time)
            }
            if case let reason = ReasonText.withoutEnding(episode.reason), reason != episode.reason {
                episode = episode.with(reason: reason)
            }
            present = new.episode.score > episode.score ? nil : new.episode
            hasSeveralReadings = new.hasSeveralReadings
            knownScore = knownScore ?? episode.score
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
        guard let end = before?.episode.end, let knownScore, other.start >= end, !isPast(other) else { return false }
        return other.isMuchWorse(than: knownScore, by: limits.worseBy)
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
}

extension AlertEntry.Fate {
    /// The stored fate; nil if the entry has no row of its own.
    var written: Alert.Fate? {
        switch self {
        case .told: .told
        case .muted: .muted
        case .unwanted: .unwanted
        case .held, .member: nil
        }
    }
}
