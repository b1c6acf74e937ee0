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

    /// Each of these has a rare meeting of a stepped clock, a crash, a store outage or a second sender.
    @Test(arguments: [
        617, 745, 884, 969, 1072, 1210, 1849, 1861, 2076, 2197, 2441, 2442, 2791, 2843, 2878, 3015, 3024, 3310, 3522,
        3715, 3724, 3781, 3874, 3895, 4025, 4304, 4361, 4547, 4780, 4882, 4930, 5294, 5409, 5866, 6382, 6786, 6960,
        7749, 7776, 8056, 8434, 8568, 8831, 8833, 8901, 9244, 9432, 9637, 9932,
    ])
    func rareTroublesLoseNoFault(seed: UInt64) { #expect(OracleWorld(seed: seed).findings == []) }

    @Test(arguments: OracleWorld.Fault.allCases) func plantedFaultsAreFound(fault: OracleWorld.Fault) {
        #expect((1...100).contains { !OracleWorld(seed: $0, fault: fault).findings.isEmpty })
    }

    @Test func aSeedReplaysIdentically() {
        let stories = (0..<2).map { _ in OracleWorld(seed: 6, isTelling: true).story }
        #expect(stories[0] == stories[1] && stories[0].count > 100)
    }
}
