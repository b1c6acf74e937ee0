import ArgumentParser
import Simulation

/// Runs the simulation of an MQTT session on the production cores.
struct BrokerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "broker",
        abstract: "Looks for a seed in which an MQTT message of QoS 1 is lost.",
        discussion: """
            Each seed is two nodes and a broker on a virtual clock, while connections break and readers crash. \
            Exit code 1 if any seed failed.

            Examples:
              starling-bench broker --seeds 1..1000
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    func run() throws {
        var tally = SeedTally()
        var messages = 0
        for seed in try SeedRange.parse(seeds) {
            var problems: [String] = []
            for weather in BrokerWorld.Weather.allCases {
                var world = BrokerWorld(seed: seed, weather: weather)
                world.run()
                messages += world.promised.count
                problems += world.problems.map { "\(weather): \($0)" }
            }
            tally.add(seed, problem: problems.first)
        }
        try tally.finish(["messages": messages])
    }
}
