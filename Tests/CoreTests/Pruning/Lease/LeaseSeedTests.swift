import Depth
import Simulation
import Testing

/// Fault simulations of a few nodes, a lease keeper and a store.
/// For more seeds, run `starling-bench lease --seeds 1..10000`.
@Suite(.tags(.seeded)) struct LeaseSeedTests {
    @Test func oneActsAtATimeAndOneIsFoundInTime() {
        var (refusals, excused) = (0, 0)
        for seed in Depth.seeds(quick: 20, deep: 200) {
            let report = LeaseReport(seed: seed)
            #expect(report.isGood, "\(report)")
            refusals += report.refusalsCount
            excused += report.excusedCount
        }
        // Both are too rare to expect of a few seeds.
        let least = Depth.choose(quick: 0, deep: 1)
        #expect(refusals >= least && excused >= least, "a flock to which nothing happens proves nothing")
    }

    @Test func aSeedReplays() {
        for seed in stride(from: UInt64(1), to: Depth.choose(quick: 40, deep: 200), by: 20) {
            let first = LeaseReport(seed: seed)
            let second = LeaseReport(seed: seed, isTraced: true)
            #expect(first.digest == second.digest && first.eventsCount == second.eventsCount, "seed \(seed) strays")
            #expect(second.lines.count == Int(second.eventsCount))
        }
    }

    @Test func seedsHaveDisastersOfEveryKind() {
        let kinds = Set((1...UInt64(200)).flatMap { LeaseScenario(seed: $0).storms.joined().map(\.disaster.kind) })
        #expect(kinds == LeaseScenario.kinds)
    }
}
