import Core
import Detection
import Ports
import Telemetry
import Testing

struct LookoutTests {
    /// An owner whose live readings wait behind history.
    private struct Bench {
        var owner: FaultBench
        var lookout = Lookout()
        var rows: [LiveReading] = []
        private var waiting: [ScoreCall] = []

        /// The series has reported each second, and last this value.
        init(for patience: Int64, last: Double = 4) {
            owner = FaultBench(for: patience)
            for second in 0..<30 {
                owner.hear(second < 29 ? 4 : last)
                owner.wait(1)
            }
        }

        var results: [ScoreResult] { rows.map(\.metric.verdict.result) }

        /// Shows a reading twice, as a retry does, and lets a second pass.
        mutating func preview(_ value: Double, _ metric: String = "t") {
            var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(2), number: CallNumber(1))
            let place = call.add(series: [Series(device: SlotBench.device, metric: Metric(unchecked: metric))])
            call.append(
                slot: SlotBench.slot, series: place, time: owner.time(), value: value, receivedAt: owner.time(),
                position: LogPosition(1_000) + waiting.count)
            waiting.append(call)
            let slot = owner.slot
            for _ in 0..<2 {
                rows += lookout.take(call, NameCatalogue(), owner.models, now: owner.moment) { _ in slot }
            }
            wait(1)
        }

        /// - Returns: The values that are left for the live feed.
        mutating func score() -> [Double] {
            exchange(&waiting, with: []).flatMap { call in
                _ = owner.slot.handle(.score(.init(1), call, call.parts[0]), now: owner.moment, models: &owner.models)
                let slot = owner.slot
                return lookout.settle(call) { _ in slot }.isEmpty ? call.values : []
            }
        }

        mutating func wait(_ seconds: Int) {
            for _ in 0..<seconds {
                owner.now += 1
                let (now, time, slot, limits) = (owner.moment, owner.time(), owner.slot, owner.models.limits)
                rows += lookout.tick(limits, now: now, at: time) { _ in slot }
                owner.silences += owner.slot.takeSilences(now, noticed: time, atMost: 9, beside: lookout)
                owner.faults += owner.slot.takeFaults(now, noticed: time, limits: limits, beside: lookout).faults
            }
        }
    }

    @Test func theFeedHearsOfABreachAndItsEndOnce() {
        var bench = Bench(for: 0)
        for value in [4, 9, 4, 4.1] { bench.preview(value) }
        #expect(bench.results == [.anomaly, .normal])
        #expect(bench.score() == [4.1])
    }

    @Test(arguments: [false, true]) func aForRunsFromTheReadingsArrival(isScoredMeanwhile: Bool) {
        var bench = Bench(for: 30)
        bench.preview(9)
        bench.wait(28)
        if isScoredMeanwhile { _ = bench.score() }
        #expect(bench.results == [])
        bench.wait(1)
        #expect(bench.results == [.anomaly])
    }

    @Test(arguments: [false, true]) func waitingCausesNoAlarmAndHidesNoSilence(isScored: Bool) {
        var bench = Bench(for: 30, last: 9)
        for _ in 0..<200 { bench.preview(4) }
        #expect(bench.rows.isEmpty && bench.owner.faults.isEmpty && bench.owner.silences.isEmpty)
        if isScored { _ = bench.score() }
        bench.wait(isScored ? 70 : 670)
        #expect(bench.owner.silences.count == 1)
    }

    @Test func aBreachInTheMiddleOfHistoryShortensNoFor() {
        var bench = Bench(for: 30)
        bench.owner.hear(9, "t2", ago: 500_000, isHistory: true)
        bench.preview(9, "t2")
        #expect(bench.results == [])
    }
}
