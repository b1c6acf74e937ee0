import Simulation
import Testing

/// Validates the checks of `TroubleWorld`: each planted fault is found.
@Suite struct TroubleFaultTests {
    private static let seeds: ClosedRange<UInt64> = 1...100

    @Test(arguments: TroubleWorld.Fault.allCases) func aPlantedFaultIsFound(_ fault: TroubleWorld.Fault) {
        #expect(Self.seeds.contains { !TroubleWorld(seed: $0, fault: fault).findings.isEmpty })
    }
}
