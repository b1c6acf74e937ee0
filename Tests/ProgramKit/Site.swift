import Foundation
import Harness
import Testing

/// A flock with a phone and a dead man's switch. While a test waits, a fridge reports to every node.
final class Site {
    let phone: AlertReceiver
    let deadMan: AlertReceiver
    let flock: FlockProcess
    var temperature = 4.0

    /// - Parameter second: the address of a second receiver.
    init(nodes: Int = 1, second: String? = nil, _ more: [String] = []) async throws {
        (phone, deadMan) = try await (AlertReceiver(), AlertReceiver())
        let receivers = "phone=" + phone.url + (second.map { ",second=" + $0 } ?? "")
        flock = try FlockProcess(
            nodes, folder: try TemporaryFolder(),
            moreArguments: ["--webhook", receivers, "--heartbeat", deadMan.url, "--heartbeat-every", "1s"] + more)
    }

    var node: NodeProcess { flock.running[0] }

    @discardableResult
    func ask(_ method: String, _ path: String, _ body: String = "", of node: NodeProcess? = nil) throws
        -> HTTPConnection.Answer
    {
        try HTTPConnection(port: (node ?? self.node).port).ask(
            method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
    }

    @discardableResult
    func send(_ device: String, _ value: Double, at time: Date? = nil, to node: NodeProcess? = nil) throws -> Int {
        let stamp = time.map { #""timestamp":\#($0.timeIntervalSince1970),"# } ?? ""
        let body = #"{"device_id":"\#(device)",\#(stamp)"metrics":[{"type":"t","value":\#(value)}]}"#
        return try ask("POST", "/data", body, of: node).status
    }

    /// What the phone has heard, sorted: `disk start`, `fridge end`.
    var told: [String] {
        phone.requests.map(\.object).map { "\($0["what"] ?? $0["device_id"] ?? "") \($0["event"] ?? "")" }.sorted()
    }

    func words(of what: String) -> String {
        phone.requests.map(\.object).last { $0["what"] as? String == what }?["reason"] as? String ?? ""
    }

    /// The limit is the promise for a system alarm.
    func wait(_ what: String, within limit: Duration = .seconds(120), _ isSo: () throws -> Bool) throws {
        let deadline = Deadline(in: limit)
        while try !isSo() {
            guard !deadline.isPast else {
                throw HarnessError("not there: \(what); told \(told)\n\(node.log.suffix(2_000))")
            }
            for node in flock.running { _ = try? send("fridge", temperature, to: node) }
            node.process.nap(250)
        }
    }

    func wait(told wanted: String...) throws { try wait("\(wanted)") { Set(wanted).isSubset(of: told) } }

    func waitForBeats(_ count: Int = 2) throws {
        let before = deadMan.requests.count
        try wait("the heartbeat") { deadMan.requests.count >= before + count }
    }

    func expectNoBeat(while body: () throws -> Void) throws {
        let before = deadMan.requests.count
        try body()
        #expect(deadMan.requests.count == before)
    }

    @discardableResult
    func starling(_ arguments: String...) throws -> ChildProcess.Result {
        try ChildProcess.run(Programs.starling(), arguments + ["--store", "sqlite:" + flock.places[0].database])
    }
}
