import ArgumentParser
import Foundation
import Ports
import Telemetry

/// `starling prune`.
struct PruneCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune",
        abstract: "Previews the pruner's next run, and approves or refuses removals.",
        discussion: """
            The leader prunes automatically, every --prune-every: it hides silent devices and later deletes them. If \
            more than half of the devices fall silent together, or a node dies, it waits for an operator's approval.

            \(ClientAccess.help)

            Examples:
              starling prune plan                            the same as --dry-run
              starling prune plan --url http://127.0.0.1:8081 --json
              starling prune approve
              starling prune refuse --device "Milk tank 3"
            """)

    enum Verb: String, CaseIterable, ExpressibleByArgument { case plan, approve, refuse, release }

    @Argument(help: "What to do, in place of the option of that name.")
    var verb: Verb?

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(name: .customLong("dry-run"), help: "List the devices that would be hidden or deleted now.")
    var isDryRun = false

    @Flag(help: "Approve the work on hold. The pruner resumes at its next run.")
    var approve = false

    @Flag(help: "Keep the devices that await deletion or approval, until they report again.")
    var refuse = false

    @Flag(help: "Undo --refuse.")
    var release = false

    @Option(help: .init("Refuse or release only this device, by its id or name. Can be repeated.", valueName: "device"))
    var device: [String] = []

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    mutating func validate() throws {
        switch verb {
        case .plan: isDryRun = true
        case .approve: approve = true
        case .refuse: refuse = true
        case .release: release = true
        case nil: break
        }
        guard device.isEmpty || refuse || release else { throw ValidationError("--device needs 'refuse' or 'release'") }
        guard [isDryRun, approve, refuse, release].count(where: { $0 }) == 1 else {
            throw ValidationError(
                "pass one of 'plan', 'approve', 'refuse' or 'release'; the leader does the pruning itself")
        }
    }

    func run() async throws {
        if refuse || release { return try await changeRefusal() }
        let (status, body) =
            approve
            ? try await NodeClient.post("/prune/approve\(try await expected())", to: url)
            : try await NodeClient.get("/prune?limit=\(Self.devicesMax)", from: url)
        guard status == 200 else {
            throw NodeClient.failure(status, body, from: url)
        }
        if json { return StandardOutput.put(exactly: body) }
        guard approve else {
            let plan = try NodeClient.decode(PrunePlanText.self, body, from: url)
            return StandardOutput.put(plan.text)
        }
        let approval = try NodeClient.decode(PruneApprovalText.self, body, from: url)
        // The approval takes effect only when the pruner has a leader, so check for one.
        let answer = try await NodeClient.get("/prune?limit=1", from: url)
        let plan = answer.status == 200 ? try NodeClient.decode(PrunePlanText.self, answer.body, from: url) : nil
        StandardOutput.put(approval.text(plan))
    }

    private func changeRefusal() async throws {
        struct List: Decodable { let devices: [String] }
        var ids: [String] = []
        for text in device { ids.append(try await DeviceLookup.id(of: text, at: url)) }
        let list = ids.isEmpty ? nil : JSONWriter.object { $0.member("devices", ids) }
        let (status, body) =
            refuse
            ? try await NodeClient.post("/prune/refuse", to: url, json: list)
            : try await NodeClient.delete("/prune/refuse", from: url, json: list)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if json { return StandardOutput.put(exactly: body) }
        let changed = try NodeClient.decode(List.self, body, from: url).devices
        guard !changed.isEmpty else {
            return StandardOutput.put("Nothing changed. 'starling prune plan' lists the due and the kept devices.")
        }
        let title = refuse ? PrunePlanText.keptTitle : "Left to the pruner again"
        StandardOutput.put(PrunePlanText.list(title, changed).joined(separator: "\n"))
    }

    /// A query that pins the currently pending reason, so that a newer one is not approved by accident.
    private func expected() async throws -> String {
        let (status, body) = try await NodeClient.get("/prune?limit=1", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        guard let waits = try NodeClient.decode(PrunePlanText.self, body, from: url).waits else { return "" }
        return "?reason=" + (waits.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? "")
    }

    /// The number of devices requested for each list of the plan.
    static let devicesMax = 1_000
}

/// The response of `GET /prune`, formatted for the terminal.
struct PrunePlanText: Decodable {
    struct Device: Decodable {
        let device_id: String
        let last_heard: String
        let readings: UInt64
    }

