import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.postgres))
    struct NewNodeTests {
        @Test func withoutTheStoreANodeGetsThePlantFromItsPeers() async throws {
            let (server, phone) = (try PostgresServer(try #require(PostgresPrograms.found)), try await AlertReceiver())
            let flock = try FlockProcess(3, folder: TemporaryFolder(), moreArguments: SetupClient.clusterKey)
            flock.useAddress(server.address(try server.database()))
            try flock.start([0, 1])
            _ = try flock.stop(1)
            let first = SetupClient(port: flock.running[0].port)
            try first.must("PUT", "/receivers/phone", #"{"address":"\#(phone.url)"}"#)
            try first.must("PUT", "/limits/milk", #"{"type":"t","high":6,"for":"0s","priority":"high"}"#)
            // These names take several pages.
            let sheet =
                "device_id,name\n" + (0..<5_000).map { "d\($0),\(String(repeating: "n", count: 200))\n" }.joined()
            let named = try HTTPConnection(port: first.port).ask(
                "POST", "/names", headers: [("Content-Type", "text/csv")], body: Array(sheet.utf8))
            try #require(named.status == 200)
            server.kill()
            // The disk of one is outdated, and that of the other is empty.
            try flock.start([1, 2])
            for node in flock.running {
                #expect(try node.get("/limits").text.contains("milk") && node.get("/names").text.contains("d4999"))
            }
            try flock.waitUntilAllSee(alive: 3)
            for index in 0..<2 { _ = try flock.stop(index) }
            let new = flock.running[0]
            try new.expect("the new node tells of a warm tank") {
                try first.at(new).send(15, of: "tank") == 202
                    && phone.requests.contains { $0.object["device_id"] as? String == "tank" }
            }
        }
    }
}
