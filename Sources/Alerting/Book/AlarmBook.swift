import Core
import Ports
import Telemetry

/// The life cycle of all alarms: it begins, joins, rates, holds back and ends them (docs/develop/decisions/0067).
///
/// It asks nobody and sends nothing. Sources tell it what is wrong, and it leaves what it has done in `Step.changes`.
struct AlarmBook: Hashable, Sendable {
    var context: AlarmContext
    private(set) var lines = AlarmLines()
    private(set) var incidents = IncidentBook()
    private(set) var bygone = BygoneAlarms()
    private var stored = StoredAlerts()

    init(_ context: AlarmContext) { self.context = context }

    var limits: AlertLimits { context.limits }
    var parts: DeviceParts { DeviceParts(lines: lines, context: context) }

    // MARK: What sources report

    /// Brings back the dropped alarm of an episode, which is then known to have ended. Call it before judging the episode.
    mutating func recall(_ episode: AnomalyEpisode) {
        guard let entry = bygone.take(for: episode),
            !lines[AlertLine(episode)].contains(where: { $0.episode.id == entry.episode.id })
        else { return }
        lines.putBack(entry)
    }

    mutating func hear(
        _ heard: AnomalyEpisode, _ source: EpisodeSource, priority: AlarmPriority = .low, _ step: inout Step
    ) {
        guard heard.kind != .fleet else { return }
        recall(heard)
        let line = AlertLine(heard)
        // A learned alarm keeps its id when it breaks a limit. Its first reading may later prove to have broken the other.
        let isTaken = lines[line].contains { $0.episode.id == heard.id && $0.episode.isOnOtherSide(of: heard) }
        let episode = isTaken ? heard.with(id: heard.id.with("other"), end: heard.end) : heard
        takeLatePeak(of: episode, in: line, &step)
        var entries = lines[line]
        // A known episode seems open if its source lags. If it ends later, late readings have merged it with the next one.
        let isKnown = entries.contains { $0.knowsAll(of: episode) }
        if isKnown, episode.end == nil { return }
        let same = entries.indices.filter { entries[$0].isSame(episode) }
        let open = same.filter { !entries[$0].isOver }
        if let last = same.last, open.isEmpty {
            // A late reading ended the silence and the device is silent again: report it under a new id.
            let isNews =
                source == .live || entries[last].touched < step.moment.advanced(byMicroseconds: -2 * limits.lookEvery)
            guard entries[last].alert.isVoid, episode.end == nil, isNews else { return }
            let ids = [episode.peak, step.time].map { episode.id.with($0.microseconds) }
            let id = entries.contains { $0.episode.id == ids[0] } ? ids[1] : ids[0]
            return begin(Alert(episode.with(id: id, end: nil), fate: .unwanted), source, &step)
        }
        var new = Alert(episode, fate: .unwanted)
        new.priority = priority
        guard !open.isEmpty else { return begin(new, source, &step) }
        if let index = open.first(where: { entries[$0].becomesWorse(by: episode, limits) }),
            let past = entries[index].splitOff()
        {
            lines[line, index] = entries[index]
            step.store(past)
            follow(entries[index], &step)
            return begin(new, source, isApart: true, &step)
        }
        let mayRename = !isKnown && !same.contains { entries[$0].hasCutShort(episode) }
        for index in open { grow(at: index, in: line, by: episode, mayRename: mayRename, &step) }
    }

    mutating func begin(_ new: Alert, _ source: EpisodeSource, isApart: Bool = false, _ step: inout Step) {
        let (heard, line) = (new.episode, AlertLine(new.episode))
        guard !context.names.expects(heard), !context.isDropped(line) else { return }
        let episode = stored.distinct(heard)
        context.doubted.note(episode, limits, at: step.time)
        var entry = AlertEntry(new, .held, touched: step.moment)
        entry.episode = context.marked(episode, in: lines[line])
        (entry.isApart, entry.isFromStore) = (isApart, source != .live)
        lines.explain(&entry)
        entry.alert.priority = max(new.priority, context.priority(of: entry, at: step.time))
        if context.isPaused(entry.alert, at: step.time), !incidents.awaits(episode) {
            entry.fate = .muted
            lines.add(entry, limits, &step)
            if !resume(from: episode.start, in: line, &step) { step.store(muted: entry) }
            return
        }
        incidents.place(&entry, from: source, in: &lines, context, &step)
        lines.add(entry, limits, &step)
        step.changes.append(.begun(entry, line: lines[line]))
    }

    private mutating func grow(
        at index: Int, in line: AlertLine, by episode: AnomalyEpisode, mayRename: Bool, _ step: inout Step
    ) {
        var entry = lines[line, index]
        defer { lines[line, index] = entry }
        (entry.touched, entry.missingSince) = (step.moment, nil)
        guard !entry.isPast(episode) else { return }
        let (old, priority) = (entry.episode, entry.alert.priority)
        entry.grow(by: context.marked(episode, in: lines[line]), mayRename: mayRename, limits, step)
        lines.explain(&entry)
        entry.checkEnd(at: step.moment, among: lines[line])
        let new = entry.episode
        if new.start < old.start { lines.moveHeld(in: line, from: old.start, to: new.start) }
        rate(&entry, isNews: context.pauses.haveLost(entry), &step)
        let isGraver = new.score > old.score || entry.alert.priority > priority
        if isGraver || new.start < old.start || entry.isOver || new.limitSince != old.limitSince { step.store(entry) }
        guard entry.isOver else { return }
        entry.standing = nil
        incidents.end(entry)
    }

