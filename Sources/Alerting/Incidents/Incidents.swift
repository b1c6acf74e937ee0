import Ports
import Telemetry

/// The fleet incidents that a sender knows, and the episodes that may form more (docs/develop/decisions/0068).
struct Incidents: Hashable, Sendable {
    private var all: [AlertID: FleetIncident] = [:]
    private var byKey: [IncidentKey: Set<AlertID>] = [:]
    private var byDevice: [DeviceID: Set<AlertID>] = [:]
    /// The incidents of 0.3, which may have any device.
    private var unlisted: Set<AlertID> = []
    private var unwritten: Set<AlertID> = []
    private var dueAt = Moment(microseconds: .min)
    private var circles = Circles()
    private var searches: [AlertGroup: IncidentSearch] = [:]
    private var changedGroups: Set<AlertGroup> = []

    var keys: some Collection<AlertID> { all.keys }
    var values: some Collection<FleetIncident> { all.values }
    subscript(id: AlertID) -> FleetIncident? { all[id] }

    /// Call it before any question about an episode's key.
    mutating func follow(_ settings: AlertSettings, _ names: NameCatalogue) {
        guard circles.follow(settings, names) else { return }
        for index in searches.indices { searches.values[index].follow(circles) }
        byKey = [:]
        for id in Array(all.keys) { file(id) }
    }

    private mutating func file(_ id: AlertID, under given: IncidentKey? = nil) {
        guard let alert = all[id]?.alert, !unlisted.contains(id) else { return }
        let key = given ?? circles.key(of: alert)
        all[id]?.key = key
        all[id]?.locate(by: circles.names)
        if let key { byKey[key, default: []].insert(id) }
    }

    /// - Parameter key: Nil for a stored incident, whose members give it.
    mutating func add(_ incident: FleetIncident, under key: IncidentKey? = nil) {
        let id = incident.alert.id
        (all[id], dueAt) = (incident, Moment(microseconds: .min))
        if !incident.alert.listsAllMembers { unlisted.insert(id) }
        for device in incident.alert.members.keys { byDevice[device, default: []].insert(id) }
        file(id, under: key)
    }

    /// Changes an incident in place, since it can be very large.
    /// - Parameter isToStore: `takeUnwritten` gives it next time.
    @discardableResult
    mutating func edit<Answer>(_ id: AlertID, isToStore: Bool = false, _ change: (inout FleetIncident) -> Answer)
        -> Answer?
    {
        guard let index = all.index(forKey: id) else { return nil }
        if isToStore { unwritten.insert(id) }
        dueAt = Moment(microseconds: .min)
        return change(&all.values[index])
    }

    mutating func takeUnwritten() -> [Alert] {
        for id in unwritten { all[id]?.takeCorrections() }
        return exchange(&unwritten, with: []).sorted().compactMap { all[$0]?.tellAt == nil ? all[$0]?.alert : nil }
    }

    /// The incidents to report or to end now.
    mutating func due(at now: Moment, _ limits: AlertLimits) -> [AlertID] {
        guard dueAt <= now else { return [] }
        let times = all.compactMapValues { $0.tellAt ?? $0.endsAt(limits) }
        dueAt = times.values.min() ?? Moment(microseconds: .max)
        return times.filter { $0.value <= now }.keys.sorted()
    }

    mutating func forget(quietSince time: Moment) {
        for (id, incident) in all.filter({ $0.value.isOver && $0.value.joinedAt < time }) {
            all[id] = nil
            unlisted.remove(id)
            if let key = incident.key, byKey[key]?.remove(id) != nil, byKey[key]?.isEmpty == true { byKey[key] = nil }
            for device in incident.alert.members.keys {
                byDevice[device]?.remove(id)
                if byDevice[device]?.isEmpty == true { byDevice[device] = nil }
            }
        }
    }

    // MARK: Members

    /// The incidents that have the device, or may have it.
    func of(_ device: DeviceID) -> [FleetIncident] {
        unlisted.union(byDevice[device] ?? []).sorted().compactMap { all[$0] }
    }

    /// The incidents that list the episode, and those that it may join.
    func near(_ episode: AnomalyEpisode) -> [FleetIncident] {
        guard !all.isEmpty else { return [] }
        let key = circles.key(of: episode.series, episode.kind)
        let listing = (byDevice[episode.series.device] ?? []).filter { all[$0]?.lists(episode) == true }
        var ids = listing.union(unlisted).union(byKey[key] ?? [])
        if listing.isEmpty, !episode.isWatchedFault { ids.formUnion(byKey[key.withoutSite] ?? []) }
        return ids.sorted().compactMap { all[$0] }.filter { $0.group == key.group }
    }

    mutating func join(_ id: AlertID, _ entry: AlertEntry, isWanted: Bool, _ step: Step, _ limits: AlertLimits) {
        let device = entry.episode.series.device
        let place = circles.names.places[device]
        edit(id) { $0.join(entry, in: place, isWanted: isWanted, step, limits) }
        if all[id]?.alert.members[device] != nil { byDevice[device, default: []].insert(id) }
    }

    private func ids(of entry: AlertEntry) -> Set<AlertID> {
        (byDevice[entry.episode.series.device] ?? []).union([entry.incident].compactMap(\.self))
    }

    /// Has the incidents of an entry take what has since become known of it.
    mutating func follow(_ entry: AlertEntry) {
        for id in ids(of: entry) where all[id]?.lags(behind: entry) == true {
            edit(id, isToStore: true) { $0.follow(entry) }
        }
    }

    /// Removes an ended entry from its incidents' open members.
    mutating func end(_ entry: AlertEntry) {
        let member = FleetIncident.Member(line: AlertLine(entry.episode), start: entry.firstStart)
        for id in ids(of: entry) where all[id]?.open.contains(member) == true {
            edit(id, isToStore: true) {
                $0.end(member, at: entry.episode.end ?? member.start, because: entry.episode.ending)
            }
        }
    }

    /// A deleted device has left no episode from which a new sender could learn of its end.
    mutating func bury(_ device: DeviceID, at time: Instant) {
        for id in byDevice[device] ?? [] where all[id]?.isOver == false {
            edit(id, isToStore: true) { $0.bury(device, at: time) }
        }
    }

    // MARK: Candidates

    mutating func offer(_ entry: AlertEntry, _ limits: AlertLimits) {
        let (episode, line) = (entry.episode, AlertLine(entry.episode))
        let one = GroupedEpisode(
            line: line, start: episode.start, due: episode.due, heard: entry.touched, isOfLimit: episode.isWatchedFault,
            key: circles.key(of: episode.series, episode.kind))
        searches[line.group, default: IncidentSearch()].add(one, isMember: entry.incident != nil, limits)
        if entry.incident == nil { changedGroups.insert(line.group) }
    }

    /// See `IncidentSearch.take`.
    mutating func search(
        ofActive count: Int, _ limits: AlertLimits, now: Moment, entry: (GroupedEpisode) -> AlertEntry?
    ) -> [IncidentSearch.Found] {
        exchange(&changedGroups, with: []).sorted().flatMap { [circles] in
            searches[$0]?.take(ofActive: count, circles, limits, now: now, entry: entry) ?? []
        }
    }

    /// Gives each line of the latest common silence once, if that has enough devices in all circles together.
    mutating func takeOutage(if isMany: (Int) -> Bool) -> [AlertLine] {
        searches[AlertGroup(metric: Metric(unchecked: "*"), kind: .silence)]?.takeWave(if: isMany) ?? []
    }
}
