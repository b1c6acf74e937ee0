import Core
import Ports
import Telemetry

/// Tells the book what a poll shows of limits, silences and learned alarms. The live feed overrules it.
struct StoreIntake {
    let look: AlertPoll
    let watch: StoreWatch
    let word: OwnersWord

    func take(_ book: inout AlarmBook, _ step: inout Step) {
        for turn in look.episodes + look.faults + look.followed.sorted(by: { $0.key < $1.key }).flatMap(\.value)
        where turn.ending != nil { FeedIntake.take(turn: turn, &book, &step) }
        guard watch.hasRestored else { return }
        if let back = watch.returnedAt { FaultRecords.holdRecoveries(after: back, &book, step) }
        FaultRecords.noteProven(in: look, &book)
        // The records after an end that was too early are no return of its alarm.
        FaultRecords.correctEnds(by: look, &book, &step)
        for fault in (look.faults + look.episodes).filter(word.isOfPresentBreach).sorted(by: { $1.isBefore($0) }) {
            FaultRecords.extendActive(backTo: fault, by: word, &book, &step)
        }
        guard look.request.isFull else { return takeFaults(&book, &step) }
        // Do this first, so that incident members are not mistaken for separate episodes.
        for (id, episodes) in look.followed.sorted(by: { $0.key < $1.key }) {
            follow(id, episodes, &book, &step)
        }
        let cut = look.cut(book.limits.cutMargin)
        let untaken = Dictionary(grouping: look.faults.filter { $0.limitSince != nil }, by: \.series)
        for var episode in look.episodes.sorted(by: { $0.isBefore($1) })
        where episode.start < look.request.to || episode.end == nil {
            // The window shows only the last part of a long upload, so its records must begin the alarm.
            let line = book.lines[AlertLine(episode)]
            let awaitsRecord = untaken[episode.series]?.contains { record in
                episode.overlaps(record)
                    && (line.isEmpty ? record.start < cut : line.allSatisfy { $0.isOver && $0.isFar(from: record) })
            }
            if episode.end != nil, awaitsRecord == true { continue }
            // While a fault stands, only a new record moves its `limitSince`. A clock that went back meets old ones.
            if let since = episode.limitSince,
                book.lines[AlertLine(episode)].contains(where: { $0.stood(before: since) })
            {
                episode.limitSince = nil
            }
            let isCut = episode.kind == .anomaly && episode.start < cut
            hear(episode, isCut ? .storeCut : .store, &book, &step)
            // A sender that began in a store outage has heard only the later readings of a learned alarm. That may
            // since have returned and broken a limit.
            if !episode.isWatchedFault, episode.ending == nil,
                !line.contains(where: { $0.episode.isWatchedFault && $0.isSame(episode) && !$0.isPast(episode) })
            {
                FaultRecords.extendAlarm(backTo: episode, &book, &step)
            }
        }
        takeFaults(&book, &step)
        book.editIncidents { $0.take(look, in: &$1, $2, &step) }
        Removals.endAlarms(by: look, &book, &step)
        word.endWhatIsOver(&book, &step)
        word.partBreaches(&book, &step)
    }

    private func hear(
        _ episode: AnomalyEpisode, _ source: EpisodeSource = .store, isUntaken: Bool = false, _ book: inout AlarmBook,
        _ step: inout Step
    ) {
        guard episode.ending == nil, !word.awaits(episode) else { return }
        let line = AlertLine(episode)
        // A timer has broken a limit with a reading that is stored as a learned anomaly, so the store sees no swing after it.
        if episode.limitSince == nil, episode.start < episode.peak,
            book.lines[line].contains(where: { $0.episode.id == episode.id && $0.episode.isOnOtherSide(of: episode) })
        {
            return
        }
        if giveLength(toCancelled: episode, &book, &step) { return }
        if word.isBygone(episode, isUntaken: isUntaken, in: book) { return }
        if watch.foreseen.explain(episode), case let active = book.lines[line].filter({ !$0.isOver }),
            active.isEmpty ? !word.isBreached(line) : active.allSatisfy({ $0.episode.isOnOtherSide(of: episode) })
        {
            return
        }
        // A new sender does not know how far the records of an alarm have reached.
        if !isUntaken, book.lines[line].contains(where: { $0.isFar(from: episode) && $0.episode.overlaps(episode) }) {
            return
        }
        var episode = word.lasts(episode) ? episode.with(end: nil) : episode
        if word.hasFalseEnd(episode) {
            let met = book.lines[line].filter { $0.isSame(episode) }
            // The owner joins it to the present breach in its next round. Only a pause that holds that back must not hide it.
            if met.isEmpty, !word.overdue.contains(episode.series),
                !book.lines[line].contains(where: { !$0.isOver && $0.fate == .muted })
            {
                return
            }
            if !met.isEmpty, met.allSatisfy({ !$0.isOver }) { episode.end = nil }
        }
        // Each part of an upload takes its own first reading for the start of the breach.
        if episode.provenEnd == nil, let since = book.lines.provenStart(of: episode) { episode.limitSince = since }
        if let since = episode.limitSince,
            let known = book.lines[line].first(where: {
                ($0.isProven
                    ? episode.end != nil : $0.alert.corrections > 0 && (!isUntaken || word.confirmsStart(of: $0)))
                    && !$0.endsInFuture(step.time)
                    && $0.episode.model == episode.model && $0.isSame(episode)
            })
        {
            episode.limitSince = min(since, known.episode.limitSince ?? since)
        }
        guard let present = withoutFuture(episode, book, &step) else { return }
        episode = present
        if let end = episode.end,
            book.lines[line].contains(where: {
                $0.isSame(episode) && word.denies(end, of: $0, book.context, step)
                    && nextSilence(of: $0, after: end) == nil
            })
        {
            book.takeLatePeak(of: episode, in: line, &step)
            // A later fault of the owner's does not make an earlier one last.
            if !book.lines[line].contains(where: { ($0.isOver || $0.isPast(episode)) && $0.isSame(episode) }) {
                book.hear(episode.with(end: nil), source, &step)
            }
        } else {
            hearWithReturn(episode, source, &book, &step)
        }
        takeLimitSince(of: episode, &book, &step)
    }

