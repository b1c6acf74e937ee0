import Alerting
import Core
import Telemetry
import Testing

@Suite struct KnownLimitsTests {
    private static let series = Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: "t"))

    private static func limit(_ id: String, _ devices: String = "tank", high: Double = 8) -> AlarmLimit {
        AlarmLimit(id: id, metric: series.metric, devices: GlobPattern(devices), low: nil, high: high)
    }

    @Test func aReadThatBeganBeforeAChangeDoesNotUndoIt() {
        var known = KnownLimits()
        let early = known.beginRead()
        known.set("new", to: Self.limit("new"))
        known.set("old", to: nil)
        _ = known.take([Self.limit("old"), Self.limit("other", "*")], of: early)
        #expect(known.index.limits(of: Self.series).map(\.id) == ["new", "other"])
        let late = known.beginRead()
        let changes = [known.take([], of: late), known.take([Self.limit("old")], of: early), known.take([], of: late)]
        #expect(changes == [true, false, false] && known.index.isEmpty)
    }

    @Test func changesInPlaceGiveTheIndexOfAFreshRead() {
        var (known, random) = (KnownLimits(), SeededGenerator(seed: 3))
        for step in 0..<500 {
            let id = "l\(random.draw(below: 6))"
            let limit = Self.limit(id, ["tank", "silo", "t*"][random.draw(below: 3)], high: Double(step))
            known.set(id, to: random.draw(below: 3) == 0 ? nil : limit)
            let fresh = LimitIndex(known.sorted)
            #expect(known.index.limits(of: Self.series) == fresh.limits(of: Self.series))
            #expect(known.index.isEmpty == fresh.isEmpty)
        }
    }
}
