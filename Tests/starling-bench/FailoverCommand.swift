import ArgumentParser
import Simulation

/// Runs the simulation of a store that steps back on the production cores.
struct FailoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "failover",
        abstract: "Looks for a seed in which a store that steps back leaves the record wrong, or a person untold.",
        discussion: """
            Each seed is 40 seconds of one to three nodes on a virtual clock. The store steps back up to four times, nodes \
            crash, and people delete readings and change settings. Exit code 1 if any seed failed.

            Examples:
              starling-bench failover --seeds 1..10000
              starling-bench failover --plant trimmedAtOnce
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    @Option(help: .init("A bug to plant, which the oracle must find.", valueName: "bug"))
    var plant: FailoverWorld.Fault?

    func run() async throws {
        var tally = SeedTally()
        var (steps, lost, deleted) = (0, 0, 0)
        for seed in try SeedRange.parse(seeds) {
            let report = await FailoverWorld.run(seed: seed, fault: plant)
            steps += report.stepsCount
            lost += report.lostCount
            deleted += report.deletedAgainCount
            tally.add(seed, problem: report.problems.first)
        }
        try tally.finish([
            "steps_back": steps, "lost_and_counted": lost, "deleted_again_and_told": deleted,
        ])
    }
}

extension FailoverWorld.Fault: ExpressibleByArgument {}
