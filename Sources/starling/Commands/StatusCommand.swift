import ArgumentParser
import Formats
import Foundation
import Telemetry

/// `starling status`.
struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Says whether all is well: members, store, alarms, receivers and protection.",
        discussion: """
            Exits 1 if a member is suspect or dead, the store has trouble, an alarm is open or acknowledged, a \
            receiver fails, a limit watches nothing, or no receiver would ever get a limit's alarm. \
            Shelved and unseen alarms are counted, but are no failure.

            \(ClientAccess.help)

            Examples:
              starling status
              starling status --url http://127.0.0.1:8081 --json
            """)

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the result as JSON.")
    var json = false

    /// It asks for all parts at once and briefly, because each may wait for a store that hangs.
    func run() async throws {
        _ = try await NodeClient.get("/livez", from: url)
        let receivers = Task { try NodeClient.decode([ReceiverText].self, await brief("/receivers"), from: url) }
        async let alarms = check("alarms") { StatusCheck(alarms: try await NodeClient.list("/alarms", from: url)) }
        async let gaps = protection(receivers)
        var checks = try await flock()
        checks += [await alarms, await check("receivers") { StatusCheck(receivers: try await receivers.value) }]
        if let gaps = await gaps { checks.append(gaps) }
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

    private struct Overdue: Error, CustomStringConvertible {
        let description = "no answer within \(NodeClient.secondsMax) s; the store may hang"
    }

    private func ask(_ path: String) async throws -> (status: Int, body: [UInt8]) {
        // The client's timer may fire a little early.
        let end = ContinuousClock.now + .seconds(NodeClient.secondsMax - 1)
        do { return try await NodeClient.get(path, from: url) } catch _ where end <= .now { throw Overdue() }
    }

    private func brief(_ path: String) async throws -> [UInt8] {
        let (status, body) = try await ask(path)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        return body
    }

    private func flock() async throws -> [StatusCheck] {
        do {
            let flock = try await brief("/cluster")
            return [
                StatusCheck(try NodeClient.decode(MemberTable.self, flock, from: url)),
                StatusCheck(try NodeClient.decode(StatusCheck.Flock.self, flock, from: url).store),
            ]
        } catch let error as Overdue {
            return ["members", "store"].map { StatusCheck(name: $0, isWell: false, text: "unknown: \(error)") }
        }
    }

    /// - Returns: nil for a node of 0.3, which cannot tell.
    private func protection(_ receivers: Task<[ReceiverText], any Error>) async -> StatusCheck? {
        do {
            let (status, body) = try await ask("/protection")
            if try await NodeClient.lacks("/protection", answering: status, body, at: url) { return nil }
            guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
            let devices: [StatusCheck.Device] = try await NodeClient.list("/latest?all=true&limit=1", from: url)
            guard !devices.isEmpty else {
                return StatusCheck(name: "protection", isWell: true, text: "no device has reported yet")
            }
            return try StatusCheck(
                NodeClient.decode(StatusCheck.Protection.self, body, from: url), await receivers.result)
        } catch {
            return StatusCheck(name: "protection", isWell: false, text: "unknown: \(error)")
        }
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

    struct Device: Decodable {}

    struct Protection: Decodable {
        let gaps: [Gap]
    }

    struct Gap: Decodable {
        let what: String
        let device_id: String?
        let device_name: String?
        let limit: String?
        let fault: Bool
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

    /// A plant without any receiver is watched on the page, and the line of the receivers says so.
    init(_ protection: Protection, _ receivers: Result<[ReceiverText], any Error>) throws {
        let hasReceivers = try !receivers.get().isEmpty
        let faults = protection.gaps.filter(\.fault)
        let idle = faults.filter { $0.what == "idle_limit" }.compactMap(\.limit)
        let unheard = faults.filter { hasReceivers && $0.what == "nobody" }.compactMap {
            $0.device_name ?? $0.device_id
        }
        var texts: [String] = []
        if !idle.isEmpty { texts.append("limits that watch nothing: \(idle.abridged); see 'starling limits'") }
        if !unheard.isEmpty {
            texts.append(
                "no receiver would hear of \(Set(unheard).sorted().abridged); see 'starling receivers' and 'starling mutes'"
            )
        }
        self.init(
            name: "protection", isWell: texts.isEmpty,
            text: texts.isEmpty ? "no limit is idle" : texts.joined(separator: "; "))
    }

    init(receivers: [ReceiverText]) {
        let failing = receivers.filter { $0.state == "failing" }
        let troubles = failing.map { "\($0.name) fails: \($0.last_error ?? "no reason is known")" }
        let text = (["\(receivers.count - failing.count) ok"] + troubles).joined(separator: "; ")
        self.init(
            name: "receivers", isWell: failing.isEmpty, text: receivers.isEmpty ? "none, so no phone will ring" : text)
    }
}