    /// Ends a silence and begins the next in one step. A return that is only held would be lost with this sender, and its
    /// successor would tell of a recovery.
    private func hearWithReturn(
        _ episode: AnomalyEpisode, _ source: EpisodeSource, _ book: inout AlarmBook, _ step: inout Step
    ) {
        let line = AlertLine(episode)
        let later = book.lines[line].compactMap { entry in
            episode.end.flatMap { !entry.isOver && entry.isSame(episode) ? nextSilence(of: entry, after: $0) : nil }
        }
        book.hear(episode, source, &step)
        guard let next = later.first, next.start > episode.start else { return }
        hear(next, source, &book, &step)
        book.release(HeldEpisode(line: line, start: next.start, until: step.moment), &step)
    }

    /// The silence that the owner repeats, if that is a later one which this poll has too. It is the alarm's return.
    private func nextSilence(of entry: AlertEntry, after end: Instant) -> AnomalyEpisode? {
        guard entry.episode.kind == .silence, entry.alert.through < end, let start = entry.standing?.start, end <= start
        else { return nil }
        return look.episodes.first { $0.start == start && AlertLine($0) == AlertLine(entry.episode) }
    }

    /// Readings from before the clock went back end no present fault, and repeat none before their time.
    /// - Returns: nil for an episode that is not due yet.
    private func withoutFuture(_ episode: AnomalyEpisode, _ book: AlarmBook, _ step: inout Step) -> AnomalyEpisode? {
        let (line, soon, far) = (book.lines[AlertLine(episode)], ReadingAge.aheadMin, Alert.aheadMax)
        let start = episode.start.microseconds(since: step.time)
        let end = (episode.end ?? episode.start).microseconds(since: step.time)
        guard episode.isWatchedFault || line.contains(where: \.episode.isWatchedFault) else {
            return episode.kind == .anomaly && start <= 0 && end > far ? episode.with(end: nil) : episode
        }
        if start > soon ? start <= far : end > soon && end <= far, !line.contains(where: { $0.isSame(episode) }) {
            return nil
        }
        let lasts = start <= soon && end > soon && !isDisowned(episode, book, step)
        let present = lasts ? episode.with(end: nil) : episode
        doubtLastWords(about: present, book, &step)
        return present
    }

    /// See `CancelledSilences`.
    private func giveLength(toCancelled silence: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) -> Bool {
        guard silence.kind == .silence, let end = silence.end, silence.start < end else { return false }
        let same = book.lines[AlertLine(silence)].enumerated().filter { $1.alert.through == silence.start }
        guard case (let index, var entry)? = same.last, same.allSatisfy(\.element.alert.isVoid) else { return false }
        entry.episode.end = end
        book.editIncidents { incidents, _, _ in incidents.correct(entry, from: silence.start) }
        book.keep(entry, at: index, &step)
        return true
    }

    private func takeLimitSince(of episode: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        guard let since = episode.limitSince else { return }
        let line = AlertLine(episode)
        for (index, var entry) in book.lines[line].enumerated()
        where entry.episode.limitSince ?? .distantPast < since && entry.isSame(episode) {
            if since.microseconds(since: step.time) > Alert.aheadMax, entry.episode.limitSince ?? since <= step.time {
                continue
            }
            entry.episode.limitSince = since
            book.mark(at: index, in: line) { $0 = entry }
            book.editIncidents { incidents, _, _ in incidents.follow(entry) }
            if book.context.pauses.owes(entry) { book.keep(entry, at: index, &step) } else { step.store(entry) }
        }
    }

