import Ports
import Telemetry
import Testing

extension ConformanceCase {
    /// An alarm of any age keeps its deliveries, because they tell the next sender which targets must get its end.
    static func audienceOutlastsDeliveries(_ store: any Store) async throws {
        let old = Instant(rfc3339: "2001-01-01T00:00:00Z") ?? .epoch
        let alerts = [("lasting", nil), ("ended", old)].map { (id: AlertID, end: Instant?) in
            Alert(
                AnomalyEpisode(
                    id: id, kind: .anomaly, series: Make.series("d"), start: old, peak: old, end: end, score: 1,
                    value: 1, reason: "r", model: .none), fate: .told)
        }
        let deliveries = alerts.flatMap { alert in
            [(AlertDelivery.Event.start, "x"), (.high, "x"), (.high, "y"), (.start, "other")].map { event, target in
                AlertDelivery(
                    key: .init(alert: alert.id, event: event, target: target), body: [], created: old,
                    state: .delivered, next: old)
            }
        }
        _ = try await store.record(AlertChange(alerts: alerts, deliveries: deliveries))
        _ = try await store.record(AlertChange())
        let found = try await store.audience(among: ["x", "y", "z"], endedSince: .distantPast, limit: 10)
        #expect(found == ["lasting": ["x", "y"]])
        #expect(try await store.audience(among: [], endedSince: .distantPast, limit: 10) == [:])
    }
}
