import PlantKit
import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static func valueLimits(_ store: any Store) async throws {
        let all = [
            AlarmLimit(id: "b", metric: Metric(unchecked: "t"), low: nil, high: 8),
            AlarmLimit(
                id: "a", metric: Metric(unchecked: "Feuchte ü"), devices: GlobPattern("a*"), low: -1.5, high: 1e300,
                hysteresis: 0, patience: 0, priority: .high),
        ]
        for limit in all { #expect(try await store.put(limit, by: "anna")) }
        #expect(try await store.limits() == [all[1], all[0]])
        let other = AlarmLimit(
            id: "b", metric: Metric(unchecked: "t"), low: nil, high: nil, states: ["fault", "Tür auf"], priority: .low)
        #expect(try await store.put(other, by: "ben"))
        #expect(try await store.removeLimit("a", by: "ben"))
        #expect(try await !store.removeLimit("a", by: "ben"))
        #expect(try await store.limits() == [other])
        try await store.note(.relearn, of: DeviceID(unchecked: "d"), reason: "new sensor")
        let audit = try await store.audit(limit: 9)
        #expect(audit.map(\.decision) == [.relearn, .limit, .limit, .limit, .limit])
        #expect(audit.first?.device == DeviceID(unchecked: "d") && audit[1].reason == "ben: limit a is removed")
    }
}
