import Foundation
import Harness
import Simulation

/// Runs `starling simulate` in its own network namespace and records the readings that it sends.
final class Devices {
    let record: String
    private let log: String
    private let process: ChildProcess

    /// Long enough for a request in flight at shutdown to reach its own timeout.
    private static let stopLimit = Duration.seconds(20)

    /// - Parameter name: the base name of the record and log files.
    init(_ name: String, _ arguments: [String], in world: CampaignWorld) throws {
        record = world.folder.file("\(name).tsv")
        log = world.folder.file("\(name).log")
        let command =
            world.devicesPlace.prefix + [
                world.settings.binary, "simulate", "--server", world.addresses.joined(separator: ","), "--record",
                record,
            ] + arguments
        process = try ChildProcess(command[0], Array(command.dropFirst()), output: log)
    }

    var isRunning: Bool { process.isRunning }

    /// Whether the simulator finished successfully.
    var isDone: Bool { process.exit == .code(0) }

    /// - Returns: true if the simulator exited cleanly.
    func stop() -> Bool {
        process.send(SIGTERM)
        return process.wait(Self.stopLimit) == .code(0)
    }

    var lastWords: String {
        let text = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
        return text.split(separator: "\n").suffix(3).joined(separator: " | ")
    }

    func recorded() throws -> String { try String(contentsOfFile: record, encoding: .utf8) }
}
