import Depth
import Simulation
import Testing

/// For more seeds, run `starling-bench failover --seeds 1..10000`.
@Suite(.tags(.seeded)) struct FailoverWorldTests {
    @Test func aStoreThatStepsBackIsRefilledAndTold() async {
        for seed in Depth.seeds(quick: 20, deep: 1_000) {
            #expect(await FailoverWorld.run(seed: seed).problems == [], "seed \(seed)")
        }
    }

    @Test(arguments: FailoverWorld.Fault.allCases) func theOracleFinds(_ fault: FailoverWorld.Fault) async {
        for seed: UInt64 in 1...200 where await !FailoverWorld.run(seed: seed, fault: fault).problems.isEmpty { return }
        Issue.record("no seed finds \(fault)")
    }
}
