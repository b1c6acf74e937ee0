import Simulation
import Testing

/// For more seeds, run `starling-bench copies --seeds 1..20000`.
struct CopyWorldTests {
    private static let seeds: ClosedRange<UInt64> = 1...400

    @Test func oneLostDiskLosesNoReadingThatHadTwoCopies() {
        var (copied, takeovers) = (0, 0)
        for seed in Self.seeds {
            let world = CopyWorld(seed: seed)
            #expect(world.problems == [], "seed \(seed)")
            (copied, takeovers) = (copied + world.copiedCount, takeovers + world.takeoversCount)
        }
        #expect(copied > 100 * Self.seeds.count && takeovers > Self.seeds.count)
    }

    @Test func aSeedRunsTheSameWayTwice() {
        for seed in Self.seeds.prefix(20) { #expect(CopyWorld(seed: seed).trace == CopyWorld(seed: seed).trace) }
    }

    @Test(arguments: CopyWorld.Fault.allCases) func aPlantedFaultIsFound(_ fault: CopyWorld.Fault) {
        #expect(Self.seeds.contains { !CopyWorld(seed: $0, fault: fault).problems.isEmpty })
    }
}
