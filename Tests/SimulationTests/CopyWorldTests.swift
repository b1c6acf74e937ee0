import Depth
import Simulation
import Testing

/// For more seeds, run `starling-bench copies --seeds 1..20000`.
@Suite(.tags(.seeded)) struct CopyWorldTests {
    private static let seeds = Depth.seeds(quick: 30, deep: 400)

    @Test func oneLostDiskLosesNoReadingThatHadTwoCopies() {
        var (copied, takeovers) = (0, 0)
        for seed in Self.seeds {
            let world = CopyWorld(seed: seed)
            #expect(world.problems == [], "seed \(seed)")
            (copied, takeovers) = (copied + world.copiedCount, takeovers + world.takeoversCount)
        }
        #expect(copied > 100 * Self.seeds.count && takeovers > Self.seeds.count)
    }

    /// In the first two, a takeover commits just before a later run's claim. In the others, a record rots before it is shipped.
    @Test(arguments: [6315, 6893, 10278, 13861] as [UInt64]) func rareRacesLoseNothing(seed: UInt64) {
        #expect(CopyWorld(seed: seed).problems == [])
    }

    @Test func aTakeoverDoesNotReopenTheCheckpointOfARetiredLog() { #expect(CopyWorld(seed: 4578).problems == []) }

    @Test func aReplacedCopyIsDroppedAfterItsKeepersRestart() { #expect(CopyWorld(seed: 3865).problems == []) }

    @Test func aRunDoesNotClaimPositionsThatWereGivenTwice() { #expect(CopyWorld(seed: 15638).problems == []) }

    @Test func aSeedRunsTheSameWayTwice() {
        for seed in Self.seeds.prefix(Depth.choose(quick: 2, deep: 20)) {
            #expect(CopyWorld(seed: seed).trace == CopyWorld(seed: seed).trace)
        }
    }
}
