import Simulation
import Testing

/// Validates the checks of `CopyWorld`: each planted fault is found.
@Suite struct CopyFaultTests {
    private static let seeds: ClosedRange<UInt64> = 1...400

    @Test(arguments: CopyWorld.Fault.allCases) func aPlantedFaultIsFound(_ fault: CopyWorld.Fault) {
        #expect(Self.seeds.contains { !CopyWorld(seed: $0, fault: fault).problems.isEmpty })
    }
}
