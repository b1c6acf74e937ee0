import Core
package import Detection
package import Ports
package import Telemetry

/// Keeps alarms in line with what their sources report (docs/develop/decisions/0067).
extension AlertCore {
    /// Like `handle`, for one look of any source. Call it every few seconds.
    package mutating func handle(reportOf source: some ConditionSource, now: Moment, at time: Instant) -> [Effect] {
        var step = Step(moment: now, time: time)
        take(source, &step)
        return step.effects + handle(.tick, now: now, at: time)
    }

    /// - Parameter round: Counts the questions.
    package func peerAlarms(of kind: PeerGroup.Kind, round: Int = 0) -> [PeerAlarm] {
        let active = entries(of: PeerSource([], of: kind).strand).filter { !$0.isOver }
        return PeerSource.question(about: active.map(\.alert), round: round)
    }

    func entries(of strand: AnomalyEpisode.Strand) -> [AlertEntry] {
        reportedLines[strand, default: []].flatMap { lines[$0] ?? [] }.sorted { $0.episode.id < $1.episode.id }
    }

    mutating func take(_ source: some ConditionSource, _ step: inout Step) {
        guard isSender else { return }
        let active = entries(of: source.strand).filter { !$0.isOver }
        let scene = AlarmScene(
            active: Dictionary(active.map { ($0.episode.series, $0.alert) }) { $1 }, settings: settings, names: names,
            valueLimits: valueLimits, time: step.time)
        for entry in active { note(source.absence(of: alarm(of: entry.alert), in: scene), of: entry, &step) }
        for condition in source.conditions(in: scene) {
            if let every = condition.wordsEvery {
                if hasPolled { take(standing: condition.alert, wordsEvery: every, &step) }
            } else {
                hear(condition.alert.episode, .live, priority: condition.alert.priority, &step)
            }
        }
    }

    private mutating func note(_ absence: Absence?, of entry: AlertEntry, _ step: inout Step) {
        let line = AlertLine(entry.episode)
        guard let index = lines[line]?.firstIndex(of: entry) else { return }
        // An owner learns from the store what its devices had. Starling's own troubles need no store.
        let informed = line.kind.isOfDevice ? answersSince ?? step.moment : Moment(microseconds: .min)
        let since = max(entry.missingSince ?? step.moment, informed)
        lines[line]?[index].missingSince = absence == nil ? nil : since
        guard let absence, step.moment.microseconds(since: since) >= absence.patience else { return }
        end(entry, at: step.time.advanced(byMicroseconds: -absence.patience), because: absence.why, &step)
    }

    private mutating func take(standing new: Alert, wordsEvery: Int64, _ step: inout Step) {
        let line = AlertLine(new.episode)
        let entries = Array((lines[line] ?? []).enumerated())
        guard entries.contains(where: { !$0.element.isOver }) else { return begin(standing: new, in: line, &step) }
        for (index, var entry) in entries where !entry.isOver && new.priority >= entry.alert.priority {
            let isStale =
                new.episode.reason != entry.episode.reason
                && step.moment.microseconds(since: entry.touched) >= wordsEvery
            guard isStale || new.priority > entry.alert.priority else { continue }
            // The peak of a trouble tells which silences it explains, so only a rise moves it.
            entry.episode =
                line.kind.isOfDevice || new.priority > entry.alert.priority
                ? entry.episode.with(peakOf: new.episode, end: nil) : entry.episode.with(reason: new.episode.reason)
            (entry.alert.priority, entry.touched, entry.present) = (new.priority, step.moment, nil)
            keep(entry, at: index, &step)
        }
    }

    /// A condition that is soon back at the same priority continues its alarm.
    private mutating func begin(standing new: Alert, in line: AlertLine, _ step: inout Step) {
        let earlier = (lines[line] ?? []).enumerated().filter { _, old in
            let pause = step.time.microseconds(since: old.episode.end ?? step.time)
            return old.episode.id == new.id
                || old.alert.priority == new.priority && (0..<limits.sameWithin).contains(pause)
        }
        guard case (let index, var entry)? = earlier.max(by: { $0.element.alert.through < $1.element.alert.through })
        else { return begin(new, in: line, .live, isApart: true, &step) }
        var back = new
        (back.through, back.times) = (entry.end(notBefore: new.through), min(entry.alert.times, .max - 1) + 1)
        (entry.alert, entry.touched, entry.missingSince) = (entry.alert.joined(with: back), step.moment, nil)
        keep(entry, at: index, &step)
    }

    /// Stores a changed alarm, and tells the receivers what they are owed.
    mutating func keep(_ changed: AlertEntry, at index: Int, _ step: inout Step) {
        var entry = changed
        rate(&entry, &step)
        lines[AlertLine(entry.episode)]?[index] = entry
        if let fate = entry.fate.written { write(entry.written(fate)) }
    }

    /// Ends an alarm that no reading ends.
    /// - Parameter words: What released clients expect at the end of its reason.
    mutating func end(
        _ entry: AlertEntry, at time: Instant, because why: Ending, saying words: String = "", _ step: inout Step
    ) {
        var episode = entry.episode.with(end: entry.end(notBefore: time))
            .with(reason: ReasonText.withoutEnding(entry.episode.reason) + words)
        episode.ending = why == .recovered ? nil : why
        hear(episode, .store, &step)
    }

    // MARK: Turns

    /// Takes an owner's word that an alarm has a further fault, or ends without a recovery. Neither begins an alarm.
    mutating func take(turn: AnomalyEpisode, _ step: inout Step) {
        let line = AlertLine(turn)
        if turn.ending != nil, endings[line] != nil || endings.count < limits.entriesMax {
            endings[line] = (endings[line, default: []].filter { $0.id != turn.id } + [turn]).suffix(limits.endingsMax)
        }
        for (index, var entry) in (lines[line] ?? []).enumerated() {
            guard entry.explain(by: turn) || entry.take(further: turn, at: step.time) else { continue }
            // An incident's message names no state, and comes again after *Seen* only if its priority rises.
            if turn.isFurther, let id = entry.incident,
                priority(of: entry, at: step.time) <= fleets[id]?.alert.priority ?? .high,
                turn.namesState || handled[id]?.acknowledgement != nil
            {
                entry.fate = .unwanted
            }
            keep(entry, at: index, &step)
        }
    }

    /// Notes the newest values of the series with an alarm, for reminders.
    package mutating func note(_ rows: [LiveReading]) {
        guard entriesCount > 0 else { return }
        for row in LiveReading.rows(rows, of: lines.keys.map(\.series)) where !row.metric.isSilent {
            newest[row.series] = row.metric
        }
    }
}

extension AlertEntry {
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
    fileprivate mutating func take(further fault: AnomalyEpisode, at time: Instant) -> Bool {
        guard fault.isFurther, !isOver, isSame(fault), fault.start >= alert.through,
            fault.start > alert.news?.start ?? .distantPast,
            fault.namesState || alert.what != .limit || AlarmLimit.priority(of: fault.model) ?? .low >= alert.priority
        else { return false }
        alert.news = Alert.News(start: fault.start, heard: time)
        episode = episode.with(peakOf: fault.outranks(episode) ? fault : nil, end: nil)
        episode.limitSince = fault.limitSince ?? episode.limitSince
        present = fault
        return true
    }
}
