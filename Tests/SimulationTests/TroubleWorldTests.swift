import Simulation
import Testing

struct TroubleWorldTests {
    private static let seeds: ClosedRange<UInt64> = 1...100

    @Test func noScheduleLeavesTheFlockBlindInSilence() {
        var duties = 0
        for seed in Self.seeds {
            let world = TroubleWorld(seed: seed)
            #expect(world.findings == [], "seed \(seed): \(world.story.joined(separator: "\n"))")
            duties += world.dutiesCount
        }
        #expect(duties > Self.seeds.count / 3)
    }

    @Test(arguments: TroubleWorld.Fault.allCases) func aPlantedFaultIsFound(_ fault: TroubleWorld.Fault) {
        #expect(Self.seeds.contains { !TroubleWorld(seed: $0, fault: fault).findings.isEmpty })
    }
}
