import Simulation
import Testing

/// Validates the checks of `PlantWorld`: each planted fault is found.
@Suite struct PlantFaultTests {
    @Test(arguments: PlantWorld.Fault.allCases) func plantedFaultsAreFound(fault: PlantWorld.Fault) {
        #expect((1...100).contains { !PlantWorld(seed: $0, fault: fault).findings.isEmpty })
    }
}
