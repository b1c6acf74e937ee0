import Core
import Ports
import Telemetry

/// How incidents form, grow and end.
extension AlertCore {
    /// The incident that an episode belongs to; the latest if several match. A suppressed incident does not absorb
    /// episodes that should be sent, and an acknowledged one absorbs no limit that breaks later.
    func fleet(for line: AlertLine, _ episode: AnomalyEpisode, isLive: Bool, at time: Instant) -> AlertID? {
        let (isWanted, start) = (isWanted(episode, at: time), episode.start)
        let covering = fleets.values.filter {
            guard $0.group == line.group, $0.covers(episode, limits) else { return false }
            if episode.isWatchedFault, !$0.spans(start), handled[$0.alert.id]?.acknowledgement != nil { return false }
            return !isWanted || $0.tellAt != nil || $0.alert.fate == .told
                // The episode belonged to the incident before the mute was lifted.
                || ($0.alert.fate == .muted && !isLive && $0.spans(start))
        }
        return covering.max { ($0.alert.episode.start, $0.alert.id) < ($1.alert.episode.start, $1.alert.id) }?.alert.id
    }

    /// Adds a member; the worst one sets the peak. Mutates in place, since an incident can be very large.
    mutating func join(_ id: AlertID, _ entry: AlertEntry, in line: AlertLine, _ step: inout Step) {
        let isWanted = settings.filter.accepts(entry.episode, names: names)
        let limits = limits
        fleets[id]?.join(entry, in: line, isWanted: isWanted, step.moment, limits)
        raise(id, to: entry.alert.priority, &step)
    }

    /// Adds to open incidents the devices recorded in another row: an alert sent before the incident formed, or a
    /// duplicate incident written by a second sender.
    mutating func adoptMembers(_ step: inout Step) {
        for id in fleets.filter({ !$0.value.isOver }).keys.sorted() {
            let found = lines.values.joined().filter {
                $0.fate != .held && $0.fate != .muted && $0.episode.mayJoinIncident
                    && fleets[id]?.lacks($0.episode, limits) == true
            }
            for entry in found.sorted(by: { $0.episode.id < $1.episode.id }) {
                join(id, entry, in: AlertLine(entry.episode), &step)
            }
        }
    }

