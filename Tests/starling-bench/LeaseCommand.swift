import ArgumentParser
import Simulation

/// Runs the simulation of the pruner's lease on the production cores.
struct LeaseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lease",
        abstract: "Looks for a seed in which two leaders act at once, or none is found in time.",
        discussion: """
            Each seed is a few nodes, a lease keeper and a store on a virtual clock, under faults of each. \
            Exit code 1 if any seed failed.

            Examples:
              starling-bench lease --seeds 1..1000
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    @Flag(help: "Print every event.")
    var trace = false

    func run() throws {
        var tally = SeedTally()
        var (effects, refused, excused, leaderAfter, successorAfter) = (0, 0, 0, 0, 0)
        for seed in try SeedRange.parse(seeds) {
            let report = LeaseReport(seed: seed, isTraced: trace)
            for line in report.lines { print(line) }
            effects += report.effectsCount
            refused += report.refusalsCount
            excused += report.excusedCount > 0 ? 1 : 0
            leaderAfter = max(leaderAfter, Int(report.leaderAfterMax))
            successorAfter = max(successorAfter, Int(report.successorAfterMax))
            tally.add(seed, problem: report.problems.first)
        }
        try tally.finish([
            "effects": effects, "refused": refused, "excused_seeds": excused,
            "leader_worst_ttl_thousandths": leaderAfter, "successor_worst_ms": successorAfter / 1_000,
        ])
    }
}
