import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.postgres))
    struct AlarmOutageTests {
        private static func alarm(of device: String, on node: NodeProcess, _ query: String = "") throws -> [String:
            Any]?
        {
            let text = try node.get("/alarms?device_id=\(device)\(query)").text
            let all = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [[String: Any]]
            return all?.count == 1 ? all?.first : nil
        }

        private static func texts(_ field: String, in list: Any?) -> [String] {
            (list as? [[String: Any]] ?? []).compactMap { $0[field] as? String }
        }

        @Test func theStatusDoesNotWaitForAFrozenStore() throws {
            let (server, folder) = (try PostgresServer(try #require(PostgresPrograms.found)), try TemporaryFolder())
            let proxy = try FaultyProxy(to: server.port) { nil }
            defer { proxy.end() }
            var place = try Nodes.place(in: folder, ["--webhook", "http://127.0.0.1:\(try LoopbackPort.free())/"])
            place.store = server.address(try server.database(), port: proxy.port)
            let node = try NodeProcess.ready(at: place)
            proxy.hold()
            let deadline = Deadline(in: .seconds(25))
            let status = try ChildProcess.run(
                place.binary, ["status", "--url", "http://127.0.0.1:\(node.port)"],
                environment: Programs.plainEnvironment())
            #expect(!deadline.isPast && status.errors.contains("store"), "\(status.output)")
            withExtendedLifetime((server, folder, node)) {}
        }

        @Test func alarmsAndActsOutliveTheStoreTheSenderAndARestart() async throws {
            let server = try PostgresServer(try #require(PostgresPrograms.found))
            let (watched, database) = (try await WatchedFlock(), try server.database())
            let flock = watched.flock
            flock.useAddress(server.address(database))
            try flock.startAll()
            try SetupClient(port: flock.running[0].port)
                .must("PUT", "/limits/milk", #"{"type":"t","high":6,"for":"0s","priority":"high"}"#)
            try watched.wait("the limit everywhere") {
                try flock.running.allSatisfy { try $0.get("/limits").text.contains("milk") }
            }
            let sender = try watched.sender()
            let others = (0..<3).filter { $0 != sender }
            server.kill()
            try watched.wait("the sent alarm in every list") {
                try watched.report([0], 15, to: others[0])
                return try flock.running.allSatisfy {
                    Self.texts("state", in: try Self.alarm(of: "d0", on: $0)?["deliveries"]) == ["sent"]
                }
            }
            let id = try #require(try Self.alarm(of: "d0", on: flock.running[0])?["id"] as? String)
            for (node, act) in zip(flock.running, ["acknowledge", "shelve", "unshelve"]) {
                try SetupClient(port: node.port).must("POST", "/alarms/\(id)/\(act)", #"{"note":"door"}"#)
                try watched.wait("the act in every list") {
                    try flock.running.allSatisfy {
                        Self.texts("act", in: try Self.alarm(of: "d0", on: $0)?["acts"]).last == act
                    }
                }
            }
            flock.kill(sender)
            try watched.wait("the successor's first alarm") {
                try watched.report([0, 1], 15, to: others[0])
                return !watched.received("d1", "start").isEmpty
            }
            for index in others { flock.kill(index) }
            try flock.start(others)
            try flock.waitUntilAllSee(alive: 2)
            #expect(try Self.alarm(of: "d0", on: flock.running[0])?["state"] as? String == "acknowledged")
            try watched.wait("the end") {
                try watched.report([0], 4, to: others[0])
                return !watched.received("d0", "end").isEmpty
            }
            try server.start()
            try watched.wait("the audit rows") {
                try server.run("SELECT count(*) FROM audit WHERE reason LIKE '%: door'", in: database) == "3"
            }
            try watched.wait("one ended alarm in the store") {
                try server.run("SELECT ended IS NOT NULL FROM alerts WHERE device = 'd0'", in: database) == "t"
            }
            #expect(watched.received("d0", "start").count == 1 && watched.received("d0", "end").count == 1)
        }
    }
}