    /// Adopts a worse reading that the live feed missed and the store shows in a finished part of an alarm.
    mutating func takeLatePeak(of episode: AnomalyEpisode, in line: AlertLine, _ step: inout Step) {
        for (index, var entry) in lines[line].enumerated() where episode.score > entry.episode.score {
            guard let end = episode.endOfPeak(in: entry.episode, by: step.time), entry.isSame(episode),
                episode.end != nil || entry.episode.start < end,
                end <= entry.episode.end ?? entry.alert.through
            else { continue }
            if lines[line].contains(where: { $0.runsAcross(entry) || $0.isNearer(to: episode, than: entry) }) {
                continue
            }
            // The detector may have raised the alarm only when a missed breach ended.
            let isMissed = episode.isWatchedFault && episode.peak < entry.episode.start && entry.fate.written != nil
            entry.episode = entry.episode.with(
                start: isMissed && entry.mayBegin(with: episode, limits) ? episode.start : nil,
                peakOf: context.marked(episode, in: lines[line]), end: entry.episode.end)
            if entry.isOver, !episode.isWatchedFault {
                entry.alert.priority = max(entry.alert.priority, context.priority(of: entry, at: step.time))
            } else {
                rate(&entry, &step)
            }
            lines[line, index] = entry
            step.store(entry)
        }
    }

    /// Takes an owner's word that an alarm has a further fault, or ends without a recovery. Neither begins an alarm.
    mutating func take(turn: AnomalyEpisode, _ step: inout Step) {
        let line = AlertLine(turn)
        if turn.ending != nil { lines.note(ending: turn, limits) }
        for (index, var entry) in lines[line].enumerated() {
            guard entry.explain(by: turn) || entry.take(further: turn, at: step.time) else { continue }
            if turn.isFurther, incidents.hides(turn, of: entry, context, step) { entry.fate = .unwanted }
            keep(entry, at: index, &step)
        }
    }

    /// Stores a changed alarm, and tells the receivers what they are owed.
    mutating func keep(_ changed: AlertEntry, at index: Int, isNews: Bool = false, _ step: inout Step) {
        var entry = changed
        rate(&entry, isNews: isNews, &step)
        lines[AlertLine(entry.episode), index] = entry
        step.store(entry)
    }

    /// Notes evidence, which no receiver is told of.
    mutating func mark(at index: Int, in line: AlertLine, _ change: (inout AlertEntry) -> Void) {
        change(&lines[line, index])
    }

    /// Ends an alarm that no reading ends.
    mutating func end(
        _ entry: AlertEntry, at time: Instant, because why: Ending, saying closing: Finding.Closing? = nil,
        _ step: inout Step
    ) {
        hear(entry.ended(at: time, because: why, saying: closing), .store, &step)
    }

    /// Takes up the stored alerts, which another sender may have written.
    mutating func restore(_ alerts: [Alert], isCopy: Bool, _ step: inout Step) {
        stored.restore(alerts, isCopy: isCopy, to: &lines, &incidents, &context, &step)
        for over in lines.endedTwins(of: alerts, at: step.time) { hear(over, .store, &step) }
    }

    mutating func editIncidents(_ change: (inout IncidentBook, inout AlarmLines, AlarmContext) -> Void) {
        change(&incidents, &lines, context)
    }

    // MARK: What is sent

    /// The episodes that have waited long enough for an incident. Pass each to `release`.
    mutating func takeDue(_ step: Step) -> [HeldEpisode] {
        let due = lines.takeHeld(dueAt: step.moment)
        return due.count > 1 ? parts.ranked(due, step) : due
    }

    mutating func release(_ one: HeldEpisode, _ step: inout Step) {
        for start in lines.links(after: one) where !resume(from: start, in: one.line, &step) { break }
        guard !resume(from: one.start, in: one.line, &step),
            let index = lines[one.line].firstIndex(where: { $0.fate == .held && $0.episode.start == one.start })
        else { return }
        var entry = lines[one.line, index]
        defer { lines[one.line, index] = entry }
        rate(&entry, &step)
        let hold = hold(on: entry, step)
        let fate = hold?.fate ?? .told
        entry.fate = fate.entryFate
        guard fate != .muted else { return step.store(muted: entry) }
        step.store(entry.written(fate))
        if case .leader = hold {
            entry.isPart = true
            step.effects.append(.note(.joined(entry.written(fate))))
        }
        follow(entry, isNews: true, &step)
    }

