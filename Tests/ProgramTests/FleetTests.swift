import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Any node of a flock answers for the whole fleet.
    @Suite(.timeLimit(.minutes(5))) struct FleetTests {
        private struct Device: Decodable { let device_id: String }

        @Test func everyNodeTakesReadingsAndShowsTheWholeFleet() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            var load = Load(Traffic(batches: 30, of: 200, devices: 60))
            try load.send(30, to: flock)
            #expect(load.accepted.count == 30)
            _ = try flock.settledLedgers()
            for node in flock.running {
                let latest = try JSONDecoder().decode([Device].self, from: Data(node.get("/latest?all=true").body))
                #expect(latest.count == 60 && latest.map(\.device_id) == latest.map(\.device_id).sorted())
                let view = try FlockProcess.view(of: node, all: true)
                #expect(view.ledger_all?.stored == 6_000 && view.ledger_all?.pending == 0)
                #expect(view.members.map(\.name) == ["n0", "n1", "n2"])
                #expect(view.members.map(\.ring_share).reduce(0, +) > 0.999)
                #expect(view.members.map(\.devices).reduce(0, +) == 60, "every device has one owner")
                #expect(view.members.allSatisfy { $0.devices > 5 })
            }
            try load.expectEverythingOnce(in: flock)
        }

        @Test func aDeletedDeviceIsGoneOnAllNodes() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            var load = Load(Traffic(batches: 6, of: 100, devices: 20))
            try load.send(6, to: flock)
            _ = try flock.settledLedgers()
            for (index, node) in flock.running.enumerated() {
                let answer = try HTTPConnection(port: node.port).ask("DELETE", "/devices/device-\(index)")
                #expect(answer.status == 204)
                for other in flock.running {
                    #expect(try !other.get("/latest?all=true").text.contains("\"device-\(index)\""))
                    #expect(try other.get("/devices/device-\(index)").status == 404)
                }
            }
            for index in flock.nodes.indices { _ = try flock.stop(index) }
        }

        @Test func aStreamCarriesTheDevicesOfAllOwnersAndEndsCleanly() throws {
            let flock = try FlockProcess(2, folder: try TemporaryFolder())
            try flock.startAll()
            let stream = try HTTPConnection(port: flock.running[0].port)
            try stream.send(HTTPConnection.request("GET", "/stream"))
            #expect(try stream.readHead().hasPrefix("HTTP/1.1 200"))
            let client = SetupClient(port: flock.running[1].port)
            var (missing, events) = ((0..<30).map { "tank-\($0)" }, "")
            try flock.running[0].expect("an event of each device") {
                for device in missing { _ = try client.send(4, of: device) }
                while stream.isReadable(within: 0) { events += String(decoding: try stream.readChunk(), as: UTF8.self) }
                missing.removeAll { events.contains(#""device_id":"\#($0)""#) }
                return missing.isEmpty
            }
            #expect(try flock.stop(0) == .code(0))
            // A connection that breaks before the empty last chunk throws.
            while try !stream.readChunk().isEmpty {}
        }
    }
}
