import Simulation
import Testing

/// Validates the checks of `LeaseWorld`.
@Suite struct LeaseFaultTests {
    /// Every planted fault is found within this many seeds.
    static let faultSeedsCount: UInt64 = 1_000

    @Test(arguments: PlantedLeaseFault.allCases) func isFound(_ fault: PlantedLeaseFault) {
        let found = (1...Self.faultSeedsCount).lazy.map { LeaseReport(seed: $0, fault: fault) }.first { !$0.isGood }
        #expect(found != nil, "\(fault) was not found")
        if let found { print("lease: \(fault) is found by seed \(found.scenario.seed): \(found.problems[0])") }
    }
}
