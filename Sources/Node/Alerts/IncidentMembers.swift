import Core
import Telemetry

/// Derives an incident's members, which have no alert rows of their own, from the stored episodes.
struct IncidentMembers {
    let store: any Store
    let now: Instant

    /// Maximum number of incidents whose members one query looks up.
    private static let incidentsMax = 50

    /// - Parameter device: nil selects all devices.
    func episodes(of incident: Alert, device: DeviceID? = nil) async throws(StoreError) -> [AnomalyEpisode] {
        var query = AlertPoll.Followed(incident).query
        query.device = device
        let found =
            incident.cause == .silence
            ? try await store.silences(query).map { AnomalyEpisode($0, at: now) }
            : AnomalyEpisode.episodes(of: try await store.anomalies(query))
        return found.filter(incident.includes)
    }

    /// The incidents in the query's time range that include the device.
    func incidents(of device: DeviceID, _ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        var query = query
        (query.device, query.kind, query.limit) = (nil, .fleet, Self.incidentsMax)
        var found: [Alarm] = []
        for incident in try await store.alarms(query) {
            if try await !episodes(of: incident.alert, device: device).isEmpty { found.append(incident) }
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
