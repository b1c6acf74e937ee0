import Simulation
import Testing

@Suite struct OracleWorldTests {
    @Test func everyFaultReachesAPersonOrItsAlarmSaysWhyNot() {
        var duties = 0
        for seed in 1...40 as ClosedRange<UInt64> {
            let world = OracleWorld(seed: seed)
            #expect(world.findings == [], "seed \(seed)")
            duties += world.dutiesCount
        }
        #expect(duties > 200)
    }

    @Test(arguments: OracleWorld.Fault.allCases) func plantedFaultsAreFound(fault: OracleWorld.Fault) {
        #expect((1...100).contains { !OracleWorld(seed: $0, fault: fault).findings.isEmpty })
    }

    @Test func aSeedReplaysIdentically() {
        let stories = (0..<2).map { _ in OracleWorld(seed: 6, isTelling: true).story }
        #expect(stories[0] == stories[1] && stories[0].count > 100)
    }
}