    /// Merges the unreported episode with this start into the alarm that it continues, if there is one.
    private mutating func resume(from start: Instant, in line: AlertLine, _ step: inout Step) -> Bool {
        let entries = lines[line]
        // A silence that was cancelled has the start of the one that follows it.
        let unsent = entries.indices.filter { entries[$0].isUnsent && entries[$0].episode.start == start }
        let index = unsent.first { !entries[$0].alert.isVoid } ?? unsent.first
        guard limits.sameWithin > 0, let index else { return false }
        let all = entries.indices.filter { $0 != index && entries[$0].mayTake(entries[index], context, step) }
        guard let old = entries[index].taker(among: all, of: entries) else { return false }
        var entry = entries[old]
        if entry.fate == .muted, context.pauses.owes(entry) { entry.alert.deferred = entry.alert.through }
        entry.take(entries[index], step)
        lines.remove(at: index, in: line)
        keep(entry, at: old < index ? old : old - 1, isNews: !entries[old].isOne(with: entries[index]), &step)
        return true
    }

    /// Updates the alert's priority, which never falls.
    private mutating func rate(_ entry: inout AlertEntry, isNews: Bool = false, _ step: inout Step) {
        let old = entry.alert.priority
        entry.alert.priority = max(old, context.priority(of: entry, at: step.time))
        let hasRisen = entry.alert.priority > old
        incidents.follow(entry)
        if case .member(let id) = entry.fate, hasRisen { incidents.raise(id, to: entry.alert.priority, context, &step) }
        let isAdmitted = admit(&entry, isNews: isNews && (entry.isPart || context.pauses.haveLost(entry)), &step)
        follow(entry, isNews: isNews || isAdmitted || hasRisen, hasRisen: hasRisen, &step)
    }

    /// Lets an alarm go to the receivers once nothing holds it back.
    /// - Parameter isNews: It may be sent although it is over.
    /// - Returns: Whether its fate changed.
    private func admit(_ entry: inout AlertEntry, isNews: Bool = false, _ step: inout Step) -> Bool {
        // An alarm that ends is sent only if it has just lasted long enough.
        let mayBeDue =
            !entry.isOver || isNews || context.pauses.owes(entry, by: step.time)
            || (entry.fate == .unwanted && !entry.isPart && !context.settings.filter.after.isEmpty)
        guard entry.fate == .unwanted || entry.fate == .muted, mayBeDue, hold(on: entry, step) == nil else {
            return false
        }
        (entry.fate, entry.touched) = (.told, entry.isOver ? step.moment : entry.touched)
        step.store(entry.written(.told))
        return true
    }

    /// A logger may send its present reading first. A fault from before a pause then joins an alarm that the pause holds.
    mutating func admit(_ fault: AnomalyEpisode, _ step: inout Step) {
        guard fault.kind == .anomaly, !context.isPaused(Alert(fault, fate: .unwanted), at: step.time) else { return }
        let line = AlertLine(fault)
        for (index, entry) in lines[line].enumerated() where entry.isSame(fault) && entry.fate.written != nil {
            if entry.fate != .told, hold(on: entry, step)?.fate == .muted { lines[line, index].fate = .told }
            step.changes.append(.unpaused(lines[line, index], fault, isNews: entry.fate != .told))
        }
    }

    private func hold(on entry: AlertEntry, _ step: Step) -> Hold? {
        let alarm = context.alarm(of: entry.written(entry.fate.written ?? .unwanted))
        let heard = step.time.advanced(byMicroseconds: entry.knownSince.microseconds(since: step.moment))
        return context.holds(at: step.time).first(on: alarm, heard: heard, isOwn: !entry.isRestored) {
            parts.leader(of: entry, step)
        }
    }

    private func follow(_ entry: AlertEntry, isNews: Bool = false, hasRisen: Bool = false, _ step: inout Step) {
        guard entry.fate == .told else { return }
        step.changes.append(.alarm(entry, line: lines[AlertLine(entry.episode)], isNews: isNews, hasRisen: hasRisen))
    }

    /// Looks at the active and the owed alarms, because holds end and some priorities rise with time alone.
    mutating func review(isRating: Bool, _ step: inout Step) {
        for line in isRating ? lines.keys.sorted() : lines.active {
            for (index, var entry) in lines[line].enumerated() where !entry.isOver || context.pauses.owes(entry) {
                if isRating, context.priority(of: entry, at: step.time) > entry.alert.priority {
                    keep(entry, at: index, &step)
                    continue
                }
                let isNews = entry.isOver && entry.fate != .told
                if admit(&entry, &step) { lines[line, index] = entry }
                follow(entry, isNews: isNews, &step)
            }
        }
        if !isRating { incidents.review(context, &step) }
    }

    /// Drops what ended too long ago for a poll to return it. The ends in the `closing` lines have yet to be told.
    mutating func forgetOver(closing: Set<AlertLine>, _ step: Step) {
        let old = step.moment.advanced(byMicroseconds: -2 * limits.lookBack - limits.sameWithin)
        let dropped = lines.keep { [parts, pauses = context.pauses, incidents] in
            !$0.isOver || $0.touched >= old || parts.awaitsLeader($0, closing: closing) || pauses.owes($0)
                || incidents.isPolled($0)
        }
        bygone.note(dropped, limits)
    }
}
