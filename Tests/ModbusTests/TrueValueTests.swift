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

    /// The wall clock steps between the two parts of a request. In the last two seeds, a repeated frame agrees in a vote.
    @Test(arguments: [205, 646, 730_009, 823_630] as [UInt64]) func formerFaultsStayMended(seed: UInt64) throws {
        let plant = SimulatedPlant(seed: seed, blockCount: 3)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    /// The wall clock steps during a vote. In the second seed, each split vote leaves a doubt for the next.
    /// In the last five, a false reply is outvoted, and the answer whose place it took comes after the vote.
    @Test(arguments: [950, 296, 625, 934_587, 938_270, 938_294, 942_806] as [UInt64])
    func votesOnDriftingValuesStayMended(
        seed: UInt64
    ) throws {
        let plant = SimulatedPlant(seed: seed, blockCount: 1, drifts: true)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    /// After a request is halved, the only marker that the unit answers looks like the halves.
    @Test(arguments: [(932_929, 1), (931_360, 3), (933_841, 3)] as [(UInt64, Int)])
    func anIgnoredMarkerStarvesNoValue(seed: UInt64, blockCount: Int) throws {
        let plant = SimulatedPlant(seed: seed, blockCount: blockCount)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    @Test func severalRepeatedFramesShiftNoAnswer() throws {
        let plant = SimulatedPlant(seed: 740_058, blockCount: 1)
        try plant.run()
        #expect(plant.faults.isEmpty)
    }

    @Test(arguments: [(1, false), (3, false), (1, true)])
    func noFaultStoresAWrongValue(blockCount: Int, drifts: Bool) throws {
        let seeds = Depth.seeds(quick: drifts ? 4 : 12, deep: drifts ? 500 : 2_000)
        var (storedCount, failedCount) = (0, 0)
        for seed in seeds {
            let plant = SimulatedPlant(seed: seed, blockCount: blockCount, drifts: drifts)
            try plant.run()
            storedCount += plant.storedCount
            guard let fault = plant.faults.first else { continue }
            failedCount += 1
            Issue.record("seed \(seed): \(fault)")
        }
        print(
            "Modbus seeds \(seeds), blocks of \(blockCount), drift \(drifts): \(failedCount) failed, \(storedCount) readings compared"
        )
    }
}
