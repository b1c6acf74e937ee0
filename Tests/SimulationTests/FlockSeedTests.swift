import Depth
import Simulation
import Testing

/// Membership fault simulations. For more seeds, run `starling-bench flock --seeds 1..10000`.
@Suite(.tags(.seeded)) struct FlockSeedTests {
    static let seedsCount: UInt64 = 200
    static let groupSize: UInt64 = 10
    static let groups = stride(from: 1, to: Depth.choose(quick: groupSize, deep: seedsCount), by: Int(groupSize)).map {
        $0..<($0 + groupSize)
    }

    @Test(arguments: groups) func everyTableBecomesTheSame(_ seeds: Range<UInt64>) {
        for seed in seeds {
            let report = FlockReport(seed: seed)
            #expect(report.isGood, "\(report.shortest ?? report)")
        }
    }

    /// A node whose local health is recovering after a long period of bad links must still detect a death in time.
    @Test func aDeathIsNoticedByNodesJustOutOfBadLinks() {
        let report = FlockReport(seed: 1_300)
        #expect(report.isGood, "\(report.shortest ?? report)")
    }

    @Test func aPairOutlivesLightLoss() {
        let report = FlockReport(seed: 2_029_416)
        #expect(report.isGood, "\(report.shortest ?? report)")
    }

    @Test func aSeedReplays() {
        for seed in stride(from: 1, to: Depth.choose(quick: Self.groupSize, deep: Self.seedsCount), by: 20) {
            let first = FlockReport(seed: seed)
            let second = FlockReport(seed: seed)
            #expect(first.digest == second.digest && first.eventsCount == second.eventsCount, "seed \(seed) strays")
        }
    }

    /// The seeds of the deep run must cover every kind of fault.
    @Test func seedsHaveDisastersOfEveryKind() {
        let kinds = Set((1...Self.seedsCount).flatMap { FlockScenario(seed: $0).steps.map(\.disaster.kind) })
        #expect(kinds == FlockDisaster.kinds)
    }
}
