import Core
import Detection
import Ports
import Telemetry

/// Polls the store.
extension AlertCore {
    mutating func look(_ step: inout Step) {
        guard !isLooking else { return }
        let isFull = step.moment >= lookAt
        guard isFull || ((hasTargets || !valueLimits.isEmpty) && step.moment >= mutesAt) else { return }
        isLooking = true
        let catchesUp = answersSince.map { step.moment < $0.advanced(byMicroseconds: limits.catchUpFor) } ?? true
        let from = step.time.advanced(byMicroseconds: -max(limits.lookBack, catchesUp ? limits.catchUpBack : 0))
        // The sender before may have died during an off-delay, and left a receiver without the end.
        let alertsFrom = from.advanced(byMicroseconds: hasRestored ? -limits.sameWithin : -limits.givenUpAfter)
        let to = step.time.advanced(byMicroseconds: limits.lookAhead)
        var request = AlertPoll.Request(
            isFull: isFull, from: from, to: to, alertsFrom: alertsFrom,
            followed: isFull ? followed(outside: from..<max(from, to)) : [], known: Set(fleets.keys))
        if isFull { request.unsettled = outbox.conversations.unsettled }
        if isFull, !held.isEmpty { request.doubt(among: lines.values.joined(), atMost: limits.followedMax) }
        step.effects.append(.look(request))
    }

    mutating func missLook(_ activeDevices: Int, _ step: inout Step) {
        isLooking = false
        answersSince = nil
        self.activeDevices = activeDevices
        hasPolled = true
        lookAt = max(lookAt, step.moment.advanced(byMicroseconds: limits.lookAgain))
        mutesAt = step.moment.advanced(byMicroseconds: limits.mutesEvery)
    }

    mutating func take(_ look: AlertPoll, _ step: inout Step) {
        isLooking = false
        guard isSender else { return }
        mutesAt = step.moment.advanced(byMicroseconds: limits.mutesEvery)
        recall(look, &step)
        for turn in look.episodes + look.faults where turn.ending != nil { take(turn: turn, &step) }
        guard look.request.isFull else {
            if hasRestored { take(faults: look.faults, &step) }
            return
        }
        // Poll again soon after the first poll or an outage: readings scored around then may be in neither the poll nor
        // the live feed.
        let usual = hasTargets ? limits.lookEvery : limits.lookEveryAlone
        lookAt = step.moment.advanced(byMicroseconds: answersSince == nil ? limits.lookAgain : usual)
        hasRestored = true
        answersSince = answersSince ?? step.moment
        activeDevices = look.activeDevices
        // Do this first, so that incident members are not mistaken for separate episodes.
        for (id, episodes) in look.followed.sorted(by: { $0.key < $1.key }) {
            follow(id, episodes, look, &step)
        }
        let cut = look.cut(limits.cutMargin)
        for var episode in look.episodes.sorted(by: Self.isBefore)
        where episode.start < look.request.to || episode.end == nil {
            // While a fault stands, only a new record moves its `limitSince`. A clock that went back meets old ones.
            if let since = episode.limitSince,
                lines[AlertLine(episode)]?.contains(where: { $0.stood(before: since) }) == true
            {
                episode.limitSince = nil
            }
            let isCut = episode.kind == .anomaly && episode.start < cut
            hearStored(episode, isCut ? .storeCut : .store, &step)
        }
        take(faults: look.faults, &step)
        let seen = max(look.request.from, look.cutAt ?? look.request.from)
        adoptMembers(&step)
        for id in fleets.values.filter({ $0.alert.episode.start >= seen }).map(\.alert.id) {
            fleets.edit(id) { $0.isWhole = true }
        }
        endAlarms(of: look.deleted, &step)
        endAlarms(ofRetired: look.retired, &step)
        endUnwatched(&step)
        for kind in PeerGroup.Kind.allCases { take(PeerSource(of: kind, in: names), &step) }
        rateOpen(&step)
        forgetOver(step)
    }

    private static func isBefore(_ one: Alert, _ other: Alert) -> Bool { isBefore(one.episode, other.episode) }

    private static func isBefore(_ one: AnomalyEpisode, _ other: AnomalyEpisode) -> Bool {
        (one.start, one.id) < (other.start, other.id)
    }

    // MARK: Restoring another sender's state

