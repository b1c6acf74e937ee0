import Simulation
import Testing

/// Validates the checks of `PruneWorld`: each planted fault is found.
@Suite struct PruneFaultTests {
    @Test(arguments: PlantedPruneFault.allCases)
    func everyPlantedFaultIsFound(fault: PlantedPruneFault) async {
        var found: UInt64?
        for seed in UInt64(1)...400 where found == nil {
            let world = PruneWorld(seed: seed, fault: fault)
            await world.run()
            if await !world.problems.isEmpty { found = seed }
        }
        #expect(found != nil, "\(fault)")
    }
}
