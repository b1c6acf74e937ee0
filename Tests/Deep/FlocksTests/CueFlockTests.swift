import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Twelve heaters and their pumps lie on all three nodes, so most limits depend on another node's device.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct CueFlockTests {
        @Test func aStopOutlastsTheNodeThatKnewOfIt() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            let (node, lines) = (flock.running[0], 0..<12)
            let client = SetupClient(port: node.port, headers: [])
            func send(_ kind: String, _ type: String, _ value: Double, of lines: some Sequence<Int>) throws {
                let messages = lines.map {
                    #"{"device_id":"\#(kind)\#($0)","metrics":[{"type":"\#(type)","value":\#(value)}]}"#
                }
                try client.must("POST", "/data", "[\(messages.joined(separator: ","))]")
            }
            func broken() throws -> [Int] {
                let rows = try JSONSerialization.jsonObject(
                    with: Data(node.get("/latest?result=anomaly&all=true").body))
                return (rows as? [[String: Any]] ?? []).compactMap {
                    Int(($0["device_id"] as? String ?? "").dropFirst(6))
                }.sorted()
            }
            for line in lines {
                try client.must(
                    "PUT", "/limits/hot\(line)",
                    #"{"type":"t","devices":"heater\#(line)","low":72,"for":"0s","while":{"device_id":"pump\#(line)","type":"flow","low":5}}"#
                )
            }
            try send("pump", "flow", 0, of: lines)
            try send("heater", "t", 40, of: lines)
            try send("pump", "flow", 12, of: 0..<3)
            try node.expect("three running lines") { try broken().count >= 3 }
            #expect(try broken() == [0, 1, 2])

            _ = try flock.settledLedgers()
            flock.kill(2)
            try flock.wait("n2 dead") { $0.allSatisfy { $0.alive == ["n0", "n1"] } }
            try send("heater", "t", 41, of: lines)
            try send("pump", "flow", 12, of: 3..<6)
            try node.expect("six running lines") { try broken().count >= 6 }
            #expect(try broken() == Array(0..<6))
        }
    }
}