    let last_run: String?
    let last_result: String?
    let waits: String?
    let watched_seconds: Double
    let inactive_after_seconds: Double
    let delete_after_seconds: Double?
    let hide: [Device]
    let delete: [Device]
    let kept: [String]?
    let leader: String?
    let keeper_trouble: String?
    let approval: Approval?

    struct Approval: Decodable {
        let members: [String]
        let silent: [Device]

        var lines: [ShownText] {
            var lines: [ShownText] = []
            let orphans = members.filter { $0.hasSuffix(" orphaned readings") }
            let names: [ShownText] = members.filter { !orphans.contains($0) }.map {
                "\($0.split(separator: " ").first ?? "")"
            }
            if !names.isEmpty {
                lines.append("To approve: \(names.joined(separator: ", ")) will not come back with readings")
            }
            lines += orphans.map { (orphan) -> ShownText in
                "To approve: \(orphan), in logs that have no node, are given up"
            }
            guard !silent.isEmpty else { return lines }
            lines.append("To approve: \(PrunePlanText.count(silent)) devices are gone, not cut off")
            return lines + silent.map(PrunePlanText.line)
        }
    }

    /// Why nothing is being pruned, or nil if there is a leader.
    var noLeader: ShownText? {
        guard leader == nil else { return nil }
        if let keeper_trouble { return "none, so nothing is pruned; the lease is unavailable: \(keeper_trouble)" }
        return "none, so nothing is pruned; if this persists, check which process holds the lease (--lease)"
    }

    var text: ShownText {
        var lines: [ShownText] = ["Leader:    \(noLeader ?? "\(leader ?? "")")"]
        let result: ShownText = last_result.map { "(\($0))" } ?? ""
        lines.append("Last run:  \(last_run ?? "none yet") \(result)")
        if let waits {
            lines.append("It waits:  \(waits)")
            let nothing: [ShownText] = ["           There is nothing to approve: pruning resumes automatically."]
            lines += approval?.lines ?? nothing
        }
        lines.append("Watched:   \(Self.words(watched_seconds)) in all; silence counts only while the flock listens")
        lines += table("Due to be hidden", after: inactive_after_seconds, hide)
        lines += table("Due to be deleted", after: delete_after_seconds, delete)
        if let kept, !kept.isEmpty { lines += Self.list(Self.keptTitle, kept) }
        return lines.joined(separator: "\n")
    }

    static let keptTitle = "Kept until they report again"

    static func list(_ title: String, _ devices: [String]) -> [ShownText] {
        let lines: [ShownText] = devices.map { "  \($0)" }
        return ["\(title): \(devices.count)"] + lines
    }

    private func table(_ title: String, after seconds: Double?, _ devices: [Device]) -> [ShownText] {
        guard let seconds else { return ["\(title): none, --delete-after is never"] }
        let rule = "silent for \(Self.words(seconds))"
        guard !devices.isEmpty else { return ["\(title) (\(rule)): none"] }
        return ["\(title) (\(rule)): \(Self.count(devices))"] + devices.map(Self.line)
    }

    private static func count(_ devices: [Device]) -> String {
        "\(devices.count)\(devices.count >= PruneCommand.devicesMax ? " or more" : "")"
    }

    private static func line(_ device: Device) -> ShownText {
        "  \(device.device_id)  last heard \(device.last_heard), \(device.readings) readings"
    }

    private static func words(_ seconds: Double) -> String {
        SpanText(microseconds: Int64(exactly: (seconds * 1_000_000).rounded()) ?? 0).description
    }
}

/// The response of `POST /prune/approve`, formatted for the terminal.
struct PruneApprovalText: Decodable {
    let approved: Bool
    let reason: String?

    /// - Parameter plan: The plan after the approval, or nil if the node is too old to report it fully.
    func text(_ plan: PrunePlanText?) -> ShownText {
        if approved {
            let wait: ShownText? = plan?.noLeader.map { "Pruning resumes once a leader is elected. Leader: \($0)" }
            return "Approved: \(reason ?? "")\n\(wait ?? "Pruning resumes at the next run.")"
        }
        if let noLeader = plan?.noLeader { return "Nothing waits for approval. Leader: \(noLeader)" }
        return plan?.waits.map { "The pruner is on hold, but there is nothing to approve: \($0)" }
            ?? "Nothing waits for approval."
    }
}
