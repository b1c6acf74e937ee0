import Core
package import Ports
package import Telemetry

/// Handles the faults of watched series (docs/develop/decisions/0042).
///
/// The store orders readings by their times, which mislead after a clock went back. So the owner's word, through the
/// live feed, decides whether such a fault lasts now. The store decides only when that word is missing.
extension AlertCore {
    mutating func hearLive(_ episode: AnomalyEpisode, _ step: inout Step) {
        let line = AlertLine(episode)
        let entries = lines[line] ?? []
        let open = entries.last { !$0.isOver && !$0.episode.isOnOtherSide(of: episode) }
        if let end = episode.end {
            guard let open, open.standing?.start == episode.start, !open.isSame(episode) || open.isPast(episode) else {
                return hear(episode, .live, &step)
            }
            let through = open.alert.through
            let ended = episode.with(
                id: open.episode.id, start: through, end: max(end, through.advanced(byMicroseconds: 1)))
            return hear(ended, .live, &step)
        }
        // A device's silence, too, may seem to lie before the last one.
        let isBehind =
            episode.kind == .silence
            && entries.contains { $0.isOver && (episode.start < $0.episode.start || $0.endsInFuture(step.time)) }
        guard episode.isWatchedFault || isBehind || isWatched(device: episode) else {
            return hear(episode, .live, &step)
        }
        endOtherSide(of: episode, among: entries, &step)
        let ended = entries.filter { $0.isOver && $0.isSame(episode) }
        let past = ended.filter { !$0.endsInFuture(step.time) }
        if let open, !ended.isEmpty {
            hear(episode.with(id: open.episode.id, start: open.alert.through, end: nil), .live, &step)
        } else if !ended.isEmpty {
            guard past.allSatisfy({ step.moment.microseconds(since: $0.touched) > limits.feedLagMax }) else { return }
            // The fault returns after the alarms that seem to cover it, and has a start of its own among the others.
            // A store refuses an alarm that starts at the very time of its device's deletion.
            var start = past.reduce(episode.start) {
                max($0, $1.episode.end?.advanced(byMicroseconds: $1.episode.ending == .deleted ? 1 : 0) ?? $0)
            }
            while entries.contains(where: { $0.alert.through == start || $0.episode.start == start }) {
                start = start.advanced(byMicroseconds: 1)
            }
            let isOwn = start == episode.start && !entries.contains { $0.episode.id == episode.id }
            let id = isOwn ? episode.id : episode.id.with(start.microseconds)
            begin(Alert(episode.with(id: id, start: start, end: nil), fate: .unwanted), in: line, .live, &step)
        } else {
            hear(episode, .live, &step)
        }
        for (index, entry) in (lines[line] ?? []).enumerated()
        where !entry.isOver && !entry.episode.isOnOtherSide(of: episode) {
            lines[line]?[index].standing = AlertEntry.Standing(start: episode.start, at: step.moment)
        }
    }

    private func isWatched(device silence: AnomalyEpisode) -> Bool {
        silence.kind == .silence
            && ([silence.series.metric] + silence.types).contains {
                !valueLimits.limits(of: Series(device: silence.series.device, metric: $0)).isEmpty
            }
    }

    /// Ends an older fault on the other side of the limits. The store shows no end if its readings are unscored.
    private mutating func endOtherSide(of episode: AnomalyEpisode, among entries: [AlertEntry], _ step: inout Step) {
        for entry in entries
        where !entry.isOver && entry.episode.isOnOtherSide(of: episode) && !stands(entry, at: step.moment) {
            let through = entry.alert.through
            guard step.time.microseconds(since: through) > limits.standsFor else { continue }
            let end = max(episode.start, episode.peak, through.advanced(byMicroseconds: 1))
            hear(entry.episode.with(start: through, end: end), .live, &step)
        }
    }

    mutating func hearStored(_ episode: AnomalyEpisode, _ source: EpisodeSource = .store, _ step: inout Step) {
        guard episode.ending == nil else { return take(turn: episode, &step) }
        let line = AlertLine(episode)
        var episode = episode
        // Readings from before the clock went back end no present fault, and repeat none before their time.
        if episode.isWatchedFault {
            let (soon, far) = (ReadingAge.aheadMin, Alert.aheadMax)
            let start = episode.start.microseconds(since: step.time)
            let end = (episode.end ?? episode.start).microseconds(since: step.time)
            if start > soon ? start <= far : end > soon && end <= far, isNew(episode) { return }
            if start <= soon, end > soon, !isDisowned(episode, step) {
                episode = episode.with(end: nil)
            }
            doubtLastWords(about: episode)
        }
        if let end = episode.end,
            lines[line]?.contains(where: {
                (stands($0, at: step.moment) || $0.isSeen(after: end)) && $0.isSame(episode)
            }) == true
        {
            takeLatePeak(of: episode, in: line, &step)
            // A later fault of the owner's does not make an earlier one last.
            if lines[line]?.contains(where: { ($0.isOver || $0.isPast(episode)) && $0.isSame(episode) }) == false {
                hear(episode.with(end: nil), source, &step)
            }
        } else {
            hear(episode, source, &step)
        }
        guard let since = episode.limitSince else { return }
        for (index, var entry) in (lines[line] ?? []).enumerated()
        where entry.episode.limitSince ?? .distantPast < since && entry.isSame(episode) {
            entry.episode.limitSince = since
            lines[line]?[index] = entry
            if let fate = entry.fate.written { write(entry.written(fate)) }
        }
    }

