import Alerting
import Ports
import Telemetry

/// Derives an incident's members, which have no alert rows of their own, from the stored episodes.
struct IncidentMembers {
    let store: any Store
    let now: Instant

    /// Maximum number of incidents whose members one query looks up.
    private static let incidentsMax = 50
    /// The same for a search by names, which may cover weeks.
    private static let searchedMax = 1_000

    /// - Parameter device: nil selects all devices.
    func episodes(of incident: Alert, device: DeviceID? = nil, among: SeriesSelection? = nil) async throws(StoreError)
        -> [AnomalyEpisode]
    {
        var query = AlertPoll.Followed(incident).query
        query.device = device
        query.among = among
        return try await store.episodes(of: incident.cause, query, at: now).episodes.filter(incident.includes)
    }

    /// The incidents in the query's time range that have a member among its series.
    func incidents(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        var all = query
        (all.device, all.among, all.kind) = (nil, nil, .fleet)
        all.limit = query.among == nil ? Self.incidentsMax : Self.searchedMax
        var found: [Alarm] = []
        for incident in try await store.alarms(all) {
            if try await !episodes(of: incident.alert, device: query.device, among: query.among).isEmpty {
                found.append(incident)
            }
        }
        return found
    }

    /// Like `AlertStore.incidents`, but applies the query's selection to their members.
    func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert] {
        guard let among = query.among else { return try await store.incidents(query) }
        var all = query
        all.limit = Self.searchedMax
        var found: [Alert] = []
        for incident in try await store.incidents(all) where found.count < query.limit {
            if try await !episodes(of: incident, among: among).isEmpty { found.append(incident) }
        }
        return found
    }

    /// Expands each shelved incident into a shelving for each of its devices.
    func shelvings() async throws(StoreError) -> [Shelving] {
        var found: [Shelving] = []
        for incident in try await store.alarms(AlarmQuery(kind: .fleet, currentAt: now, limit: Self.incidentsMax)) {
            guard incident.alert.episode.kind == .fleet, let until = incident.shelvedUntil, until > now else {
                continue
            }
            found += try await episodes(of: incident.alert).map {
                Shelving(device: $0.series.device, since: $0.start, until: until, remark: incident.shelved)
            }
        }
        return found
    }
}