    /// Whether the episode's alarm has waited in vain for an owner to confirm it.
    private func isDisowned(_ episode: AnomalyEpisode, _ book: AlarmBook, _ step: Step) -> Bool {
        book.lines[AlertLine(episode)].contains {
            !$0.isOver && $0.isSame(episode)
                && step.moment.microseconds(since: $0.confirmed) >= 2 * book.limits.standsFor
        }
    }

    private func doubtLastWords(about episode: AnomalyEpisode, _ book: AlarmBook, _ step: inout Step) {
        guard let end = episode.end, end < book.context.sendingSince else { return }
        for entry in book.lines[AlertLine(episode)]
        where entry.isSame(episode) && !entry.isPast(episode)
            && book.context.sendingSince.microseconds(since: end) >= entry.alert.offDelay
        {
            step.changes.append(.doubted(entry.episode.id))
        }
    }

    /// Hears the faults that no alarm has taken yet, and marks those that one has by now.
    private func takeFaults(_ book: inout AlarmBook, _ step: inout Step) {
        for fault in look.faults.sorted(by: { $0.isBefore($1) }) {
            if fault.isFurther { book.take(turn: fault, &step) }
            guard fault.ending == nil else {
                step.changes.append(.taken(fault))
                continue
            }
            if word.awaitsRest(of: fault, in: book, at: step.time) {
                book.editIncidents { _, lines, _ in lines.withdraw(heldFor: fault) }
                continue
            }
            FaultRecords.beginIfCovered(fault, &book, &step)
            let dated = book.context.unpaused(fault, at: step.time)
            hear(dated, isUntaken: true, &book, &step)
            FaultRecords.extendAlarm(backTo: dated, &book, &step)
            FaultRecords.noteReach(of: dated, &book, &step)
            book.admit(dated, &step)
            FaultRecords.noteBeginning(of: fault, &book, &step)
            // A fault whose end is not stored yet only seems to reach into the later alarms of its series.
            let alarms = book.lines[AlertLine(fault)].filter {
                let later = $0.episode.start.microseconds(since: fault.start)
                return $0.isSame(fault) && (fault.end != nil || later <= ($0.isOver ? 0 : book.limits.feedLagMax))
            }
            let isWritten = alarms.allSatisfy {
                $0.fate != .held && $0.incident.flatMap { book.incidents.all[$0] }?.tellAt == nil
            }
            if !alarms.isEmpty, isWritten { step.changes.append(.taken(fault)) }
        }
        FaultRecords.correctEnds(by: look, &book, &step)
        FaultRecords.recount(by: look, &book, &step)
    }

    // MARK: Alerts older than the poll window

    private func follow(
        _ id: AlertID, _ episodes: [AnomalyEpisode], _ book: inout AlarmBook, _ step: inout Step
    ) {
        for episode in episodes.sorted(by: { $0.isBefore($1) }) { hear(episode, .store, &book, &step) }
        if let fleet = book.incidents.all[id] {
            book.editIncidents { incidents, _, _ in incidents.complete(id) }
            guard !look.partial.contains(id) else { return }
            let known = Set(episodes.map(AlertLine.init))
            for member in fleet.open.sorted(by: { ($0.start, $0.line) < ($1.start, $1.line) })
            where member.start < look.request.from && !known.contains(member.line) {
                miss(in: member.line, &book, &step) { $0.firstStart == member.start }
            }
            return
        }
        guard episodes.isEmpty else { return }
        for line in book.lines.keys where book.lines[line].contains(where: { $0.episode.id == id && !$0.isOver }) {
            return miss(in: line, &book, &step) { $0.episode.id == id }
        }
    }

    /// Handles an open episode missing from the store: its readings were deleted or are not stored yet.
    private func miss(in line: AlertLine, _ book: inout AlarmBook, _ step: inout Step, where isIt: (AlertEntry) -> Bool)
    {
        guard let index = book.lines[line].firstIndex(where: { isIt($0) && !$0.isOver }) else { return }
        let entry = book.lines[line, index]
        // The alarm of a value that still holds may have returned at a time without a reading.
        let since = word.isBreached(line) ? step.moment : entry.missingSince ?? step.moment
        book.mark(at: index, in: line) { $0.missingSince = since }
        let silent = max(since, watch.answersSince ?? step.moment).advanced(byMicroseconds: book.limits.goneAfter)
        guard silent <= step.moment else { return }
        book.end(entry, at: step.time, because: .deleted, saying: .deletion, &step)
    }
}

extension AlertEntry {
    /// Whether the owner has seen the limit broken without a pause since before `time`.
    fileprivate func stood(before time: Instant) -> Bool {
        !isOver && episode.limitSince.map { $0 >= before?.episode.end ?? $0 } == true && standing?.start ?? time < time
    }
}
