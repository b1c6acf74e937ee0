import Core
import Ports
import Telemetry
import Testing

@testable import Node
@testable import Pipeline

@Suite struct FleetRowsTests {
    /// Devices come, change and go, slots close, and the clock runs and steps back.
    @Test(arguments: [false, true], [1, 2, 3] as [UInt64])
    func keptRowsAreThoseOfAFreshBuild(all: Bool, seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var now = Instant(microseconds: 1_800_000_000_000_000)
        var slots: [Int: SeriesStates] = [:]
        var kept = FleetRows()
        for round in 0..<200 {
            for _ in 0..<Int.random(in: 0...3, using: &random) {
                let number = Int.random(in: 0..<40, using: &random)
                let series = Series(
                    device: DeviceID(unchecked: "d\(number)"), metric: Metric(unchecked: "m\(round % 2)"))
                let row = LatestRow(
                    series: series, time: now, value: Double(round), verdict: .learning, lastHeard: now,
                    usualInterval: 1_000_000, state: [])
                if round % 17 == 0 {
                    slots[number % 7] = nil
                } else {
                    slots[number % 7, default: SeriesStates()][series] = SeriesState(row)
                }
                kept.invalidate(slot: number % 7)
            }
            now = now.advanced(byMicroseconds: Int64.random(in: -20...40, using: &random) * 1_000_000)
            var query = LatestQuery()
            query.all = all
            if round % 3 == 0 { (query.after, query.limit) = (DeviceID(unchecked: "d2"), round % 9 + 1) }
            let builder = LatestBuilder(query: query, now: now, inactiveAfter: 100_000_000)
            let reply = kept.reply(by: builder, version: 1) { index in slots[index].map { ($0, true) } }
            let fresh = builder.rows(from: slots.values)
            #expect(reply.devices == fresh.devices && reply.validFor <= fresh.validFor, "round \(round)")
            #expect(reply.warm.slots.map { Int($0.number) } == slots.keys.sorted())
        }
    }
}
