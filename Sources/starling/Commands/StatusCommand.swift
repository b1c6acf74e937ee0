import ArgumentParser
import Formats
import Foundation
import Telemetry

/// `starling status`.
struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Says whether all is well: members, store, alarms and receivers.",
        discussion: """
            Exits 1 if a member is suspect or dead, the store has trouble, an alarm is open or acknowledged, or a \
            receiver fails. Shelved and unseen alarms are counted, but are no failure.

            \(ClientAccess.help)

            Examples:
              starling status
              starling status --url http://127.0.0.1:8081 --json
            """)

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the result as JSON.")
    var json = false

    func run() async throws {
        let flock = try await NodeClient.fetch("/cluster", from: url)
        let checks = [
            StatusCheck(try NodeClient.decode(MemberTable.self, flock, from: url)),
            StatusCheck(try NodeClient.decode(StatusCheck.Flock.self, flock, from: url).store),
            await check("alarms") { StatusCheck(alarms: try await NodeClient.list("/alarms", from: url)) },
            await check("receivers") { StatusCheck(receivers: try await NodeClient.list("/receivers", from: url)) },
        ]
        let failed = checks.filter { !$0.isWell }.map(\.name)
        if json {
            StandardOutput.put(exactly: StatusCheck.json(checks))
        } else {
            let rows = checks.map { [$0.name, $0.isWell ? "ok" : "not ok", $0.text] }
            StandardOutput.put(FittedTable.text(["WHAT", "STATE", "DETAIL"], rows))
            if failed.isEmpty { StandardOutput.put("All is well.") }
        }
        guard failed.isEmpty else { throw Failure("not all is well: \(failed.joined(separator: ", "))") }
    }

    /// A part that cannot be read is not well, and does not hide the others.
    private func check(_ name: String, _ read: () async throws -> StatusCheck) async -> StatusCheck {
        do { return try await read() } catch {
            return StatusCheck(name: name, isWell: false, text: "unknown: \(error)")
        }
    }
}

/// One line of `starling status`.
struct StatusCheck {
    struct Flock: Decodable {
        let store: Store
    }

    struct Store: Decodable {
        let kind: String
        let reachable: Bool
        let trouble: [String]?
    }

    struct Alarm: Decodable {
        let state: String
        let device_id: String
        let device_name: String?
        let cause: String
    }

    let name: String
    let isWell: Bool
    let text: String

    static func json(_ checks: [StatusCheck]) -> [UInt8] {
        let items = checks.map { check -> JSONTree in
            ["name": .text(check.name), "ok": .boolean(check.isWell), "text": .text(check.text)]
        }
        let all: JSONTree = ["ok": .boolean(checks.allSatisfy(\.isWell)), "checks": .array(items)]
        return all.bytes
    }
}

extension StatusCheck {
    init(_ table: MemberTable) {
        let failing = table.failing.map(\.description)
        let alive = "\(table.members.count { $0.status == "alive" }) alive"
        let text = failing.isEmpty ? alive : "\(alive), but not \(failing.abridged); see 'starling cluster'"
        self.init(
            name: "members", isWell: failing.isEmpty && table.orphans == nil,
            text: text + (table.orphans.map { ". \($0)" } ?? ""))
    }

    init(_ store: Store) {
        let troubles = store.trouble ?? []
        let state = "\(store.kind), " + (store.reachable ? "reachable" : "not reachable")
        self.init(
            name: "store", isWell: store.reachable && troubles.isEmpty,
            text: ([state] + troubles).joined(separator: "; "))
    }

    init(alarms: [Alarm]) {
        let active = alarms.filter { $0.state == "open" || $0.state == "acknowledged" }
        let counts = ["open", "acknowledged", "shelved", "unseen"].compactMap { state in
            let count = alarms.count { $0.state == state }
            return count > 0 ? "\(count) \(state)" : nil
        }
        let subjects = active.map { alarm in
            ["system": "Starling itself", "fleet": "several devices"][alarm.cause] ?? alarm.device_name
                ?? alarm.device_id
        }
        let named = active.isEmpty ? "" : " (\(Set(subjects).sorted().abridged))"
        self.init(
            name: "alarms", isWell: active.isEmpty,
            text: counts.isEmpty ? "none" : "\(counts.joined(separator: ", "))\(named); see 'starling alarms'")
    }

    init(receivers: [ReceiverText]) {
        let failing = receivers.filter { $0.state == "failing" }
        let troubles = failing.map { "\($0.name) fails: \($0.last_error ?? "no reason is known")" }
        let text = (["\(receivers.count - failing.count) ok"] + troubles).joined(separator: "; ")
        self.init(
            name: "receivers", isWell: failing.isEmpty, text: receivers.isEmpty ? "none, so no phone will ring" : text)
    }
}
