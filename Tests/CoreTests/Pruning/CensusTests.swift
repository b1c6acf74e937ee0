import Ports
import Telemetry
import Testing
import Upkeep

@Suite struct CensusTests {
    /// The devices' last reports are spread over their true interval. The first has been silent for `longest` seconds.
    @Test(arguments: [
        (seeming: 402, real: 2, longest: 60, isHeld: true), (seeming: 50, real: 50, longest: 60, isHeld: true),
        (seeming: 402, real: 2, longest: 2, isHeld: false), (seeming: 50, real: 50, longest: 50, isHeld: false),
    ])
    func aFleetThatIsCutOffHoldsDeletionsWhateverItsRhythm(seeming: Int, real: Int, longest: Int, isHeld: Bool) {
        let rules = PruneRules(period: 1_000_000, inactiveAfter: 15_000_000, deleteAfter: 60_000_000, retention: nil)
        let now = Instant(microseconds: 1_700_000_000_000_000)
        let query = rules.census(through: now, old: .distantPast, approved: nil)
        var census = Census()
        for percent in 0..<100 {
            let heard = now.advanced(byMicroseconds: Int64(real * percent - longest * 100) * 10_000)
            census.count(query.standing(heard: heard, usualInterval: Int64(seeming) * 1_000_000))
        }
        #expect(census.isUnclear == isHeld)
    }
}
