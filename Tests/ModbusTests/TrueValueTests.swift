import Depth
import Testing

/// Compares what simulated machines hold with what Starling stores. A value may be missing, with a sign, and is never wrong.
@Suite(.tags(.seeded)) struct TrueValueTests {
    /// Two registers of one device say "no value" at once.
    @Test(arguments: [1_414, 1_458] as [UInt64]) func eachMissingValueHasItsOwnSign(seed: UInt64) throws {
        let plant = SimulatedPlant(seed: seed, blockCount: 1)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    /// The wall clock steps between the two parts of a request. In the last seed, a repeated frame agrees in a vote.
    @Test(arguments: [205, 646, 730_009] as [UInt64]) func formerFaultsStayMended(seed: UInt64) throws {
        let plant = SimulatedPlant(seed: seed, blockCount: 3)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    @Test func severalRepeatedFramesShiftNoAnswer() throws {
        let plant = SimulatedPlant(seed: 740_058, blockCount: 1)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    @Test(arguments: [1, 3]) func noFaultStoresAWrongValue(blockCount: Int) throws {
        let seeds = Depth.seeds(quick: 12, deep: 2_000)
        var (storedCount, failedCount) = (0, 0)
        for seed in seeds {
            let plant = SimulatedPlant(seed: seed, blockCount: blockCount)
            try plant.run()
            storedCount += plant.storedCount
            guard let fault = plant.faults.first else { continue }
            failedCount += 1
            Issue.record("seed \(seed): \(fault)")
        }
        print("Modbus seeds \(seeds), blocks of \(blockCount): \(failedCount) failed, \(storedCount) readings compared")
    }
}
