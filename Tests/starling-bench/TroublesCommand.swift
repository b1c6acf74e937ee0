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
        var (done, failed, faults) = (0, 0, 0)
        for seed in try SeedRange.parse(seeds) {
            let world = TroubleWorld(seed: seed)
            (done, faults) = (done + 1, faults + world.dutiesCount)
            guard let finding = world.findings.first else { continue }
            failed += 1
            if failed <= Simulate.toldMax {
                print((["seed \(seed): \(finding)"] + world.story).joined(separator: "\n  "))
            }
        }
        print(#"{"seeds": \#(done), "failed": \#(failed), "faults": \#(faults)}"#)
        if failed > 0 { throw ExitCode.failure }
    }
}
