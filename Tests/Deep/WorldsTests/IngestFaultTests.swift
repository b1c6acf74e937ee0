import Simulation
import Testing

/// Validates the checks: each bug planted in a driver, store or core is detected within the seeds that `SeedTests` runs.
@Suite struct IngestFaultTests {
    private static let seedsCount: UInt64 = 200

    @Test(arguments: PlantedFault.allCases) func isFound(_ fault: PlantedFault) {
        let found = (1...Self.seedsCount).lazy.map { SeedReport(seed: $0, faults: [fault]) }.first { !$0.isGood }
        #expect(found != nil, "\(fault) was not found")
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
