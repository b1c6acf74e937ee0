import Simulation
import Testing

/// 200 fault simulations. For more, run `starling-bench simulate --seeds 1..10000`.
@Suite struct SeedTests {
    static let seedsCount: UInt64 = 200
    static let groupSize: UInt64 = 10
    static let groups = stride(from: 1, to: seedsCount, by: Int(groupSize)).map { $0..<($0 + groupSize) }

    @Test(arguments: groups) func nothingIsLostOrDoubled(_ seeds: Range<UInt64>) {
        for seed in seeds {
            let first = SeedReport(seed: seed)
            #expect(first.isGood, "\(first.shortestPrefix ?? first)")
            let second = SeedReport(seed: seed)
            #expect(first.digest == second.digest && first.eventsCount == second.eventsCount, "seed \(seed) strays")
        }
    }

    /// In these, many transactions of a large backlog time out. Returning to the full size after each success is too slow.
    @Test(arguments: [6852, 9712] as [UInt64]) func aBacklogDrainsDespiteTimeouts(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    @Test(arguments: [4608] as [UInt64]) func aSlotHandedOverJustAfterADeletionLosesTheDevice(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    /// The seeds must cover every kind of fault.
    @Test func seedsHaveDisastersOfEveryKind() {
        let actions = Set(
            (1...Self.seedsCount).flatMap { Scenario(seed: $0).steps.map(\.action.kind) })
        #expect(actions == Scenario.Action.kinds)
    }

    /// A planted fault's schedule is shrunk to the shortest failing prefix, whose trace agrees with the digest.
    @Test func aFailureIsCutShort() throws {
        let seed = try #require(
            (1...Self.seedsCount).first { !SeedReport(seed: $0, faults: [.trimBeforeCommit]).isGood })
        let whole = SeedReport(seed: seed, faults: [.trimBeforeCommit])
        let short = try #require(whole.shortestPrefix)
        let count = try #require(short.stepsCount)
        #expect(count <= whole.scenario.steps.count)
        #expect(!short.isGood)
        #expect(!short.trace().isEmpty)
        for fewer in 0..<count {
            #expect(SeedReport(whole.scenario, stepsCount: fewer, faults: [.trimBeforeCommit]).isGood)
        }
        #expect("\(short)".contains("seed \(seed)"))
    }
}
