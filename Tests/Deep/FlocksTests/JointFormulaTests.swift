import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Six heaters and their meters lie on all three nodes, so most formulas take a value from another node.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct JointFormulaTests {
        @Test func aRatioOfTwoDevicesOutlastsANodeAndASensor() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            let (node, lines, start) = (flock.running[0], 0..<6, Int(Date().timeIntervalSince1970) - 50)
            let client = SetupClient(port: node.port, headers: [])
            func send(_ kind: String, _ type: String, _ value: Double, step: Int) throws {
                let messages = lines.map { SetupClient.message("\(kind)\($0)", start + 10 * step, [(type, value)]) }
                try client.must("POST", "/data", "[\(messages.joined(separator: ","))]")
            }
            func expect(_ wanted: [Double]) throws {
                try node.expect("each ratio is \(wanted)") {
                    try lines.allSatisfy {
                        let answer = try client.ask("GET", "/history?device_id=heater\($0)&type=cop")
                        let object = try JSONSerialization.jsonObject(with: Data(answer.body)) as? [String: Any]
                        return (object?["points"] as? [[String: Any]])?.map { $0["value"] as? Double } == wanted
                    }
                }
            }
            try send("heater", "heat", 6, step: 0)
            try send("meter", "power", 2, step: 0)
            _ = try flock.settledLedgers()
            for line in lines {
                try client.must("PATCH", "/devices/meter\(line)/metrics/power", #"{"unit":"kW"}"#)
                let terms = #"["heat",{"device_id":"meter\#(line)","type":"power"}]"#
                try client.must(
                    "PATCH", "/devices/heater\(line)/metrics/cop", #"{"formula":{"operation":"ratio","of":\#(terms)}}"#)
            }
            try client.must("PUT", "/limits/poor", #"{"type":"cop","low":2,"for":"0s"}"#)
            try node.expect("all nodes have the formulas") {
                try flock.running.allSatisfy { try $0.get("/limits").text.contains("poor") }
            }
            try send("heater", "heat", 8, step: 1)
            try send("meter", "power", 2, step: 1)
            try expect([4])

            _ = try flock.settledLedgers()
            flock.kill(2)
            try flock.wait("n2 dead") { $0.allSatisfy { $0.alive == ["n0", "n1"] } }
            try send("meter", "power", 4, step: 2)
            try send("heater", "heat", 4, step: 2)
            try expect([4, 1])
            try node.expect("the limit is broken") { try node.get("/anomalies?type=cop").text.contains("heater") }

            for line in lines {
                try client.must("PATCH", "/devices/spare\(line)/metrics/power", #"{"unit":"W"}"#)
                let body = #"{"by":"spare\#(line)","at":\#(start + 25)}"#
                try client.must("POST", "/devices/meter\(line)/replace", body)
            }
            try send("spare", "power", 3_000, step: 3)
            try send("heater", "heat", 9, step: 3)
            try expect([4, 1, 3])

            try send("third", "power", 1_000, step: 3)
            _ = try flock.settledLedgers()
            for line in lines {
                try client.must("PATCH", "/devices/third\(line)/metrics/power", #"{"unit":"W"}"#)
                try client.must("POST", "/devices/spare\(line)/replace", #"{"by":"third\#(line)","at":\#(start + 28)}"#)
            }
            try send("third", "power", 1_000, step: 4)
            try send("heater", "heat", 5, step: 4)
            try expect([4, 1, 9, 5])
        }
    }
}
