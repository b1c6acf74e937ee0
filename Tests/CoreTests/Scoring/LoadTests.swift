import Core
import Detection
import Ports
import Telemetry
import Testing

/// What an owner finds while it stalls, or lacks a model or a stored state.
struct LoadTests {
    private static func noise(_ index: Int) -> Double { Double(index * 7 % 11) / 10 }

    @Test(arguments: [(4, 56), (4, 2), (30, 30), (100, 20)] as [(Int64, Int64)], [false, true])
    func stallsThatKeepComingHideNoSilenceAndCauseNone(turn: (stall: Int64, work: Int64), isDead: Bool) {
        var bench = FaultBench(for: 30)
        for second in 0..<30 {
            bench.wait(1)
            bench.hear(second < 29 ? 4 : 9)
        }
        for _ in 0...(150 / turn.work) {
            bench.now += turn.stall
            for _ in 0..<turn.work {
                bench.wait(1)
                if !isDead { bench.hear(9) }
            }
        }
        #expect(bench.silences.count == (isDead ? 1 : 0))
        #expect(bench.faults.map(\.kind) == [.anomaly])
    }

    /// The results of a series without a model or a limit, for the values that follow its quiet readings.
    private func results(after count: Int, at level: Double, every step: Int64, _ values: [Double]) -> [ScoreResult?] {
        var bench = FaultBench(for: 0)
        let all = ((0..<count).map { level + Self.noise($0) } + values).map { value in
            bench.now += step
            return bench.hear(value, "air")?.result
        }
        #expect(all.prefix(count).allSatisfy { $0 == .learning })
        return Array(all.dropFirst(count))
    }

    @Test(arguments: [(21, 60), (100, 600), (21, 3_600), (60, 3_600), (180, 3_600), (60, 43_200)] as [(Int, Int64)])
    func aThawNeedsNoModel(count: Int, step: Int64) {
        let found = results(after: count, at: -20, every: step, [9, 9.2, -19.5, -19.4, -19.6, -19.5, -19.4, -19.6])
        #expect(found[1...2] == [.anomaly, .normal] && found.last == .learning)
    }

    @Test(arguments: [(124, [0, 0]), (17, [900, 900]), (20, [26, 26]), (20, [70, 20.5])] as [(Double, [Double])])
    func aYoungSeriesMaySwitchOrPeak(level: Double, values: [Double]) {
        #expect(results(after: 50, at: level, every: 30, values) == [.learning, .learning])
    }

    @Test(arguments: [(40, 10), (25, 60), (120, 60), (40, 600), (80, 900), (22, 3_600)] as [(Int, Int64)])
    func aSmallerThawThatLastsNeedsNoModel(count: Int, step: Int64) {
        #expect(results(after: count, at: -20, every: step, [-13.1, -13.3, -12.9, -13.2]).last == .anomaly)
    }

    @Test func aThawThatArrivesLateNeedsNoModel() {
        var bench = FaultBench(for: 0)
        for index in 0..<100 {
            bench.now += 3_600
            bench.hear(-20 + Self.noise(index), "air")
        }
        #expect(bench.hear(9, "air", ago: 9_000)?.result == .anomaly)
        #expect(bench.hear(-19.5, "air", ago: 5_400)?.result == .learning)
    }

    @Test func aStateThatLoadsLateKeepsWhatItHasLearned() {
        var bench = FaultBench(for: 0)
        for index in 0..<300 {
            bench.now += 600
            bench.hear(Self.noise(index))
        }
        let rows = bench.slot.takeChanged(atMost: 9)
        bench.slot = SlotCore(slot: SlotBench.slot)
        for event in [SlotCore.Event.owned(from: nil), .warmFailed] {
            _ = bench.slot.handle(event, now: bench.moment, models: &bench.models)
        }
        bench.now += 600
        bench.hear(0.5)
        _ = bench.slot.handle(.warmed(rows, []), now: bench.moment, models: &bench.models)
        bench.now += 600
        #expect(bench.hear(7)?.result == .anomaly)
    }

    @Test func unscoredHistoryBreaksNoLimit() {
        var bench = FaultBench(for: 1_800)
        bench.hear(4, ago: 500_000, isHistory: true)
        bench.store(9, ago: 400_000)
        bench.hear(4)
        bench.compare(for: 100)
        #expect(bench.faults.isEmpty)
    }
}