    /// Whether the episode's alarm has waited in vain for an owner to confirm it.
    private func isDisowned(_ episode: AnomalyEpisode, _ step: Step) -> Bool {
        lines[AlertLine(episode)]?.contains {
            !$0.isOver && $0.isSame(episode)
                && step.moment.microseconds(since: $0.standing?.at ?? $0.knownSince) >= 2 * limits.standsFor
        } == true
    }

    /// The sender before may have told of this end, and of more, while it could not store its messages.
    private mutating func doubtLastWords(about episode: AnomalyEpisode) {
        guard let end = episode.end, end < sendingSince else { return }
        for entry in lines[AlertLine(episode)] ?? []
        where entry.isSame(episode) && !entry.isPast(episode)
            && sendingSince.microseconds(since: end) >= entry.alert.offDelay
        {
            outbox.conversations.doubtEnd(of: entry.episode.id)
        }
    }

    /// Ends the silences of series that no limit covers any more, once their owners have stopped repeating them.
    /// It also ends the alarms of series whose readings are dropped.
    mutating func endUnwatched(_ step: inout Step) {
        for entry in lines.keys.filter(isDropped).sorted().flatMap({ lines[$0] ?? [] }) where !entry.isOver {
            end(entry, at: step.time, because: .unwatched, &step)
        }
        for line in lines.keys.filter({ $0.strand == .silenceOfSeries && valueLimits.limits(of: $0.series).isEmpty })
            .sorted()
        {
            for entry in lines[line] ?? [] where !entry.isOver && !stands(entry, at: step.moment) {
                guard entry.episode.finding.kind == .silence else { continue }
                end(entry, at: step.time, because: .unwatched, saying: ReasonText.unwatchedSuffix, &step)
            }
        }
    }

    func isDropped(_ line: AlertLine) -> Bool { line.kind == .anomaly && names.roles.role(of: line.series) == .dropped }

    private func stands(_ entry: AlertEntry, at now: Moment) -> Bool {
        !entry.isOver && entry.standing.map { now.microseconds(since: $0.at) < limits.standsFor } == true
    }

    /// The ends of alarms that no owner confirms and a live row contradicts. The store does not show them if the reading is
    /// unscored, or lies before the alarm because the clock went back.
    package func ends(shownBy rows: [LiveReading], now: Moment) -> [AnomalyEpisode] {
        guard entriesCount > 0 else { return [] }
        return LiveReading.rows(rows, of: lines.keys.map(\.series)).flatMap { row in
            AlertLine.ended(by: row).flatMap { lines[$0] ?? [] }.compactMap { entry -> AnomalyEpisode? in
                let (through, time) = (entry.alert.through, row.metric.time)
                guard !entry.isOver, !stands(entry, at: now),
                    entry.episode.isWatchedFault || isWatched(device: entry.episode),
                    time > through
                        || (entry.episode.isWatchedFault && through.microseconds(since: time) > ReadingAge.lateMin)
                else { return nil }
                return entry.episode.with(start: through, end: entry.end(notBefore: time))
            }
        }
    }

    /// Hears the faults that no alarm has taken yet, and marks those that one has by now.
    mutating func take(faults: [AnomalyEpisode], _ step: inout Step) {
        for fault in faults.sorted(by: { ($0.start, $0.id) < ($1.start, $1.id) }) {
            if fault.isTurn { take(turn: fault, &step) }
            guard fault.ending == nil else {
                outbox.writes.add(taken: fault)
                continue
            }
            hearStored(fault, .store, &step)
            tell(beforeRepair: fault, &step)
            // A fault whose end is not stored yet only seems to reach into the later alarms of its series.
            let alarms = (lines[AlertLine(fault)] ?? []).filter {
                let later = $0.episode.start.microseconds(since: fault.start)
                return $0.isSame(fault) && (fault.end != nil || later <= ($0.isOver ? 0 : limits.feedLagMax))
            }
            if !alarms.isEmpty, alarms.allSatisfy(isWritten) { outbox.writes.add(taken: fault) }
        }
    }

    /// A logger may send its present reading first. A fault from before a repair then joins an alarm that the repair
    /// already holds back. Or it is more urgent than all that the receivers have heard of the alarm.
    private mutating func tell(beforeRepair fault: AnomalyEpisode, _ step: inout Step) {
        guard fault.kind == .anomaly, !isPaused(Alert(fault, fate: .unwanted), at: step.time) else { return }
        for (index, var entry) in (lines[AlertLine(fault)] ?? []).enumerated() where entry.isSame(fault) {
            let told = outbox.conversations[entry.episode.id].values.flatMap(\.messages).filter { !$0.key.event.isEnd }
            let isRise = told.compactMap(\.priority).max() ?? .high < AlarmLimit.priority(of: fault.model) ?? .low
            let hold =
                isRise ? pauses.hold(on: Alarm(entry.alert), isKnown: true, at: step.time) : hold(on: entry, step)
            guard entry.fate.written != nil, case .repair? = hold else { continue }
            let isNews = exchange(&entry.fate, with: .told) != .told || isRise
            lines[AlertLine(fault)]?[index] = entry
            write(entry.written(.told))
            follow(entry, isNews: isNews, under: Pauses(), &step)
        }
    }

    private func isWritten(_ entry: AlertEntry) -> Bool {
        guard case .member(let id) = entry.fate else { return entry.fate != .held }
        return fleets[id]?.tellAt == nil
    }
}
