import Core
import Detection
import Ports
import Telemetry
import Testing

/// How an owner judges series of words, and series that are only stored.
@Suite struct StateTests {
    private var bench = SlotBench("n0")
    private var time = 0.0

    init() { bench.open() }

    /// One reading every ten minutes.
    private mutating func send(_ values: [Double]) -> [Verdict] {
        var all: [Verdict] = []
        for value in values {
            time += 600
            for case .reply(_, _, let verdicts) in bench.ask(
                SlotBench.series, time: time, receivedAt: time, value: value)
            {
                all += verdicts
            }
        }
        return all
    }

    private mutating func alarms(_ words: String...) -> [Bool] {
        send(words.map(StateWord.number)).map { $0.result == .anomaly }
    }

    @Test mutating func aRareStateIsAnAlarmUntilItEndsOrIsAccepted() {
        let day = (0..<144).map { $0 % 36 == 0 ? "defrost" : $0 % 2 == 0 ? "cool" : "off" }
        #expect(send((day + day + day).map(StateWord.number)).allSatisfy { $0.result == .normal })
        #expect(
            alarms("defrost", "fault", "fault", "off", "alarm", "cool", "eco") == [
                false, true, true, false, true, false, true,
            ])
        let outcome = bench.core.take(.accept, of: SlotBench.device, nil, at: .epoch)
        #expect(outcome == .done)
        #expect(alarms("eco", "cool", "eco") == [false, false, false])
    }

    @Test mutating func aUsualStateIsLearnedAfterManyOthers() {
        let words = (0..<StateWord.countMax).map { "code \($0)" } + [String](repeating: "cool", count: 300)
        _ = send(words.map(StateWord.number))
        #expect(alarms("fault", "cool") == [true, false])
    }

    @Test mutating func theFirstWordAfterDaysOfNormalIsRare() {
        _ = send([Double](repeating: 0, count: 300))
        let verdicts = send([StateWord.number(of: "overheat"), 0])
        #expect(verdicts.map(\.result) == [.anomaly, .normal])
        #expect(verdicts[0].finding?.value == StateWord.number(of: "overheat"))
    }

    @Test func whatWasLearnedOfStatesOutlastsARestart() {
        var (state, models) = (SeriesState(), ModelRegistry())
        func judge(_ word: String, day: Int64) -> ScoreResult {
            let time = Instant(microseconds: day * 86_400_000_000)
            let reading = SeriesState.Arrival(time: time, value: StateWord.number(of: word), receivedAt: time)
            defer { state = SeriesState(state.row(of: SlotBench.series)) }
            return state.judge(reading, of: SlotBench.series, &models, now: Moment(microseconds: 0)).verdict.result
        }
        let results = [judge("heat", day: 1), judge("fault", day: 9), judge("fault", day: 10), judge("heat", day: 11)]
        #expect(results == [.normal, .anomaly, .anomaly, .normal])
    }

    @Test mutating func aLimitNamesAStateAndBoundsIgnoreIt() {
        bench.models.limits = LimitIndex([
            AlarmLimit(id: "s", metric: SlotBench.metric, low: nil, high: nil, states: ["Fault", "on"], patience: 0),
            AlarmLimit(id: "b", metric: SlotBench.metric, low: nil, high: 8, patience: 0),
        ])
        let findings = send(["heat", "fault", "heat", "ON"].map(StateWord.number)).map {
            $0.finding
        }
        #expect(findings.map { $0?.phrase } == [nil, "Fault", nil, "on"] && findings[1]?.limitID == "s")
    }

    @Test mutating func aSecondWordForOneBreaksABoundAsOneDoes() {
        bench.models.limits = LimitIndex([
            AlarmLimit(id: "b", metric: SlotBench.metric, low: nil, high: 0.5, patience: 0)
        ])
        let verdicts = send([0, StateWord.code(of: "triggered"), StateWord.code(of: "clear")])
        #expect(verdicts.map(\.result) == [.normal, .anomaly, .normal])
        #expect(verdicts[1].reason?.hasPrefix("1 is above the limit b") == true)
    }

    @Test(arguments: [("t.state", ["s"]), ("t.state[a]", ["s"]), ("t", ["b", "s"]), ("tstate", []), ("u.state", [])])
    func aLimitOnStatesCoversTheWordsOfAMetric(metric: String, ids: [String]) {
        let index = LimitIndex([
            AlarmLimit(id: "s", metric: Metric(unchecked: "t"), low: nil, high: nil, states: ["error"]),
            AlarmLimit(id: "b", metric: Metric(unchecked: "t"), low: 2, high: nil),
        ])
        #expect(index.limits(of: Series(device: SlotBench.device, metric: Metric(unchecked: metric))).map(\.id) == ids)
    }

    @Test mutating func aStoredSeriesHasLimitsAndNoLearnedAlarms() {
        bench.models.roles.set(chosen: nil, preset: .stored, of: SlotBench.series)
        bench.models.limits = LimitIndex([
            AlarmLimit(id: "b", metric: SlotBench.metric, low: nil, high: 900, patience: 0)
        ])
        let verdicts = send((0..<400).map { 20 + Double($0 % 3) } + [800, 999, 20])
        #expect(verdicts.indices.filter { verdicts[$0].result != .normal } == [401])
    }
}
