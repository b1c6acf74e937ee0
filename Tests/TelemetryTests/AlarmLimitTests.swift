import Telemetry
import Testing

@Suite struct AlarmLimitTests {
    @Test(
        arguments: [
            ("disk", nil, true), ("disk[sda1]", nil, true), ("d*k", nil, true), ("*sda*", nil, true),
            ("Disk", nil, false),
            ("dis", nil, false), ("disk[sdb1]", nil, false), ("*", "barn", true), ("*", "Barn/South", false),
        ] as [(String, String?, Bool)])
    func aLimitCoversPatternsFamiliesAndPlaces(type: String, place: String?, covers: Bool) {
        let series = Series(device: DeviceID(unchecked: "pi"), metric: Metric(unchecked: "disk[sda1]"))
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: type), place: place, low: nil, high: 90)
        let index = LimitIndex([limit], places: DeviceMap([series.device: Place("Barn/North")]))
        #expect(index.limits(of: series) == (covers ? [limit] : []))
    }

    @Test func aValueMustBeBackInsideByTheMargin() {
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: 2, high: 8)
        #expect(limit.holds(8) && limit.holds(2) && !limit.holds(8.1) && !limit.holds(1.9) && !limit.holds(.nan))
        #expect(limit.isBack(7, fromAbove: true, usual: (4, 20)) && !limit.isBack(7.5, fromAbove: true, usual: (4, 20)))
        // A value can still return to normal when the bounds are close together.
        #expect(limit.isBack(5, fromAbove: true, usual: (-900, 2_000)))
        #expect(limit.isBack(8, fromAbove: true, usual: (8, 20)), "a series that rests on the bound")
        #expect(limit.isBack(8, fromAbove: false, usual: (4, 20)), "the bound that was not broken")
        #expect(AlarmLimit.priority(of: limit.model) == .medium)
        #expect(AlarmLimit.priority(of: ModelID(name: "limit-switch", version: 1)) == nil)
    }

    @Test func limitsAreFoundByTypeAndDevice() {
        let all = [("b", "fridge-*"), ("a", "*"), ("c", "oven")].map {
            AlarmLimit(id: $0, metric: Metric(unchecked: "t"), devices: GlobPattern($1), low: nil, high: 8)
        }
        let book = LimitIndex(all)
        func found(_ device: String, _ metric: String = "t") -> [String] {
            book.limits(of: Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: metric))).map(\.id)
        }
        #expect(found("fridge-1") == ["a", "b"] && found("oven") == ["a", "c"] && found("oven", "u") == [])
    }

    @Test(arguments: ["cold-room", "a.b_c", "7"]) func goodNames(name: String) { #expect(AlarmLimit.isID(name)) }
    @Test(arguments: ["", ".", "..", "a b", "a/b", "ü"]) func badNames(name: String) { #expect(!AlarmLimit.isID(name)) }

    @Test func clocksAreSetTwiceAYear() {
        let hour: Int64 = 3_600_000_000
        let changes = [(10, 2), (20, 1), (30, 2)].map { (time: Int64, offset: Int64) in
            LocalClock.Change(time: Instant(microseconds: time), offset: offset * hour)
        }
        let clock = LocalClock(first: hour, changes: changes)
        let found = [0, 9, 10, 19, 20, 29, 30, 99].map { clock.offset(at: Instant(microseconds: $0)) / hour }
        #expect(found == [1, 1, 2, 2, 1, 1, 2, 2])
        #expect(LocalClock.utc.offset(at: .distantFuture) == 0)
    }
}
