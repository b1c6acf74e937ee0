import Core
import Detection
import Ports
import Telemetry
import Testing

/// A person has dropped a metric, or removed its formula.
struct EndedSeriesTests {
    private var owner = FaultBench(for: 0)

    private mutating func report(_ metrics: [String], times: Int = 20) {
        for _ in 0..<times {
            owner.wait(10)
            for metric in metrics { owner.hear(4, metric) }
        }
    }

    private mutating func drop() {
        owner.names = owner.names.applying([NameEntry(SlotBench.device, .role(Metric(unchecked: "t")), "dropped")])
    }

    private var silencesCount: Int { owner.silences.count + owner.faults.count { $0.kind == .silence } }

    @Test(arguments: [true, false], [[], ["u"]]) mutating func itIsMissedOnlyOnceItIsWantedAgain(
        isDropped: Bool, others: [String]
    ) {
        report(["t"] + others)
        if isDropped { drop() } else { owner.removeFormula(of: "t") }
        report(others, times: 100)
        #expect(silencesCount == 0)
        owner.names = NameCatalogue()
        report(others)
        #expect(silencesCount == 1)
    }

    @Test mutating func theRestOfItsDeviceIsStillMissed() {
        report(["t", "u"])
        drop()
        report([])
        #expect(owner.silences.count == 1)
    }

    @Test mutating func aWatchedSeriesIsMissedWhenTheOnlyKnownRhythmIsDropped() {
        report(["t"])
        owner.hear(4, "t2")
        drop()
        // Without a rhythm, a series is missed after three days.
        for _ in 0...SilenceTimeout.longest / SilenceWatch.pauseMax + 20 {
            owner.now += 2
            owner.wait(1)
        }
        #expect(owner.faults.map(\.series.metric.text) == ["t2"])
    }

    @Test(arguments: [0, 86_400] as [Int64]) mutating func oneOwnReadingRightAfterTheRemovalIsWatched(step: Int64) {
        owner = FaultBench(for: 60)
        report(["t"])
        owner.removeFormula(of: "t")
        if step == 0 { owner.slot.checkLimitsAgain() }
        owner.wait(1)
        owner.offset -= step
        owner.hear(9)
        let names = owner.names
        owner = owner.restarted(after: 0, for: 60)
        owner.names = names
        owner.wait(70)
        #expect(owner.faults.count { $0.kind == .anomaly } == 1)
    }

    @Test mutating func aDeviceThatSendsTheMetricItselfIsWatched() {
        report(["t", "u"])
        owner.removeFormula(of: "t")
        report(["t", "u"])
        report(["u"])
        #expect(silencesCount == 1)
    }
}
