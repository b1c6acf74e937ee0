import Core
import Ports
import Telemetry

/// How incidents form, grow and end.
extension AlertCore {
    /// The incident that an episode belongs to: one that lists it, or else the latest. A suppressed incident does not absorb
    /// episodes that should be sent, and one that a person has handled absorbs nothing that the person could not know of.
    mutating func fleet(for episode: AnomalyEpisode, isLive: Bool, at time: Instant) -> AlertID? {
        fleets.follow(settings, names)
        let (isWanted, start) = (isWanted(episode, at: time), episode.start)
        let covering = fleets.near(episode).filter {
            guard $0.covers(episode, limits) else { return false }
            let isKnown = $0.lists(episode) || (!$0.isOfSite && $0.spans(start))
            if !isKnown, let alarm = handled[$0.alert.id],
                $0.isOfSite || (episode.isWatchedFault && alarm.acknowledgement != nil)
            {
                return false
            }
            return !isWanted || $0.tellAt != nil || $0.alert.fate == .told
                // The episode belonged to the incident before the mute was lifted.
                || ($0.alert.fate == .muted && !isLive && isKnown)
        }
        return covering.map { ($0.lists(episode) ? 1 : 0, $0.alert.episode.start, $0.alert.id) }.max(by: <)?.2
    }

    /// Adds a member; the worst one sets the peak.
    mutating func join(_ id: AlertID, _ entry: AlertEntry, _ step: inout Step) {
        fleets.join(id, entry, isWanted: settings.filter.accepts(entry.episode, names: names), step, limits)
        raise(id, to: entry.alert.priority, &step)
    }

    /// An entry that has a row of its own keeps it.
    private mutating func join(_ id: AlertID, at index: Int, in line: AlertLine, _ step: inout Step) {
        guard let entry = lines[line]?[index] else { return }
        if entry.fate == .held {
            lines[line]?[index].fate = .member(id)
            step.effects.append(.note(.grouped))
        }
        join(id, entry, &step)
    }

    /// Adds to open incidents the episodes that were heard before them, and the devices recorded in another row: an alert
    /// sent before the incident formed, or a duplicate incident written by a second sender.
    mutating func adoptMembers(_ step: inout Step) {
        guard fleets.values.contains(where: { !$0.isOver }) else { return }
        fleets.follow(settings, names)
        var found: [(AlertID, AlertLine, Int)] = []
        for (line, entries) in lines {
            for (index, entry) in entries.enumerated() where entry.fate != .muted && entry.episode.mayJoinIncident {
                let ids = fleets.near(entry.episode).filter { $0.lacks(entry.episode, limits) }.map(\.alert.id)
                for id in ids where entry.fate != .held || id == fleet(for: entry.episode, isLive: false, at: step.time)
                {
                    found.append((id, line, index))
                }
            }
        }
        for (id, line, index) in found.sorted(by: <) { join(id, at: index, in: line, &step) }
    }

    /// Raises an incident's priority to at least that of a member, and has the incident stored.
    mutating func raise(_ id: AlertID, to member: AlarmPriority, _ step: inout Step) {
        guard fleets[id]?.isOver == false, let old = fleets[id]?.alert.priority else { return }
        let silent = fleets[id].map { $0.alert.cause == .silence ? $0.alert.devices : 0 } ?? 0
        let new = limits.isUrgent(silent: silent, ofActive: activeDevices) ? .high : max(old, member)
        fleets.edit(id, isToStore: true) { $0.alert.priority = new }
        if new > old, let fleet = fleets[id], fleet.tellAt == nil { follow(incident: fleet.alert, &step) }
    }

    /// Turns members that have not recovered when their incident ends into individual alarms.
    mutating func dismiss(_ members: Set<FleetIncident.Member>, of id: AlertID, _ step: Step) {
        for member in members.sorted(by: { ($0.start, $0.line) < ($1.start, $1.line) }) {
            guard let index = lines[member.line]?.firstIndex(where: { $0.fate == .member(id) && !$0.isOver }) else {
                continue
            }
            lines[member.line]?[index].fate = .held
            gather(member.line, from: member.start, until: step.moment)
        }
    }

    // MARK: Forming incidents

