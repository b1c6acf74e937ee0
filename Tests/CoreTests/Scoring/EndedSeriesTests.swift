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

    @Test mutating func aDeviceThatSendsTheMetricItselfIsWatched() {
        report(["t", "u"])
        owner.removeFormula(of: "t")
        report(["t", "u"])
        report(["u"])
        #expect(silencesCount == 1)
    }
}
