import ArgumentParser
import Formats
import Foundation
import HTTPClient
import Telemetry

/// `starling config`.
struct ConfigCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract: "Exports and applies limits, names, roles and receivers' rules as one file.",
        discussion: """
            The file is JSON. It holds no address of a receiver, no key, and none of a node's own settings.

            \(ClientAccess.help)

            Examples:
              starling config export > plant.json
              starling config apply plant.json --dry-run
              starling config apply plant.json
            """,
        subcommands: [Export.self, Apply.self])

    struct Export: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "export", abstract: "Prints the flock's limits, names, roles and receivers' rules.",
            discussion: "Example: starling config export > plant.json")

        @Option(help: NodeClient.urlHelp)
        var url = NodeClient.defaultURL

        func run() async throws { StandardOutput.put(exactly: try await Configuration.ofNode(at: url).text) }
    }

    struct Apply: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "apply", abstract: "Changes what differs from a file, and prints each change.",
            discussion: """
                What the file does not mention stays, and null removes a field. A limit, and the labels of a device, \
                are replaced as a whole. All of it is one change, which 'starling changes undo' takes back. If the \
                file has an error, nothing changes.

                Examples:
                  starling config apply plant.json --dry-run
                  starling config apply plant.json --remove-others
                """)

        /// Room for the most names that a flock holds.
        private static let bytesMax = 64 << 20

        @Argument(help: "A file such as 'starling config export' prints.")
        var file: String

        @Flag(help: "Print the changes and what they would leave unguarded, and make none.")
        var dryRun = false

        @Flag(help: "Remove the limits and the roles by pattern that the file does not have.")
        var removeOthers = false

        @Option(help: NodeClient.urlHelp)
        var url = NodeClient.defaultURL

        func run() async throws {
            var wanted: Configuration
            let plan: ConfigPlan
            do {
                wanted = try Configuration(file: try SmallFile.read(file, bytesMax: Self.bytesMax))
                for (old, new) in wanted.follow(try await PlaceText.tree(at: url)).sorted(by: <) {
                    StandardError.put("Warning: the file's place \(old) is taken as \(new), its path of today.")
                }
                plan = try ConfigPlan(from: try await .ofNode(at: url), to: wanted, removesOthers: removeOthers)
            } catch let fault as ConfigFault {
                throw Failure("\(file): \(fault). Nothing was changed")
            }
            try await warnOfUnheard(wanted.devices.map(\.id))
            let count = plan.changes.isEmpty ? 0 : try await apply(plan)
            if !plan.others.isEmpty {
                StandardOutput.put("Not in the file, and kept without --remove-others: \(plan.others.abridged)")
            }
            let changes = "\(count) change\(count == 1 ? "" : "s")"
            let summary = dryRun ? "The file would make \(changes). Nothing was changed." : "Made \(changes)."
            StandardOutput.put("\(count == 0 ? "Nothing to change." : summary)")
        }

        /// - Returns: The number of changes that it has printed.
        private func apply(_ plan: ConfigPlan) async throws -> Int {
            let (status, body) = try await NodeClient.ask(
                .post, "/changes" + (dryRun ? "?dry_run=true" : ""), of: url, json: plan.body,
                seconds: NodeClient.listSecondsMax)
            let answer = JSONTree(parsing: body[...]) ?? .null
            var place = ""
            if case .number(let number)? = answer["errors"]?.elements.first?["index"], let index = Int(exactly: number),
                plan.changes.indices.contains(index)
            {
                place = "at \(plan.changes[index].text). "
            } else if try await NodeClient.lacks("/changes", answering: status, body, at: url)
                || (status == 403 && dryRun)
            {
                let why =
                    status == 404 ? "a node of 0.3 takes the changes one by one" : "this key may not make these changes"
                StandardError.put("Warning: \(why), so nothing says which have no effect or what they leave unguarded.")
                try await applyOneByOne(plan)
                return plan.changes.count
            }
            guard status == 200 else {
                let state = status < 500 ? "Nothing was changed" : "All or nothing was changed: apply the file again"
                throw Failure("\(place)\(NodeClient.failure(status, body, from: url)). \(state)")
            }
            guard let lines = plan.lines(after: answer) else {
                throw Failure("cannot read the response from \(url), so it may have changed nothing; check --url")
            }
            for line in lines { StandardOutput.put("\(line)") }
            for warning in answer["warnings"]?.elements.compactMap(\.text) ?? [] {
                StandardError.put("Warning: \(warning).")
            }
            return lines.count
        }

        private func applyOneByOne(_ plan: ConfigPlan) async throws {
            let count = plan.changes.count
            for (done, change) in plan.changes.enumerated() {
                guard !dryRun else {
                    StandardOutput.put("\(change.text)")
                    continue
                }
                do { try await make(change) } catch {
                    let state = done == 0 ? "" : " after \(done) of \(count) changes"
                    throw Failure("stopped\(state), at \(change.text). \(error). Mend that, and apply the file again")
                }
            }
        }

        private func make(_ change: ConfigPlan.Change) async throws {
            let (status, body) = try await NodeClient.ask(change.method, change.path, of: url, json: change.body)
            guard (200..<300).contains(status) else { throw NodeClient.failure(status, body, from: url) }
            StandardOutput.put("\(change.text)")
            (try? NodeClient.decode(LimitText.self, body, from: url))?.warn()
        }

        /// Names may precede their device, but a misspelt id looks the same.
        private func warnOfUnheard(_ ids: [DeviceID]) async throws {
            guard !ids.isEmpty else { return }
            let known: [DeviceLookup.Named] = try await NodeClient.list("/devices?state=all", from: url)
            let unheard = Set(ids).subtracting(known.map { DeviceID(unchecked: $0.device_id) }).sorted().map(\.text)
            if !unheard.isEmpty { StandardError.put("Warning: never reported, so check the ids: \(unheard.abridged)") }
        }
    }
}

extension Configuration {
    fileprivate static func ofNode(at url: String) async throws -> Configuration {
        func answer(_ path: String) async throws -> JSONTree {
            guard let tree = JSONTree(parsing: try await NodeClient.fetch(path, from: url)[...]) else {
                throw Failure("cannot read the response from \(url)\(path); check --url")
            }
            return tree
        }
        let answers: JSONTree = [
            "limits": try await answer("/limits"), "devices": try await answer("/names"),
            "roles": try await answer("/roles"), "receivers": try await answer("/receivers?portable=true"),
        ]
        do { return try Configuration(answers: answers) } catch {
            throw Failure("cannot read the response from \(url) (\(error)); use the program of that node's version")
        }
    }
}
