import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static func endsLacking(_ store: any Store) async throws {
        let episode = AnomalyEpisode(
            id: "d/1", kind: .anomaly, series: Make.series("d"), start: Make.time(10), peak: Make.time(10),
            end: Make.time(20), score: 1, value: 9, reason: "far", model: .none)
        let one = Alert(episode, fate: .told)
        let events: [AlertDelivery.Event] = [.start, .end, .medium, .endOfMedium, .high, .endOfHigh, .firstNumbered]
        for (number, event) in events.enumerated() {
            var message = AlertDelivery(
                key: .init(alert: one.id, event: event, target: "x"), body: [1], created: Make.time(Int64(number)),
                next: Make.time(0))
            (message.priority, message.attempts) = (.high, 3)
            _ = try await store.record(AlertChange(alerts: [one], deliveries: [message]))
            // Another sender gets through with fewer attempts.
            (message.state, message.attempts) = (.delivered, 1)
            _ = try await store.record(AlertChange(deliveries: [message]))
            let owed = try await store.alerts(lackingEndFor: ["x"], endedBefore: Make.time(21), limit: 9)
            #expect(owed.map(\.id) == (event.isEnd ? [] : [one.id]))
        }
        #expect(try await store.alerts(lackingEndFor: ["y"], endedBefore: Make.time(21), limit: 9) == [])
    }
}
