import Depth
import Simulation
import Testing

/// Fault simulations. For more seeds, run `starling-bench simulate --seeds 1..10000`.
@Suite(.tags(.seeded)) struct SeedTests {
    static let seedsCount: UInt64 = 200
    static let groupSize: UInt64 = 10
    static let groups = stride(from: 1, to: Depth.choose(quick: groupSize, deep: seedsCount), by: Int(groupSize)).map {
        $0..<($0 + groupSize)
    }

    @Test(arguments: groups) func nothingIsLostOrDoubled(_ seeds: Range<UInt64>) {
        for seed in seeds {
            let first = SeedReport(seed: seed)
            #expect(first.isGood, "\(first.shortestPrefix ?? first)")
            let second = SeedReport(seed: seed)
            #expect(first.digest == second.digest && first.eventsCount == second.eventsCount, "seed \(seed) strays")
        }
    }

    @Test(arguments: [4608] as [UInt64]) func aSlotHandedOverJustAfterADeletionLosesTheDevice(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    /// A sensor's error for the newest time, a tie after a repeated reading, and a trim that is under way at a restore.
    @Test(arguments: [2_213_883, 2_033_492, 2_033_805] as [UInt64]) func theChecksKnowTheRareCases(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    /// The seeds of the deep run must cover every kind of fault.
    @Test func seedsHaveDisastersOfEveryKind() {
        let actions = Set(
            (1...Self.seedsCount).flatMap { Scenario(seed: $0).steps.map(\.action.kind) })
        #expect(actions == Scenario.Action.kinds)
    }
}
