import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static func storedFields(_ store: any Store) async throws {
        var (worse, incident) = (plain("d", 1, score: 0.9), plain("*", 2, kind: .fleet))
        worse.episode.finding = AlarmLimit(id: "l", metric: worse.episode.series.metric, low: nil, high: 8).finding(9)
        worse.episode.finding.reason = "r"
        let views: [(start: Int64, end: Int64?, ending: Ending?, corrections: Int)] = [
            (1, 5, nil, 0), (1, 4, .deleted, 0), (1, 6, .learned, 0), (0, 3, nil, 1), (1, 6, nil, 0), (7, 8, nil, 0),
            (9, nil, nil, 0), (8, nil, nil, 1), (9, nil, nil, 0), (8, 10, nil, 1),
        ]
        var joined = incident
        for view in views {
            let member = IncidentMember(
                start: Make.time(view.start), end: view.end.map(Make.time), ending: view.ending,
                corrections: view.corrections)
            incident.members = [DeviceID(unchecked: "a"): member]
            incident.episode.limitSince = member.start
            joined = joined.joined(with: incident)
            _ = try await store.record(AlertChange(alerts: [incident]))
            #expect(try await store.alarms(AlarmQuery(limit: 9)).first?.alert.members == joined.members)
            #expect(
                try await store.alarms(AlarmQuery(limit: 9)).first?.alert.episode.limitSince
                    == joined.episode.limitSince)
        }
        for one in [plain("d", 1), worse, plain("d", 1)] {
            _ = try await store.record(AlertChange(alerts: [one]))
            try await store.note(faults: [one.episode])
        }
        #expect(try await store.alarms(AlarmQuery(limit: 9)).last?.alert.episode.finding == worse.episode.finding)
        #expect(try await store.newFaults(limit: 9, skipping: 0).map(\.finding) == [worse.episode.finding])
    }

    private static func plain(
        _ device: String, _ start: Int64, score: Double = 0.75, kind: AnomalyEpisode.Kind = .anomaly
    ) -> Alert {
        let episode = AnomalyEpisode(
            id: "\(device)/t/\(start)", kind: kind, series: Make.series(device, "t"), start: Make.time(start),
            peak: Make.time(start), end: nil, score: score, value: 1, reason: "r", model: .none)
        return Alert(episode, cause: .anomaly, through: episode.start, devices: 1, fate: .told)
    }
}
