import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests how the commands handle user-supplied names and reasons.
    @Suite(.tags(.waits), .timeLimit(.minutes(2))) struct NameTests {
        private func run(_ arguments: [String], on node: NodeProcess) throws -> ChildProcess.Result {
            try ChildProcess.run(try Programs.starling(), arguments + ["--url", "http://127.0.0.1:\(node.port)"])
        }

        @Test func whatPeopleWroteNeitherMovesTheCursorNorBeginsALine() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder))
            let reason = "repair)\neverything until it is lifted\u{1B}[2J\u{1B}]0;x\u{7} \u{202E}txt \"quoted\\"
            let device = "../a/b%2F?c=d&e+f 🌡️ حرارة Cafe\u{301}"
            let muted = try run(["mute", "--device", device, "--reason", reason], on: node)
            let shown = "repair)\\u{a}everything until it is lifted\\u{1b}[2J\\u{1b}]0;x\\u{7} \\u{202e}txt \"quoted\\"
            let line = "device \(device) until it is lifted (\(shown))\n"
            #expect(muted.exit == .code(0), "\(muted.errors)")
            #expect(muted.output.utf8.elementsEqual(("Muted: " + line).utf8), "\(muted.output)")
            #expect(try run(["mute", "--list"], on: node).output.utf8.elementsEqual(line.utf8))
            // JSON output preserves the text byte for byte.
            struct Row: Decodable {
                let device_id: String
                let reason: String
            }
            let json = try run(["mute", "--list", "--json"], on: node).output
            let rows = try JSONDecoder().decode([Row].self, from: Data(json.utf8))
            #expect(rows.count == 1)
            #expect(rows.first?.reason.utf8.elementsEqual(reason.utf8) == true)
            #expect(rows.first?.device_id.utf8.elementsEqual(device.utf8) == true)
            // A different Unicode normalisation of the name is a different device.
            let other = device.replacing("e\u{301}", with: "\u{E9}")
            #expect(try run(["mute", "--device", other, "--lift"], on: node).exit == .code(1))
            #expect(try run(["mute", "--device", device, "--lift"], on: node).output == "Lifted.\n")
            try Nodes.stop(node)
        }

        @Test func modelsOfAnyMetricAreListedWithTheirWholeVersion() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder))
            let rows = (0..<2_000).map { "\(1_600_000_000 + $0 * 60),\(20 + sin(Double($0) / 50))" }
            let file = try folder.write("timestamp,value\n" + rows.joined(separator: "\n"), to: "rows.csv")
            let types = ["👩\u{200D}🔧🌡️", "Cafe\u{301}", "Caf\u{E9}", "a/b", "..", ".", "%2F", "温度"]
            for type in types {
                let result = try run(["train", "--type", type, "--from", file], on: node)
                #expect(result.exit == .code(0), "\(type): \(result.errors)")
            }
            let list = try run(["models", "list"], on: node).output.split(separator: "\n")
            #expect(list.count == types.count + 1)
            for type in types {
                #expect(list.contains { $0.utf8.starts(with: "\(type)@1  ".utf8) }, "\(type) in \(list)")
                let shown = try run(["models", "show", type], on: node).output.split(separator: "\n")
                #expect(shown.count == 2 && shown.last?.utf8.starts(with: "\(type)@1  ".utf8) == true, "\(shown)")
            }
            try Nodes.stop(node)
        }

        @Test func recordingsAreDevicesOfTheirOwn() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder))
            for name in ["hall.1", "hall.2", "nyc_taxi"] {
                let file = try folder.write("timestamp,value\n2024-01-01 00:00:00,5\n", to: name + ".csv")
                let result = try ChildProcess.run(
                    try Programs.starling(),
                    ["simulate", "--replay", file, "--server", "http://127.0.0.1:\(node.port)"])
                #expect(result.exit == .code(0), "\(result.errors)")
                #expect(result.errors.contains("sent as device \(name), type value"), "\(result.errors)")
            }
            let ledger = try node.waitForLedger { $0.pending == 0 }
            #expect(ledger.stored == 3 && ledger.duplicates == 0)
            struct Row: Decodable { let device_id: String }
            let devices = try JSONDecoder().decode([Row].self, from: Data(try node.get("/devices").body))
            #expect(devices.map(\.device_id) == ["hall.1", "hall.2", "nyc_taxi"])
            try Nodes.stop(node)
        }
    }
}
