import Depth
import Simulation
import Telemetry
import Testing

@Suite(.tags(.seeded)) struct PruneWorldTests {
    /// For more, run `starling-bench pruning --seeds 1..10000`.
    private static let seeds = Depth.seeds(quick: 10, deep: 100)

    /// No device that tries to report is deleted, no accepted reading is discarded, no leader acts with a stale token,
    /// and devices that are really gone are deleted, but not before their alarms are seen.
    @Test func noSeedDoesHarm() async {
        var (deleted, hidden, refused, spared) = (0, 0, 0, 0)
        for seed in Self.seeds {
            let world = PruneWorld(seed: seed)
            await world.run()
            let problems = await world.problems
            #expect(problems.isEmpty, "seed \(seed): \(problems.prefix(3))")
            deleted += await world.deletedCount
            hidden += await world.hiddenCount
            refused += await world.refusedCount
            spared += await world.sparedCount
        }
        // Guard against simulations that pass because nothing happens.
        #expect(
            deleted > Depth.choose(quick: 0, deep: Self.seeds.count) && hidden > Depth.choose(quick: 0, deep: deleted))
        #expect(refused >= Depth.choose(quick: 0, deep: 1) && spared > 0)
    }

    /// Regression: most devices were cut off, but slow ones were only late, so no mass outage was detected and one
    /// device was deleted.
    @Test func aCutOffDeviceIsNotDeleted() async {
        let world = PruneWorld(seed: 3_993, hasAlarms: false)
        await world.run()
        #expect(await world.problems.isEmpty)
    }
}
