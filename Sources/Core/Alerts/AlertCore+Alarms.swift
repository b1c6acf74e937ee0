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
        entries[old].take(new, step.moment)
        rate(&entries[old], &step)
        awaitEnd(of: entries[old])
        if let fate = entries[old].fate.written { write(entries[old].written(fate)) }
        entries.remove(at: index)
        entriesCount -= 1
        lines[line] = entries
        return true
    }

    private func isContinued(_ old: AlertEntry, by new: AlertEntry, _ step: Step) -> Bool {
        switch old.fate {
        case .told: break
        // The old alarm was suppressed, but the new episode should be sent.
        case .muted where !isMuted(new.episode.series, at: step.time): return false
        case .unwanted where isWanted(new.episode) && settings.filter.after.isEmpty: return false
        case .muted, .unwanted: break
        case .held, .member: return false
        }
        return old.isContinued(by: new, limits)
    }

    /// Records an alarm's end. Only the first end that outlasts the off-delay is sent.
    mutating func end(_ entry: inout AlertEntry, _ step: inout Step) {
        guard let fate = entry.fate.written else { return }
        guard fate == .told, !entry.isEndTold else { return write(entry.written(fate)) }
        guard entry.alert.isEndSure(at: step.time) else {
            awaitEnd(of: entry)
            return write(entry.written(fate))
        }
        entry.isEndTold = true
        let isPlain = entry.alert.times == 1 || entry.alert.priority == .low
        tell(entry.written(.told), isPlain ? .end : entry.alert.priority == .high ? .endOfHigh : .endOfMedium, &step)
    }

    mutating func awaitEnd(of entry: AlertEntry) {
        guard let end = entry.episode.end, entry.fate == .told, !entry.isEndTold else { return }
        closing.insert(AlertLine(entry.episode))
        let delay = entry.alert.offDelay
        closingAt = min(closingAt, delay > 0 ? end.advanced(byMicroseconds: delay) : .distantPast)
    }

    /// Sends the ends whose off-delay is over. An episode that is still held may continue the alarm, so the end waits for it.
    mutating func releaseEnds(_ step: inout Step) {
        guard closingAt <= step.time else { return }
        let waiting = closing.sorted()
        (closing, closingAt) = ([], .distantFuture)
        for line in waiting {
            let entries = lines[line] ?? []
            let mayGoOn = entries.contains { $0.fate == .held }
            for (index, var entry) in entries.enumerated() where entry.fate == .told && !entry.isEndTold {
                if (mayGoOn && entry.alert.offDelay > 0) || !entry.alert.isEndSure(at: step.time) {
                    awaitEnd(of: entry)
                } else {
                    end(&entry, &step)
                }
                lines[line]?[index] = entry
            }
        }
    }

    // MARK: Priority

    /// Updates the priority, which never falls. Notifies receivers of a rise, or once the alarm has lasted long enough
    /// for their filter.
    mutating func rate(_ entry: inout AlertEntry, _ step: inout Step) {
        let old = entry.alert.priority
        entry.alert.priority = max(old, priority(of: entry, at: step.time))
        if isShelved(entry.episode.series, at: step.time) {
            if entry.fate == .muted || (entry.fate == .told && entry.alert.priority > old) { entry.isKeptBack = true }
        } else if entry.isKeptBack, !entry.isOver, isWanted(entry.episode),
            !isMuted(entry.episode.series, at: step.time)
        {
            entry.isKeptBack = false
            return entry.fate == .told ? tellRise(of: entry.written(.told), &step) : tellStart(of: &entry, &step)
        }
        switch entry.fate {
        case .unwanted where !settings.filter.after.isEmpty && hasLasted(entry, step) && isWanted(entry.episode):
            guard !isMuted(entry.episode.series, at: step.time) else { return }
            tellStart(of: &entry, &step)
        case .told where entry.alert.priority > old:
            let isFresh =
                entry.toldAt.map { step.moment < $0.advanced(byMicroseconds: limits.riseIsNewsAfter) } ?? false
            guard entry.alert.what != .far || !isFresh || entry.isEndTold else { return }
            entry.isEndTold = false
            tellRise(of: entry.written(.told), &step)
        case .member(let id) where entry.alert.priority > old: raise(id, to: entry.alert.priority, &step)
        default: break
        }
    }

    /// Adopts a worse reading that the live feed missed and the store shows in a finished part of an alarm.
    mutating func takeLatePeak(of episode: AnomalyEpisode, in line: AlertLine, _ step: inout Step) {
        guard episode.kind == .anomaly, let end = episode.end else { return }
        for (index, var entry) in (lines[line] ?? []).enumerated() where episode.score > entry.episode.score {
            guard entry.isSame(episode), end <= entry.episode.end ?? entry.alert.through else { continue }
            entry.episode = entry.episode.with(peakOf: episode, end: entry.episode.end)
            if entry.isOver {
                entry.alert.priority = max(entry.alert.priority, priority(of: entry, at: step.time))
            } else {
                rate(&entry, &step)
            }
            lines[line]?[index] = entry
            if let fate = entry.fate.written { write(entry.written(fate)) }
        }
    }

    /// Whether the alarm has lasted as long as `--webhook-after` requires for its priority.
    func hasLasted(_ entry: AlertEntry, _ step: Step) -> Bool {
        guard let after = settings.filter.after[entry.alert.priority] else { return true }
        return (entry.episode.end ?? step.time).microseconds(since: entry.episode.start) >= after
    }

    mutating func tellStart(of entry: inout AlertEntry, _ step: inout Step) {
        entry.fate = .told
        entry.toldAt = step.moment
        entry.isEndTold = false
        tell(entry.written(.told), .start, &step)
    }

    mutating func tellRise(of alert: Alert, _ step: inout Step) {
        guard !isMuted(alert.episode.series, at: step.time) else { return write(alert) }
        tell(alert, alert.priority == .high ? .high : .medium, &step)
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
        guard !isVoid, !new.isWorse else { return false }
        // Another sender has reported it in the meantime.
        if isSame(new.episode) { return true }
        if let end = episode.end, new.episode.start >= end {
            return new.episode.begins(within: limits.sameWithin, after: end)
                && !new.episode.isMuchWorse(than: knownScore ?? episode.score, by: limits.worseBy)
                && !episode.isOfOtherSetPoint(than: new.episode)
        }
        guard let end = new.episode.end, end <= episode.start else { return false }
        return episode.start.microseconds(since: end) < limits.sameWithin
    }

    /// Adds a recurrence to this alarm, unless it is already included.
    mutating func take(_ new: AlertEntry, _ now: Moment) {
        touched = now
        missingSince = nil
        if isSame(new.episode) {
            // A sender that subscribed late sees a later start for the same episode.
            if !isPast(new.episode), let end = new.episode.end {
                episode = episode.with(end: max(end, episode.end ?? end))
            }
            return
        }
        let isLater = new.alert.through > alert.through
        if isLater {
            before = alert
            hasSeveralReadings = new.hasSeveralReadings
            knownScore = knownScore ?? episode.score
        }
        let (times, overflow) = alert.times.addingReportingOverflow(new.alert.times)
        alert.times = overflow ? .max : times
        alert.through = max(alert.through, new.alert.through)
        episode = episode.with(
            start: min(episode.start, new.episode.start), peakOf: new.episode.score > episode.score ? new.episode : nil,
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
        self.before = nil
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
