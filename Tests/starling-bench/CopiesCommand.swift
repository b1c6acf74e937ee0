import ArgumentParser
import Simulation

/// Runs the simulation of copies on the production cores.
struct CopiesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copies",
        abstract: "Looks for a seed in which one lost disk loses a reading that had two copies.",
        discussion: """
            Each seed is 30 seconds of two to five machines on a virtual clock. They crash, lose power, leave and are \
            cut off, the store is away, and one disk is lost or damaged. Exit code 1 if any seed failed.

            Examples:
              starling-bench copies --seeds 1..20000
              starling-bench copies --seeds 42 --trace
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    @Flag(help: "Print every event.")
    var trace = false

    func run() throws {
        var tally = SeedTally()
        var (copied, takeovers, retirements) = (0, 0, 0)
        for seed in try SeedRange.parse(seeds) {
            let world = CopyWorld(seed: seed, isTraced: trace)
            for line in world.trace.lines { print(line) }
            copied += world.copiedCount
            takeovers += world.takeoversCount
            retirements += world.retirementsCount
            tally.add(seed, problem: world.problems.first)
        }
        try tally.finish(["copied_readings": copied, "takeovers": takeovers, "retirements": retirements])
    }
}
