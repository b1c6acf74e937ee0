import Depth
import Testing

/// Compares what simulated machines hold with what Starling stores. A value may be missing, with a sign, and is never wrong.
@Suite(.tags(.seeded)) struct TrueValueTests {
    @Test func noFaultStoresAWrongValue() throws {
        let seeds = Depth.seeds(quick: 12, deep: 2_000)
        var (storedCount, failedCount) = (0, 0)
        for seed in seeds {
            let plant = SimulatedPlant(seed: seed)
            try plant.run()
            storedCount += plant.storedCount
            guard let fault = plant.faults.first else { continue }
            failedCount += 1
            Issue.record("seed \(seed): \(fault)")
        }
        print("Modbus seeds \(seeds): \(failedCount) failed, \(storedCount) readings compared")
    }
}