    mutating func recall(_ look: AlertPoll, _ step: inout Step) {
        if look.request.isFull { incidentShelvings = look.incidentShelvings }
        pauses = Pauses(mutes: look.mutes, shelvings: look.shelvings + incidentShelvings)
        handled = Dictionary(look.handled.map { ($0.id, $0) }) { first, _ in first }
        guard look.request.isFull else { return }
        hasPolled = true
        taken = Dictionary(look.alerts.map { ($0.id, $0.episode.series) }) { first, _ in first }
        let stored = Dictionary(look.alerts.map { ($0.id, $0) }) { first, _ in first }
        for message in look.told { outbox.learn(of: message, about: stored[message.key.alert], at: step.time) }
        for alert in look.alerts.sorted(by: Self.isBefore) { restore(alert, look.request, &step) }
        for delivery in look.deliveries { outbox.restore(delivery, &step) }
    }

    private mutating func restore(_ alert: Alert, _ request: AlertPoll.Request, _ step: inout Step) {
        if alert.cause == .system { causes = causes.filter { $0.id != alert.id } + [alert] }
        if alert.episode.kind == .fleet {
            restore(incident: alert, request, step)
            if isAwaitingEnd(alert) { follow(incident: alert, &step) }
            return
        }
        let line = AlertLine(alert.episode)
        var entries = lines[line] ?? []
        if let known = entries.firstIndex(where: { $0.episode.id == alert.id }) {
            if entries[known].fate == .held { entries[known].fate = alert.fate.entryFate }
            // Another sender reported this member alone, so its own row must end too.
            if case .member = entries[known].fate, alert.episode.end == nil {
                entries[known].fate = alert.fate.entryFate
                if entries[known].isOver { write(entries[known].written(alert.fate)) }
            }
            if entries[known].fate.written != nil, alert.fate == .told { entries[known].fate = .told }
            let wasOver = entries[known].isOver
            // The row may lag. Of equal scores, the sender has the newer words of a condition and the newer state.
            let own = entries[known].alert
            let isNewer = !line.strand.isInReadings || (own.episode.namesState && own.episode.outranks(alert.episode))
            entries[known].alert = isNewer ? alert.joined(with: own) : own.joined(with: alert)
            if entries[known].isOver, !wasOver { fleets.end(entries[known]) }
            lines[line] = entries
            return awaitEnd(of: entries[known].alert)
        }
        let entry = AlertEntry(alert, alert.fate.entryFate, touched: step.moment)
        awaitEnd(of: alert)
        // The stored alert replaces a held entry for the same episode with a different id.
        if let held = entries.firstIndex(where: { $0.fate == .held && $0.isSame(alert.episode) }) {
            entries[held] = entry
            lines[line] = entries
        } else {
            add(entry, to: line)
        }
    }

    /// Whether a target's last message about the alert is a start.
    private func isAwaitingEnd(_ alert: Alert) -> Bool {
        alert.episode.end != nil
            && outbox.conversations[alert.id].values.contains {
                $0.lastWord(ofAlarmOver: true)?.key.event.isEnd == false
            }
    }

    private mutating func awaitEnd(of alert: Alert) {
        guard isAwaitingEnd(alert) else { return }
        closing.insert(AlertLine(alert.episode))
        closingAt = .distantPast
    }

    /// Ends the alarms of deleted devices.
    private mutating func endAlarms(of deleted: [Tombstone], _ step: inout Step) {
        guard !deleted.isEmpty else { return }
        let times = Dictionary(deleted.map { ($0.device, $0.time) }, uniquingKeysWith: max)
        for (device, time) in times { fleets.bury(device, at: time) }
        for line in lines.keys.filter({ $0.kind.isOfDevice && times[$0.series.device] != nil }).sorted() {
            guard let time = times[line.series.device] else { continue }
            let deletedAt = step.moment.advanced(byMicroseconds: time.microseconds(since: step.time))
            for entry in lines[line] ?? [] where !entry.isOver {
                // A device's clock may be ahead.
                let margin = entry.knownSince < deletedAt ? Alert.aheadMax : 0
                guard entry.alert.through.microseconds(since: time) < margin else { continue }
                end(entry, at: time, because: .deleted, saying: ReasonText.deletedSuffix, &step)
            }
        }
    }

