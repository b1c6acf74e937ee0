import Foundation
import Testing

/// Set `STARLING_SEEDS` for more seeds.
struct BrokerWorldTests {
    private static let seeds = ProcessInfo.processInfo.environment["STARLING_SEEDS"].flatMap(UInt64.init) ?? 150

    @Test(arguments: BrokerWorld.Weather.allCases) func noMessageIsLost(weather: BrokerWorld.Weather) throws {
        var promised = 0
        for seed in 1...Self.seeds {
            var world = BrokerWorld(seed: seed, weather: weather)
            world.run()
            promised += world.promised.count
            try #require(world.faults + world.broker.faults == [], "seed \(seed)")
            try #require(world.broker.isDrained, "seed \(seed)")
            try #require(world.promised.filter { world.logged[$0] == nil } == [], "seed \(seed)")
            guard weather == .cuts else { continue }
            try #require(world.promised.filter { world.logged[$0] != 1 } == [], "seed \(seed): logged twice")
        }
        #expect(promised > 300 * Int(Self.seeds))
    }

    /// Without the long pause, the halves would take the session from each other about once a second.
    @Test func theHalvesOfASplitFlockSeldomTakeOver() {
        for seed in 1...min(Self.seeds, 30) {
            var world = BrokerWorld(seed: seed, weather: .cuts)
            world.runSplit()
            #expect((2...50).contains(world.broker.takeOvers), "seed \(seed)")
        }
    }
}
