import ArgumentParser
import Simulation

/// Runs the simulation of pruning on the production cores.
struct PruningCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pruning",
        abstract: "Looks for a seed in which the pruner deletes a living device, or keeps one that is gone.",
        discussion: """
            Each seed is a fleet and its pruner on a virtual clock, under outages and changes of the leader. \
            Exit code 1 if any seed failed.

            Examples:
              starling-bench pruning --seeds 1..1000
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    func run() async throws {
        var tally = SeedTally()
        var (hidden, deleted, refused) = (0, 0, 0)
        for seed in try SeedRange.parse(seeds) {
            let world = PruneWorld(seed: seed)
            await world.run()
            hidden += await world.hiddenCount
            deleted += await world.deletedCount
            refused += await world.refusedCount
            tally.add(seed, problem: await world.problems.first)
        }
        try tally.finish(["hidden": hidden, "deleted": deleted, "refused": refused])
    }
}
