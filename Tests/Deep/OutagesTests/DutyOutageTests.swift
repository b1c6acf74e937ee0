import Foundation
import Harness
import Synchronization
import Testing

@testable import ProgramKit

/// A way to one server for each of three nodes.
private final class Ways: Sendable {
    private final class Open: Sendable { let indices = Mutex([0, 1, 2]) }

    private let open: Open
    let proxies: [FaultyProxy]

    init(to port: UInt16) throws {
        let open = Open()
        self.open = open
        proxies = try (0..<3).map { index in
            try FaultyProxy(to: port) { open.indices.withLock { $0.contains(index) } ? nil : 1 }
        }
    }

    func end() { for proxy in proxies { proxy.end() } }

    func leave(open indices: [Int]) {
        open.indices.withLock { $0 = indices }
        for index in proxies.indices where !indices.contains(index) { proxies[index].cut() }
    }
}

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(5)))
    struct DutyOutageTests {
        @Test func messagesAndTheHeartbeatGoThroughANodeThatHasAWayOut() async throws {
            let phone = try await AlertReceiver()
            let ways = try Ways(to: UInt16(phone.port))
            defer { ways.end() }
            let flock = try FlockProcess(
                3, folder: TemporaryFolder(),
                moreArguments: ["--webhook", phone.url, "--heartbeat", phone.url, "--heartbeat-every", "1s"])
            for (index, proxy) in ways.proxies.enumerated() {
                flock.configure(index) {
                    $0.environment = ["http_proxy": "http://127.0.0.1:\(proxy.port)", "no_proxy": "", "NO_PROXY": ""]
                }
            }
            try flock.startAll()
            let nodes = flock.running
            var senders: [Int] = []
            try nodes[0].wait(for: "one alerting node") {
                senders = try (0..<3).filter { try nodes[$0].metric("starling_alerts_sender") == 1 }
                return senders.count == 1
            }
            let (sender, client) = (nodes[senders[0]], SetupClient(port: nodes[senders[0]].port))
            try client.must("PUT", "/limits/milk", #"{"type":"t","high":6,"for":"0s","priority":"high"}"#)
            for able in (0..<3).reversed() where able != senders[0] {
                ways.leave(open: [able])
                let known = phone.requests.count
                try sender.wait(for: "a message and two beats through n\(able)") {
                    let new = phone.requests.dropFirst(known)
                    return try client.send(15, of: "tank-\(able)") == 202 && new.count { $0.method == "GET" } >= 2
                        && new.contains { $0.object["device_id"] as? String == "tank-\(able)" }
                }
                for node in flock.running { try node.wait(for: #""via":"n\#(able)""#, at: "/receivers") }
                try sender.wait(for: #""waiting":0"#, at: "/receivers")
            }
            let ids = phone.requests.filter { $0.object["type"] as? String == "t" }.map(\.id)
            #expect(Set(ids).count == ids.count)
            #expect(try sender.metric("starling_alerts_sender") == 1)
        }

        @Test(.needs(.mosquitto)) func theBrokerIsReadByANodeThatReachesIt() throws {
            let broker = try Broker()
            let (ways, flock) = (try Ways(to: broker.port), try FlockProcess(3, folder: TemporaryFolder()))
            defer { ways.end() }
            for (index, proxy) in ways.proxies.enumerated() {
                flock.configure(index) { $0.moreArguments += ["--mqtt", "mqtt://127.0.0.1:\(proxy.port)"] }
            }
            try flock.startAll()
            try flock.running[0].wait(for: "one reader") { try flock.running[0].brokerView().readers.count == 1 }
            let name = try flock.running[0].reader().node
            let owner = try #require(Int(name.dropFirst()))
            let (node, others, numbered) = (flock.running[owner], (0..<3).filter { $0 != owner }, Numbered())
            ways.leave(open: [])
            try broker.publish(numbered.lines(0..<50), to: Numbered.topic)
            try node.wait(for: "all have tried") { ways.proxies.allSatisfy { $0.cuts > 0 } }
            #expect(try node.brokerView().readers.map(\.node) == [name])

            ways.leave(open: [others[1]])
            try node.reader { $0.isSubscribed && $0.node == "n\(others[1])" }
            #expect(try node.rows(afterStoring: 50) == 50)

            flock.kill(others[1])
            ways.leave(open: [others[0]])
            try broker.publish(numbered.lines(50..<100), to: Numbered.topic)
            try node.reader { $0.isSubscribed && $0.node == "n\(others[0])" }
            #expect(try node.rows(afterStoring: 100) == 100)
        }
    }
}
