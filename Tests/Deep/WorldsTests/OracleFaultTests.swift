import Simulation
import Testing

/// Validates the checks of `OracleWorld`: each planted fault is found.
@Suite struct OracleFaultTests {
    @Test(arguments: OracleWorld.Fault.allCases) func plantedFaultsAreFound(fault: OracleWorld.Fault) {
        #expect((1...100).contains { !OracleWorld(seed: $0, fault: fault).findings.isEmpty })
    }
}
