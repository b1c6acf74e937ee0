import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The ways in over HTTP. Each posts the same reading: the level of `tank` is 4.5 at second 1,700,000,000.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct PostingTests {
        private static let history = "/history?device_id=tank&type=level&from=0&format=csv"

        /// The node is killed after its answer, so the reading must be on its disk by then.
        private func expectStored(
            _ body: some Collection<UInt8>, at path: String, status: Int,
            headers: [(String, String)] = [("Content-Type", "application/json")]
        ) throws {
            let first = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder()))
            let answer = try HTTPConnection(port: first.port).ask("POST", path, headers: headers, body: body)
            try #require(answer.status == status, "\(answer.text)")
            first.process.kill()
            let node = try NodeProcess.ready(at: first.place)
            #expect(try Nodes.settled(node).stored == 1)
            #expect(try node.get(Self.history).text.contains("2023-11-14T22:13:20.000Z,4.5,"))
            try Nodes.stop(node)
        }

        @Test func jsonIsStored() throws {
            try expectStored(
                SetupClient.message("tank", 1_700_000_000, [("level", 4.5)]).utf8, at: "/data", status: 202)
        }

        @Test func lineProtocolIsStored() throws {
            try expectStored(
                "level,host=tank value=4.5 1700000000".utf8, at: "/write?precision=s", status: 204, headers: [])
        }

        @Test func aWebhookIsStored() throws {
            let body = #"{"device_id":"tank","timestamp":1700000000,"level":4.5}"#
            try expectStored(body.utf8, at: "/ingest/json", status: 202)
        }

        @Test func otlpIsStored() throws {
            let body = """
                {"resourceMetrics":[{"resource":{"attributes":[{"key":"host.name","value":{"stringValue":"tank"}}]},
                "scopeMetrics":[{"metrics":[{"name":"level",
                "gauge":{"dataPoints":[{"timeUnixNano":"1700000000000000000","asDouble":4.5}]}}]}]}]}
                """
            try expectStored(body.utf8, at: "/v1/metrics", status: 200)
        }

        @Test func remoteWriteIsStored() throws {
            func field(_ number: UInt8, _ parts: [UInt8]...) -> [UInt8] {
                let (tag, bytes) = (number << 3 | 2, Array(parts.joined()))
                return [tag, UInt8(bytes.count)] + bytes
            }
            func label(_ name: String, _ text: String) -> [UInt8] {
                field(1, field(1, Array(name.utf8)), field(2, Array(text.utf8)))
            }
            let value: [UInt8] = [0x09, 0, 0, 0, 0, 0, 0, 0x12, 0x40]
            let milliseconds: [UInt8] = [0x10, 0x80, 0xD0, 0x95, 0xFF, 0xBC, 0x31]
            let request = field(1, label("__name__", "level"), label("instance", "tank"), field(2, value, milliseconds))
            // Snappy's form for up to 60 bytes without compression: their count, and the tag of one literal.
            let head = [UInt8(request.count), UInt8(request.count - 1) << 2]
            try expectStored(
                head + request, at: "/api/v1/write", status: 204,
                headers: [("Content-Type", "application/x-protobuf"), ("Content-Encoding", "snappy")])
        }

        @Test func withoutItsStoreANodeAcceptsReadingsAndShowsNoEmptyHistory() throws {
            var place = try Nodes.place(in: TemporaryFolder())
            place.store = "postgres://nobody@127.0.0.1:\(try LoopbackPort.free())/starling"
            let node = try NodeProcess.ready(at: place)
            try SetupClient(port: node.port).must(
                "POST", "/data", SetupClient.message("tank", 1_700_000_000, [("level", 4.5)]))
            try node.wait(for: "tank", at: "/latest?all=true")
            for path in [Self.history, "/anomalies", "/devices"] {
                #expect(try node.get(path).status == 503, "\(path)")
            }
        }
    }
}
