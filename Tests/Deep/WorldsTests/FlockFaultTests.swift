import Simulation
import Testing

/// Validates the checks of `VirtualFlock`.
@Suite struct FlockFaultTests {
    private static let seedsCount: UInt64 = 200

    /// Each planted bug is detected within the seeds that `FlockSeedTests` runs.
    @Test(arguments: PlantedMistake.allCases) func plantedMistakesAreFound(_ mistake: PlantedMistake) {
        let found = (1...Self.seedsCount).lazy.map { FlockReport(seed: $0, mistake: mistake) }.first { !$0.isGood }
        #expect(found != nil, "\(mistake) was not found")
    }

    @Test func aFailureIsCutShortAndTold() throws {
        let whole = try #require(
            (1...Self.seedsCount).lazy.map { FlockReport(seed: $0, mistake: .goneAreGivenUp) }.first { !$0.isGood })
        let short = try #require(whole.shortest)
        #expect(!short.isGood)
        #expect(short.lines.contains { $0.contains("disaster") })
        #expect("\(short)".contains("seed \(whole.scenario.seed): FAILED"))
    }
}
