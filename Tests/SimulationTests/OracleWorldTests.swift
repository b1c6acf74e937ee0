import Depth
import Simulation
import Testing

@Suite(.tags(.seeded)) struct OracleWorldTests {
    @Test func everyFaultReachesAPersonOrItsAlarmSaysWhyNot() {
        var duties = 0
        for seed in Depth.seeds(quick: 4, deep: 40) {
            let world = OracleWorld(seed: seed)
            #expect(world.findings == [], "seed \(seed)")
            duties += world.dutiesCount
        }
        #expect(duties > Depth.choose(quick: 8, deep: 200))
    }

    @Test func aSeedReplaysIdentically() {
        let stories = (0..<2).map { _ in OracleWorld(seed: 6, isTelling: true).story }
        #expect(stories[0] == stories[1] && stories[0].count > 100)
    }
}
