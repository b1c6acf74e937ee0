package import Telemetry

/// The latest episode of one device in a fleet incident.
package struct IncidentMember: Hashable, Sendable {
    package var start: Instant
    package var end: Instant?
    /// Why it has ended, unless it has recovered.
    package var ending: Ending?
    /// See `Alert.corrections`.
    package var corrections: Int

    package init(start: Instant, end: Instant?, ending: Ending? = nil, corrections: Int = 0) {
        (self.start, self.end, self.ending, self.corrections) = (start, end, ending, corrections)
    }

    /// Of two records the later episode counts. Of one episode, a correction does, or else the later end and the greater ending.
    package func joined(with other: IncidentMember) -> IncidentMember {
        if other.corrects(self) { return other }
        if corrects(other) { return self }
        guard start == other.start else { return other.start > start ? other : self }
        return IncidentMember(
            start: start, end: [end, other.end].compactMap(\.self).max(),
            ending: [ending, other.ending].compactMap(\.self).max(), corrections: corrections)
    }

    private func corrects(_ other: IncidentMember) -> Bool {
        corrections > other.corrections && end ?? .distantFuture > other.start
    }
}

/// Who belongs to a fleet incident (docs/develop/decisions/0068).
extension Alert {
    /// False for an incident to which 0.3 has added devices. Only their episodes' times show that they belong to it.
    package var listsAllMembers: Bool { members.count >= devices }

    /// Whether this alert is an incident and `other` is one of its episodes.
    package func includes(_ other: AnomalyEpisode) -> Bool {
        guard episode.kind == .fleet, other.kind == cause, other.start <= through else { return false }
        let member = members[other.series.device]
        return (member != nil || !listsAllMembers) && other.due >= min(episode.start, member?.start ?? .distantFuture)
            && other.strand == .main && (cause == .silence || other.series.metric == episode.series.metric)
    }

    /// The members that an acknowledgement concerns. One that has ended and has no place, as after its deletion, is nobody's.
    package func concerned(by names: NameCatalogue) -> [DeviceID] {
        members.filter { $0.value.end == nil || names.places[$0.key] != nil }.map(\.key)
    }

    private static let namedMax = 5

    /// The incident in words that name only these devices, and without the value of another.
    package func part(naming own: [DeviceID]) -> Alert {
        let (old, named) = (episode, Array(own.prefix(Self.namedMax)))
        let finding = Finding.group(
            of: old.finding.group?.count ?? devices, naming: named, more: devices - named.count,
            isSilence: cause == .silence)
        var part = self
        part.episode = AnomalyEpisode(
            id: old.id, kind: old.kind, series: old.series, start: old.start, peak: old.peak, end: old.end,
            score: old.score, value: 0, finding: finding.ranked(like: old.finding), model: old.model)
        part.episode.ending = old.ending
        return part
    }
}

extension Alarm {
    /// Sets `members`: the devices that are still affected, or all once the incident is over.
    package mutating func list(members all: [DeviceID: IncidentMember]) { members = affected(among: all) }

    private func affected(among all: [DeviceID: IncidentMember]) -> [DeviceID] {
        all.compactMap { isOver || $1.end == nil ? $0 : nil }.sorted()
    }

    /// One affected member for each place and each way in which the selectors treat them. If none is left, all count.
    package func distinctMembers(by selectors: [Selector], names: NameCatalogue) -> [DeviceID] {
        var found: [Place?: [[Bool]: DeviceID]] = [:]
        let affected = members ?? affected(among: alert.members)
        for device in affected.isEmpty ? alert.members.keys.sorted() : affected {
            let subject = selectors.isEmpty ? Selector.Subject(device) : names.subject(ofAlarm: device)
            found[names.places[device], default: [:]][selectors.map { $0.covers(subject) }] = device
        }
        return found.values.flatMap(\.values).sorted()
    }
}

/// Finds the incident of an episode without trying all.
struct IncidentIndex {
    private let incidents: [Alert]
    private var byMember: [DeviceID: [Int]] = [:]
    private var unlisted: [Int] = []

    init(_ incidents: [Alert]) {
        self.incidents = incidents
        for (index, incident) in incidents.enumerated() {
            for device in incident.members.keys { byMember[device, default: []].append(index) }
            if !incident.listsAllMembers { unlisted.append(index) }
        }
    }

    func incident(of episode: AnomalyEpisode) -> AlertID? {
        (byMember[episode.series.device, default: []] + unlisted).first { incidents[$0].includes(episode) }
            .map { incidents[$0].id }
    }
}
