import Alerting
import Ports
import Telemetry

/// Answers questions about the members of incidents. For an incident of 0.3 it derives them from the stored episodes.
struct IncidentMembers {
    let reader: AlarmReader
    let now: Instant

    /// Maximum number of incidents that one question reads.
    private static let incidentsMax = 1_000
    /// Maximum number of incidents of 0.3 in one answer that get their members.
    private static let derivedMax = 50

    func episodes(of incident: Alert, among: SeriesSelection? = nil) async throws(StoreError) -> [AnomalyEpisode] {
        var query = AlertPoll.Followed(incident).query
        query.among = among ?? query.among
        // Names only word the length of a silence, which no caller shows.
        return try await reader.store?.episodes(of: incident.cause, query, at: now, NameCatalogue()).episodes.filter(
            incident.includes)
            ?? []
    }

    private func members(of incident: Alert) async throws(StoreError) -> [DeviceID: IncidentMember] {
        guard !incident.listsAllMembers else { return incident.members }
        let rows = try await episodes(of: incident).map {
            ($0.series.device, IncidentMember(start: $0.start, end: $0.end, ending: $0.ending))
        }
        return Dictionary(rows) { $0.joined(with: $1) }
    }

    /// Sets `Alarm.members`.
    func added(to alarms: [Alarm]) async -> [Alarm] {
        var (alarms, derivedCount) = (alarms, 0)
        for (index, alarm) in alarms.enumerated() where alarm.alert.episode.kind == .fleet {
            if !alarm.alert.listsAllMembers { derivedCount += 1 }
            guard alarm.alert.listsAllMembers || derivedCount <= Self.derivedMax,
                let all = try? await members(of: alarm.alert)
            else { continue }
            alarms[index].list(members: all)
        }
        return alarms
    }

    private func concerns(_ incident: Alert, _ among: SeriesSelection, of devices: Set<DeviceID>)
        async throws(StoreError) -> Bool
    {
        guard incident.listsAllMembers else {
            return try await episodes(of: incident, among: among).contains { devices.contains($0.series.device) }
        }
        return incident.members.keys.lazy.filter(devices.contains).contains {
            incident.cause == .silence || among.devices.contains($0)
                || among.series.contains(Series(device: $0, metric: incident.episode.series.metric))
        }
    }

    /// The incidents in the query's time range that have a member among its series.
    func incidents(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        let among = query.among ?? SeriesSelection(devices: query.device.map { [$0] } ?? [])
        let devices = among.devices.union(among.series.map(\.device)).filter { $0 == query.device ?? $0 }
        var all = query
        (all.device, all.among, all.kind, all.members, all.limit) = (nil, nil, .fleet, devices, Self.incidentsMax)
        var found: [Alarm] = []
        for incident in try await reader.alarms(all) where found.count < query.limit {
            if try await concerns(incident.alert, among, of: devices) { found.append(incident) }
        }
        return found
    }

    /// Like `AlertStore.incidents`, but applies the query's selection to their members.
    func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert] {
        guard let among = query.among else { return try await reader.store?.incidents(query) ?? [] }
        let devices = among.devices.union(among.series.map(\.device))
        var all = query
        all.limit = Self.incidentsMax
        var found: [Alert] = []
        for incident in try await reader.store?.incidents(all) ?? [] where found.count < query.limit {
            if try await concerns(incident, among, of: devices) { found.append(incident) }
        }
        return found
    }

    /// The alarms of the first devices in a place, which were sent before there were enough for the incident.
    func forerunners(of incident: Alert, names: NameCatalogue) async throws(StoreError) -> [Alarm] {
        var query = AlarmQuery(from: incident.episode.start, kind: .anomaly, limit: AlertPoll.Request.rowsMax)
        query.among = SeriesSelection(devices: Set(incident.members.keys.filter { names.places[$0] != nil }))
        guard query.among?.isEmpty == false else { return [] }
        return try await reader.alarms(query).filter {
            incident.includes($0.alert.episode) && $0.alert.through <= incident.through
                && $0.alert.priority <= incident.priority && (incident.episode.end == nil || $0.isOver)
        }
    }

    /// Expands each shelved incident into a shelving for each of its devices.
    func shelvings() async throws(StoreError) -> [Shelving] {
        var query = AlarmQuery(kind: .fleet, limit: Self.incidentsMax)
        query.shelvedAt = now
        var found: [Shelving] = []
        for incident in try await reader.alarms(query) {
            guard incident.alert.episode.kind == .fleet, let until = incident.shelvedUntil, until > now else {
                continue
            }
            found += try await members(of: incident.alert).map {
                Shelving(device: $0.key, since: $0.value.start, until: until, remark: incident.shelved)
            }
        }
        return found
    }
}
