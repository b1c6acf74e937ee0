import ArgumentParser
import Simulation

/// Runs the oracle for system alarms and the heartbeat on the production cores.
struct TroublesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "troubles",
        abstract: "Looks for a seed in which the flock is blind without a system alarm or a missed heartbeat.",
        discussion: """
            Each seed is 45 minutes of three nodes on a virtual clock, while nodes, store, broker, disks and receivers \
            fail. Exit code 1 if any seed failed.

            Examples:
              starling-bench troubles --seeds 1..10000
            """)

    @Option(help: .init("The seeds to run.", valueName: "first..last"))
    var seeds = "1..200"

    func run() throws {
        var tally = SeedTally()
        var faults = 0
        for seed in try SeedRange.parse(seeds) {
            let world = TroubleWorld(seed: seed)
            faults += world.dutiesCount
            tally.add(
                seed,
                problem: world.findings.first
                    ?? world.falseEnds.first.map { ([$0] + world.story).joined(separator: "\n  ") })
        }
        try tally.finish(["faults": faults])
    }
}
