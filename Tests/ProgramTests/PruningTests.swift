import Blocks
import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What the pruner removes: silent devices and old readings.
    @Suite(.tags(.waits), .timeLimit(.minutes(6))) struct PruningTests {
        @Test func aGhostIsHiddenAndDeletedAndReturnsIfItReports() throws {
            let fleet = try FedFlock(
                3, devices: 20, ["--prune-every", "1s", "--inactive-after", "2s", "--delete-after", "12s"])
            defer { fleet.devices.end() }
            fleet.devices.silence([3, 4])
            try fleet.wait("d3 is hidden") { try fleet.state(of: "d3") == "hidden" }
            try fleet.wait("d4 is hidden") { try fleet.state(of: "d4") == "hidden" }
            for node in fleet.flock.running {
                // The device does not count as silent yet, which takes at least a minute.
                #expect(try node.get("/latest").text.contains(#""d3""#))
                #expect(try node.get("/latest?all=true").text.contains(#""d3""#))
            }
            // An operator restores d3, and d4 comes back by reporting again.
            #expect(try fleet.node.post("/devices/d3/restore").status == 200)
            // It stays active for only two seconds, which a busy machine can miss.
            if try fleet.state(of: "d3") != "active" {
                let hidings = try fleet.node.audit().filter { $0.device_id == "d3" && $0.decision == "hide" }
                #expect(hidings.count == 2)
            }
            for node in fleet.flock.running { #expect(try node.get("/latest").text.contains(#""d3""#)) }
            fleet.devices.wake([4])
            try fleet.wait("d4 is back") { try fleet.state(of: "d4") == "active" }
            try fleet.wait("d3 is deleted") { try fleet.state(of: "d3") == nil }
            // The owner receives the tombstone shortly after the store deletes the device.
            for node in fleet.flock.running {
                try fleet.wait("d3 is gone from \(node.place.name)") {
                    !(try node.get("/latest?all=true").text.contains(#""d3""#))
                }
                #expect(try node.get("/devices/d3").status == 404)
            }
            #expect(try fleet.node.devices().count == 19)
            let audit = try fleet.node.audit().filter { $0.device_id == "d3" }.reversed()
            #expect(audit.map(\.decision) == ["hide", "restore", "hide", "delete"])
            #expect(audit.allSatisfy { $0.decision == "restore" || $0.fencing_token != nil })
            // A deleted device that reports again is accepted as a new one.
            fleet.devices.wake([3])
            try fleet.wait("d3 is new") { try fleet.state(of: "d3") == "active" }
        }

        @Test func retentionDropsOldReadingsAndNoOthers() throws {
            let flags = ["--retention", "7d", "--prune-every", "1s"]
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), flags))
            let now = Int(Date().timeIntervalSince1970)
            let messages = [30, 20, 6, 1, 0].map { (days: Int) in
                SetupClient.message("tank", now - days * 86_400, [("age", Double(days))])
            }
            try SetupClient(port: node.port).must("POST", "/data", "[\(messages.joined(separator: ","))]")
            #expect(try Nodes.settled(node).stored == messages.count)
            func ages() throws -> [Double] { try Database(node.place.database).readings().map(\.stored.value).sorted() }
            try node.expect("the old readings go") { try ages().allSatisfy { $0 < 7 } }
            try Nodes.stop(node)
            #expect(try ages() == [0, 1, 6])
        }
    }
}
