import Depth
import Simulation
import Testing

/// For more seeds, run `starling-bench broker --seeds 1..10000`.
@Suite(.tags(.seeded)) struct BrokerWorldTests {
    private static let seeds = Depth.seeds(quick: 12, deep: 150)

    @Test(arguments: BrokerWorld.Weather.allCases) func noMessageIsLost(weather: BrokerWorld.Weather) throws {
        var promised = 0
        for seed in Self.seeds {
            var world = BrokerWorld(seed: seed, weather: weather)
            world.run()
            promised += world.promised.count
            try #require(world.problems == [], "seed \(seed)")
        }
        #expect(promised > 300 * Self.seeds.count)
    }

    @Test(arguments: [2_024_054, 2_026_499, 2_030_080, 2_030_188] as [UInt64])
    func aCutBetweenTwoCopiesStoresOne(seed: UInt64) {
        var world = BrokerWorld(seed: seed, weather: .cuts)
        world.run()
        #expect(world.problems == [])
    }

    @Test func aFullLogBetweenTwoCopiesStoresOne() {
        var world = BrokerWorld(seed: 2_308_562, weather: .cuts)
        world.run()
        #expect(world.problems == [])
    }

    /// Without the long pause, the halves would take the session from each other about once a second.
    @Test func theHalvesOfASplitFlockSeldomTakeOver() {
        for seed in Depth.seeds(quick: 3, deep: 30) {
            var world = BrokerWorld(seed: seed, weather: .cuts)
            world.runSplit()
            #expect((2...50).contains(world.takeOversCount), "seed \(seed)")
        }
    }
}
