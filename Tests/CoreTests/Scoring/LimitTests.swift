import Core
import Detection
import Ports
import Telemetry
import Testing

/// How a device's owner applies user-defined alarm limits.
@Suite struct LimitTests {
    private static func bench(_ limit: AlarmLimit) -> SlotBench {
        var bench = SlotBench("n0")
        bench.models.limits = LimitIndex([limit])
        bench.open()
        return bench
    }

    private static func limit(for seconds: Int64, hysteresis: Double? = 1) -> AlarmLimit {
        AlarmLimit(
            id: "l", metric: SlotBench.metric, low: nil, high: 30, hysteresis: hysteresis,
            patience: seconds * 1_000_000, priority: .high)
    }

    /// One reading each ten seconds.
    private static func results(_ bench: inout SlotBench, _ values: [Double], from start: Int = 0) -> [Verdict] {
        var results: [Verdict] = []
        for (index, value) in values.enumerated() {
            let time = Double(start + index) * 10
            for case .reply(_, _, let verdicts) in bench.ask(
                SlotBench.series, time: time, receivedAt: time, value: value)
            { results += verdicts }
        }
        return results
    }

    @Test func aValueOutsideIsAnAlarmOnceItLastsAndUntilItIsWellInside() {
        var bench = Self.bench(Self.limit(for: 30))
        let verdicts = Self.results(&bench, [20, 20, 31, 20, 31, 31, 31, 31, 31, 29.5, 28.9, 29.5, 20])
        let broken = verdicts.map { $0.model == Self.limit(for: 30).model && $0.result == .anomaly }
        #expect(broken == [false, false, false, false, false, false, false, true, true, true, false, false, false])
        #expect(verdicts[7].reason == "31 is above the limit l of 30")
        #expect(verdicts[9].reason == "29.5 is not back within the limit l of 30 yet")
    }

    @Test func aNewSensorThatCoolsDownRaisesNoSecondAlarm() {
        var bench = Self.bench(Self.limit(for: 0))
        bench.models = ModelRegistry()
        bench.models.limits = LimitIndex([Self.limit(for: 0)])
        let verdicts = Self.results(&bench, (0..<60).map { ($0 < 50 ? 40.0 : 20.0) + Double($0 % 7) / 50 })
        #expect(verdicts.map { $0.result == .anomaly } == (0..<60).map { $0 < 50 })
    }

    @Test func aBrokenLimitSurvivesAHandOver() throws {
        var (old, new) = (Self.bench(Self.limit(for: 30)), SlotBench("n1"))
        new.models.limits = old.models.limits
        _ = Self.results(&old, [20, 31, 31, 31, 31])
        new.handle(.owned(from: old.me))
        let gift = old.pull(by: new.me)
        new.handle(try .pulled(#require(gift), from: old.me))
        let verdicts = Self.results(&new, [29.5, 20], from: 5)
        #expect(verdicts.map(\.result) == [.anomaly, .normal])
    }

    @Test func everyLimitOfASeriesIsChecked() {
        var bench = Self.bench(Self.limit(for: 0))
        let wide = (0..<20).map {
            AlarmLimit(id: "a\($0)", metric: SlotBench.metric, low: nil, high: 99, priority: .high)
        }
        bench.models.limits = LimitIndex(wide + [Self.limit(for: 0)])
        #expect(Self.results(&bench, [20, 31]).last?.reason == "31 is above the limit l of 30")
    }

    @Test func aLimitThatIsGoneBreaksNothing() {
        var bench = Self.bench(Self.limit(for: 0))
        #expect(Self.results(&bench, [20, 31]).last?.result == .anomaly)
        bench.models.limits = LimitIndex()
        #expect(Self.results(&bench, [31], from: 2).last?.model.name != "limit-high")
    }
}