    /// Ends the alarms that began before their devices' long silence. No reading will end them.
    private mutating func endAlarms(ofRetired heard: [DeviceID: Instant], _ step: inout Step) {
        guard !heard.isEmpty else { return }
        for line in lines.keys.filter({ $0.kind.isOfDevice && heard[$0.series.device] != nil }).sorted() {
            let last = heard[line.series.device] ?? .distantPast
            for entry in lines[line] ?? []
            where !entry.isOver && entry.alert.through.microseconds(since: last) <= Alert.aheadMax {
                end(entry, at: step.time, because: .unwatched, saying: ReasonText.retiredSuffix, &step)
            }
        }
    }

    private mutating func restore(incident alert: Alert, _ request: AlertPoll.Request, _ step: Step) {
        guard let known = fleets[alert.id] else {
            var incident = FleetIncident(
                alert, lastEnd: alert.episode.end ?? alert.episode.start, tellAt: nil, joinedAt: step.moment)
            incident.isWhole = incident.isOver
            return fleets.add(incident)
        }
        // Another sender has reported the incident's end.
        if let end = alert.episode.end, !known.isOver {
            dismiss(known.open, of: alert.id, step)
            fleets.edit(alert.id) { ($0.alert.episode, $0.open) = (known.alert.episode.with(end: end), []) }
        }
        if known.tellAt != nil { fleets.edit(alert.id) { ($0.alert.fate, $0.tellAt) = (alert.fate, nil) } }
    }

    // MARK: Alerts older than the poll window

    /// The open alerts to query individually. Rotates through them if there are too many.
    private mutating func followed(outside window: Range<Instant>) -> [AlertPoll.Followed] {
        let incidents = fleets.values.filter { !$0.isOver && (!window.contains($0.alert.episode.start) || !$0.isWhole) }
            .map { AlertPoll.Followed($0.alert) }
        let singles = lines.values.joined().filter {
            $0.fate.written != nil && !$0.isOver && $0.episode.strand.isInReadings && !window.contains($0.alert.through)
        }.map { AlertPoll.Followed($0.alert, device: $0.episode.series.device) }
        let all = (incidents + singles).sorted { $0.alert < $1.alert }
        guard all.count > limits.followedMax else { return all }
        if followFrom >= all.count { followFrom = 0 }
        defer { followFrom += limits.followedMax }
        return Array((all[followFrom...] + all[..<followFrom]).prefix(limits.followedMax))
    }

    private mutating func follow(
        _ id: AlertID, _ episodes: [AnomalyEpisode], _ look: AlertPoll, _ step: inout Step
    ) {
        for episode in episodes.sorted(by: Self.isBefore) { hearStored(episode, .store, &step) }
        if let fleet = fleets[id] {
            fleets.edit(id) { $0.isWhole = true }
            guard !look.partial.contains(id) else { return }
            let known = Set(episodes.map(AlertLine.init))
            for member in fleet.open.sorted(by: { ($0.start, $0.line) < ($1.start, $1.line) })
            where member.start < look.request.from && !known.contains(member.line) {
                miss(in: member.line, &step) { $0.episode.start == member.start }
            }
            return
        }
        guard episodes.isEmpty else { return }
        for (line, entries) in lines where entries.contains(where: { $0.episode.id == id && !$0.isOver }) {
            return miss(in: line, &step) { $0.episode.id == id }
        }
    }

    /// Handles an open episode missing from the store: its readings were deleted or are not stored yet.
    private mutating func miss(in line: AlertLine, _ step: inout Step, where isIt: (AlertEntry) -> Bool) {
        guard let index = lines[line]?.firstIndex(where: { isIt($0) && !$0.isOver }),
            let entry = lines[line]?[index]
        else { return }
        let since = entry.missingSince ?? step.moment
        lines[line]?[index].missingSince = since
        let silent = max(since, answersSince ?? step.moment).advanced(byMicroseconds: limits.goneAfter)
        guard silent <= step.moment else { return }
        end(entry, at: step.time, because: .deleted, saying: ReasonText.deletedSuffix, &step)
    }
}

extension AlertEntry {
    /// Whether the owner has seen the limit broken without a pause since before `time`.
    fileprivate func stood(before time: Instant) -> Bool {
        !isOver && episode.limitSince != nil && standing?.start ?? time < time
    }
}

extension Alert.Fate {
    var entryFate: AlertEntry.Fate {
        switch self {
        case .told: .told
        case .muted: .muted
        case .unwanted: .unwanted
        }
    }
}
