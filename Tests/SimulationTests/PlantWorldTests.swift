import Depth
import Simulation
import Testing

@Suite(.tags(.seeded)) struct PlantWorldTests {
    @Test func noAlarmIsLostDoubledOrWronglyEnded() {
        for seed in Depth.seeds(quick: 4, deep: 100) {
            let world = PlantWorld(seed: seed)
            #expect(world.findings + world.falseEnds == [] && world.alarmsCount >= 4, "seed \(seed)")
        }
    }

    @Test(arguments: [2_020_065, 2_028_149]) func sendersThatChangeWithoutTheStoreLeaveOneActiveAlarm(seed: UInt64) {
        let world = PlantWorld(seed: seed)
        #expect(world.findings + world.falseEnds == [])
    }

    /// The live feed misses a breach, and the detector objects to the return from it.
    @Test func aLearnedAlarmBeginsWithTheBreachBeforeIt() {
        let world = PlantWorld(seed: 2_260_454)
        #expect(world.findings + world.falseEnds == [])
    }

    /// A sender begins in a store outage, in the midst of a learned alarm that goes on to break a limit, or
    /// that does so when it returns.
    @Test(arguments: [2_312_374, 2_364_965]) func anAlarmBeginsWithTheVerdictsThatItsSenderMissed(seed: UInt64) {
        let world = PlantWorld(seed: seed)
        #expect(world.findings + world.falseEnds == [])
    }

    /// A sender without the store gives a return a row of its own, whose worst value later lies within the limits.
    @Test(arguments: [2_270_690, 2_280_344, 2_290_156] as [UInt64]) func aLaterPeakDoesNotPartAnAlarm(seed: UInt64) {
        let world = PlantWorld(seed: seed)
        #expect(world.findings + world.falseEnds == [])
    }

    /// Values beyond a milder limit follow the alarm of a graver one, and a brief return precedes another fault.
    @Test(arguments: [2_240_461, 2_111_542, 2_026_660]) func aValueBeyondALimitContinuesItsAlarm(seed: UInt64) {
        let world = PlantWorld(seed: seed)
        #expect(world.findings + world.falseEnds == [])
    }
}
