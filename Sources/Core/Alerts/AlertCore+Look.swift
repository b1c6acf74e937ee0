import Ports
import Telemetry

/// Polls the store.
extension AlertCore {
    mutating func look(_ step: inout Step) {
        guard !isLooking else { return }
        let isFull = step.moment >= lookAt
        guard isFull || (hasTargets && step.moment >= mutesAt) else { return }
        isLooking = true
        let catchesUp = answersSince.map { step.moment < $0.advanced(byMicroseconds: limits.catchUpFor) } ?? true
        let from = step.time.advanced(byMicroseconds: -max(limits.lookBack, catchesUp ? limits.catchUpBack : 0))
        step.effects.append(
            .look(
                AlertPoll.Request(
                    isFull: isFull, from: from, to: step.time.advanced(byMicroseconds: limits.lookAhead),
                    alertsFrom: from.advanced(byMicroseconds: -limits.sameWithin),
                    followed: isFull ? followed(before: from) : [], known: Set(fleets.keys))))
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
        mutes = look.mutes
        if look.request.isFull { incidentShelvings = look.incidentShelvings }
        shelved = Dictionary((look.shelvings + incidentShelvings).map { ($0.device, $0.until) }, uniquingKeysWith: max)
        mutesAt = step.moment.advanced(byMicroseconds: limits.mutesEvery)
        guard look.request.isFull else { return }
        // Poll again soon after the first poll or an outage: readings scored around then may be in neither the poll nor
        // the live feed.
        let usual = hasTargets ? limits.lookEvery : limits.lookEveryAlone
        lookAt = step.moment.advanced(byMicroseconds: answersSince == nil ? limits.lookAgain : usual)
        hasPolled = true
        answersSince = answersSince ?? step.moment
        activeDevices = look.activeDevices
        limitBook = LimitIndex(look.limits)
        taken = Dictionary(look.alerts.map { ($0.id, $0.episode.series) }) { first, _ in first }
        audience.merge(look.audience) { $0.union($1) }
        for alert in look.alerts.sorted(by: Self.isBefore) { restore(alert, look.request, &step) }
        for delivery in look.deliveries { restore(delivery, &step) }
        // Do this first, so that incident members are not mistaken for separate episodes.
        for (id, episodes) in look.followed.sorted(by: { $0.key < $1.key }) {
            follow(id, episodes, look, &step)
        }
        let cut = look.cut(limits.cutMargin)
        for episode in look.episodes.sorted(by: Self.isBefore) {
            let isCut = episode.kind == .anomaly && episode.start < cut
            hear(episode, isCut ? .storeCut : .store, &step)
        }
        let seen = max(look.request.from, look.cutAt ?? look.request.from)
        for id in fleets.keys where fleets[id].map({ $0.alert.episode.start >= seen }) == true {
            fleets[id]?.isWhole = true
        }
        adoptMembers(&step)
        endAlarms(of: look.deleted, &step)
        rateOpen(&step)
        forgetOver(step)
        catchUp(&step)
    }

    private static func isBefore(_ one: Alert, _ other: Alert) -> Bool { isBefore(one.episode, other.episode) }

    private static func isBefore(_ one: AnomalyEpisode, _ other: AnomalyEpisode) -> Bool {
        (one.start, one.id) < (other.start, other.id)
    }

    // MARK: Restoring another sender's state

    private mutating func restore(_ alert: Alert, _ request: AlertPoll.Request, _ step: inout Step) {
        if alert.episode.kind == .fleet { return restore(incident: alert, request, step) }
        let line = AlertLine(alert.episode)
        var entries = lines[line] ?? []
        if let known = entries.firstIndex(where: { $0.episode.id == alert.id }) {
            if entries[known].fate == .held { entries[known].fate = alert.fate.entryFate }
            if entries[known].fate.written != nil, alert.fate == .told { entries[known].fate = .told }
            let wasOver = entries[known].isOver
            entries[known].alert = entries[known].alert.joined(with: alert)
            if entries[known].isOver, !wasOver {
                resumeEnd(of: &entries[known])
                endMembership(of: entries[known], in: line)
            }
            lines[line] = entries
            return
        }
        var entry = AlertEntry(alert, alert.fate.entryFate, touched: step.moment)
        resumeEnd(of: &entry)
        // The stored alert replaces a held entry for the same episode with a different id.
        if let held = entries.firstIndex(where: { $0.fate == .held && $0.isSame(alert.episode) }) {
            entries[held] = entry
            lines[line] = entries
        } else {
            add(entry, to: line)
        }
    }

    /// The sender before may have died during the off-delay. If it sent the end, the store knows that delivery and it is not
    /// sent again.
    private mutating func resumeEnd(of entry: inout AlertEntry) {
        if entry.isOver, entry.alert.offDelay == 0 { entry.isEndTold = true }
        awaitEnd(of: entry)
    }

    /// Ends the alarms of deleted devices.
    private mutating func endAlarms(of deleted: [Tombstone], _ step: inout Step) {
        guard !deleted.isEmpty else { return }
        let times = Dictionary(deleted.map { ($0.device, $0.time) }, uniquingKeysWith: max)
        for line in lines.keys.filter({ times[$0.series.device] != nil }).sorted() {
            guard let time = times[line.series.device] else { continue }
            for entry in lines[line] ?? [] where !entry.isOver && entry.alert.through < time {
                endDeleted(entry.episode, at: time, &step)
            }
        }
    }

    private mutating func endDeleted(_ episode: AnomalyEpisode, at time: Instant, _ step: inout Step) {
        hear(episode.with(end: time).with(reason: episode.reason + "; its readings are deleted"), .store, &step)
    }

    private mutating func restore(incident alert: Alert, _ request: AlertPoll.Request, _ step: Step) {
        guard let known = fleets[alert.id] else {
            var incident = FleetIncident(
                alert, lastEnd: alert.episode.end ?? alert.episode.start, tellAt: nil, joinedAt: step.moment)
            incident.isWhole = incident.isOver
            fleets[alert.id] = incident
            return
        }
        // Another sender has reported the incident's end.
        if let end = alert.episode.end, !known.isOver {
            fleets[alert.id]?.alert.episode = known.alert.episode.with(end: end)
            dismiss(known.open, of: alert.id, step)
            fleets[alert.id]?.open = []
        }
        if known.tellAt != nil { fleets[alert.id]?.alert.fate = alert.fate }
        fleets[alert.id]?.tellAt = nil
    }

    // MARK: Alerts older than the poll window

    /// The open alerts to query individually. Rotates through them if there are too many.
    private mutating func followed(before from: Instant) -> [AlertPoll.Followed] {
        let incidents = fleets.values.filter { !$0.isOver && ($0.alert.episode.start < from || !$0.isWhole) }
            .map { AlertPoll.Followed($0.alert) }
        let singles = lines.values.joined().filter {
            $0.fate.written != nil && !$0.isOver && $0.alert.through < from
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
        for episode in episodes.sorted(by: Self.isBefore) { hear(episode, .store, &step) }
        if let fleet = fleets[id] {
            fleets[id]?.isWhole = true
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
        endDeleted(entry.episode, at: step.time, &step)
    }
}

extension Alert.Fate {
    fileprivate var entryFate: AlertEntry.Fate {
        switch self {
        case .told: .told
        case .muted: .muted
        case .unwanted: .unwanted
        }
    }
}
