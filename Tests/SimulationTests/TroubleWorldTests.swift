import Depth
import Simulation
import Testing

@Suite(.tags(.seeded)) struct TroubleWorldTests {
    private static let seeds = Depth.seeds(quick: 12, deep: 100)

    @Test func noScheduleLeavesTheFlockBlindInSilence() {
        var duties = 0
        for seed in Self.seeds {
            let world = TroubleWorld(seed: seed)
            #expect(world.findings + world.falseEnds == [], "seed \(seed): \(world.story.joined(separator: "\n"))")
            duties += world.dutiesCount
        }
        #expect(duties > Depth.choose(quick: 0, deep: Self.seeds.count / 3))
    }
}