    /// Raises an incident's priority to at least that of a member.
    mutating func raise(_ id: AlertID, to member: AlarmPriority, _ step: inout Step) {
        guard var alert = fleets[id]?.alert, alert.episode.end == nil else { return }
        let old = alert.priority
        alert.priority = max(old, member, priority(ofIncident: alert))
        fleets[id]?.alert = alert
        guard fleets[id]?.tellAt == nil else { return }
        // Always store it: the next sender derives the incident's devices from the row.
        write(alert)
        if alert.priority > old { follow(incident: alert, &step) }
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

    /// Removes an ended entry from its incidents' open members.
    mutating func endMembership(of entry: AlertEntry, in line: AlertLine) {
        let member = FleetIncident.Member(line: line, start: entry.episode.start)
        for (id, fleet) in fleets where fleet.open.contains(member) {
            fleets[id]?.open.remove(member)
            if let end = entry.episode.end { fleets[id]?.lastEnd = max(fleet.lastEnd, end) }
        }
    }

    // MARK: Forming incidents

    /// Searches the changed groups for many episodes that began together.
    mutating func formFleets(_ step: inout Step) {
        for group in changedGroups.sorted() {
            let isSilence = group.kind == .silence
            let old = step.moment.advanced(byMicroseconds: isSilence ? -limits.silencesKept : -limits.lookBack)
            var all = (groups[group] ?? []).filter { $0.heard > old }
            all.sort { ($0.start, $0.line) < ($1.start, $1.line) }
            // Drop the oldest starts, which exceed what an incident can track.
            if all.count > 2 * limits.fleetMembersMax { all.removeFirst(all.count - 2 * limits.fleetMembersMax) }
            while isSilence, let members = SilenceGroup.take(from: &all, limits) {
                form(members[...], in: group, &step)
            }
            while !isSilence, let range = together(in: all) {
                form(all[range], in: group, &step)
                all.removeSubrange(range)
            }
            groups[group] = all.isEmpty ? nil : all
        }
        changedGroups = []
    }

    /// The first window with enough distinct devices, extended by the episodes that follow closely.
    private func together(in all: [GroupedEpisode]) -> Range<Int>? {
        let needed = limits.fleetDevices(ofActive: activeDevices)
        var counts: [DeviceID: Int] = [:]
        var low = 0
        for high in all.indices {
            counts[all[high].line.series.device, default: 0] += 1
            while all[high].start.microseconds(since: all[low].start) > limits.fleetWindow {
                let device = all[low].line.series.device
                counts[device] = counts[device].flatMap { $0 > 1 ? $0 - 1 : nil }
                low += 1
            }
            guard counts.count >= needed else { continue }
            var end = high + 1
            while end < all.count, all[end].start.microseconds(since: all[end - 1].start) <= limits.fleetJoinWindow,
                all[end].start.microseconds(since: all[low].start) <= limits.fleetSpanMax
            {
                end += 1
            }
            return low..<end
        }
        return nil
    }

    private mutating func form(_ members: ArraySlice<GroupedEpisode>, in group: AlertGroup, _ step: inout Step) {
        guard let first = members.first else { return }
        var id = AlertID.incident(of: first.line.series.metric, group.kind, from: first.start)
        // A suppressed incident already has this id.
        if let other = fleets[id], other.tellAt == nil, other.alert.fate != .told { id = id.with("wanted") }
        guard fleets[id] == nil else { return }
        let episode = AnomalyEpisode(
            id: id, kind: .fleet, series: Series(device: Alert.fleetDevice, metric: first.line.series.metric),
            start: first.start,
            peak: first.start, end: nil, score: 0, value: 0, reason: "", model: .none)
        // Silences with one cause are detected over a whole interval, and their count decides the priority.
        let wait = max(limits.holdBack, min(first.due.microseconds(since: first.start) / 4, limits.silenceHoldMax))
        fleets[id] = FleetIncident(
            Alert(episode, cause: group.kind, through: first.start, devices: 0, fate: .unwanted),
            lastEnd: first.start, tellAt: step.moment.advanced(byMicroseconds: wait), joinedAt: step.moment)
        for member in members {
            guard
                let index = lines[member.line]?.lastIndex(where: {
                    $0.episode.start <= member.start && member.start <= $0.episode.end ?? .distantFuture
                }), let entry = lines[member.line]?[index]
            else { continue }
            if entry.fate == .held {
                lines[member.line]?[index].fate = .member(id)
                step.effects.append(.note(.grouped))
            }
            join(id, entry, in: member.line, &step)
        }
    }

    // MARK: Notifying

    /// Reports incidents that are due, and ends those whose members have nearly all recovered with none joining for a
    /// while.
    mutating func moveFleets(_ step: inout Step) {
        guard !fleets.isEmpty else { return }
        for id in fleets.keys.sorted() {
            guard var fleet = fleets[id], !fleet.isOver else { continue }
            if let tellAt = fleet.tellAt, tellAt <= step.moment {
                fleet.tellAt = nil
                fleet.alert.fate = fate(of: fleet, step)
                write(fleet.alert)
                follow(incident: fleet.alert, isNews: true, &step)
                if fleet.alert.fate == .muted { step.effects.append(.note(.muted(fleet.alert))) }
            }
            let isQuiet = fleet.joinedAt.advanced(byMicroseconds: limits.fleetJoinWindow) <= step.moment
            let (left, all) = (fleet.open.count, fleet.alert.devices)
            if fleet.tellAt == nil, left <= all / limits.fleetLeftOneIn, fleet.isWhole, isQuiet {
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
                write(fleet.alert)
                follow(incident: fleet.alert, &step)
            }
            fleets[id] = fleet
        }
    }

    func fate(of fleet: FleetIncident, _ step: Step) -> Alert.Fate {
        guard hasTargets, fleet.isWanted, holds(at: step.time).cause(of: fleet.alert.episode) == nil else {
            return .unwanted
        }
        return isPaused(fleet.alert, at: step.time) ? .muted : .told
    }
}