    /// Searches the changed groups for many episodes that began together.
    mutating func formFleets(_ step: inout Step) {
        let (limits, active) = (limits, activeDevices)
        let found = fleets.search(ofActive: active, limits, now: step.moment) { [lines] one in
            lines[one.line]?.last(where: one.isPart)
        }
        for (key, members) in found { form(members, under: key, &step) }
        for line in fleets.takeOutage(if: { limits.isUrgent(silent: $0, ofActive: active) }) {
            guard let index = lines[line]?.lastIndex(where: { !$0.isOver }) else { continue }
            if lines[line]?[index].fate == .held { lines[line]?[index].alert.priority = .high }
            if let id = lines[line]?[index].incident { raise(id, to: .high, &step) }
        }
    }

    private mutating func form(_ members: [GroupedEpisode], under key: IncidentKey, _ step: inout Step) {
        guard let first = members.first else { return }
        var id = AlertID.incident(of: first.line.series.metric, key.group.kind, from: first.start)
        // The incidents of several places may begin in the same microsecond.
        if key.site != nil || !key.circle.isEmpty {
            var hash = FNV1a()
            hash.combine(first.line.series.device.text.utf8)
            id = id.with(hash.text)
        }
        // A suppressed incident already has this id.
        if let other = fleets[id], other.tellAt == nil, other.alert.fate != .told { id = id.with("wanted") }
        guard fleets[id] == nil else { return }
        let episode = AnomalyEpisode(
            id: id, kind: .fleet, series: Series(device: Alert.fleetDevice, metric: first.line.series.metric),
            start: first.start,
            peak: first.start, end: nil, score: 0, value: 0, reason: "", model: .none)
        // Silences with one cause are detected over a whole interval, and their count decides the priority.
        let wait = max(limits.holdBack, min(first.due.microseconds(since: first.start) / 4, limits.silenceHoldMax))
        let incident = FleetIncident(
            Alert(episode, cause: key.group.kind, through: first.start, devices: 0, fate: .unwanted),
            lastEnd: first.start, tellAt: step.moment.advanced(byMicroseconds: wait), joinedAt: step.moment)
        fleets.add(incident, under: key)
        for one in members {
            if let index = lines[one.line]?.lastIndex(where: one.isPart) { join(id, at: index, in: one.line, &step) }
        }
    }

    // MARK: Notifying

    /// Reports incidents that are due, and ends those whose members have nearly all recovered with none joining for a
    /// while.
    mutating func moveFleets(_ step: inout Step) {
        for alert in fleets.takeUnwritten() { write(alert) }
        for id in fleets.due(at: step.moment, limits) {
            guard var fleet = fleets[id], !fleet.isOver else { continue }
            if let tellAt = fleet.tellAt, tellAt <= step.moment {
                fleet.tellAt = nil
                fleet.alert.fate = fate(of: fleet, step)
                write(fleet.alert)
                follow(incident: fleet.alert, isNews: true, &step)
                if fleet.alert.fate == .muted { step.effects.append(.note(.muted(fleet.alert))) }
            }
            let (left, all) = (fleet.open.count, fleet.alert.devices)
            if fleet.tellAt == nil, let end = fleet.endsAt(limits), end <= step.moment {
                if left > 0 {
                    let rest =
                        "\(left) \(left == 1 ? "is" : "are") \(fleet.alert.cause == .silence ? "missing" : "not")"
                    let reason = "\(fleet.alert.episode.reason); \(all - left) of \(all) are back, \(rest)"
                    fleet.alert.episode = fleet.alert.episode.with(reason: reason)
                }
                dismiss(fleet.open, of: id, step)
                fleet.open = []
                // The members' end times may have been deleted with their devices.
                let episode = fleet.alert.episode
                fleet.alert.episode = episode.with(end: max(fleet.lastEnd, episode.start, episode.peak))
                fleet.alert.episode.ending = fleet.ending
                write(fleet.alert)
                follow(incident: fleet.alert, &step)
            }
            fleets.edit(id) { $0 = fleet }
        }
    }

    func fate(of fleet: FleetIncident, _ step: Step) -> Alert.Fate {
        guard hasTargets, fleet.isWanted, holds(at: step.time).cause(of: fleet.alert.episode) == nil else {
            return .unwanted
        }
        return isPaused(fleet.alert, at: step.time) ? .muted : .told
    }
}
