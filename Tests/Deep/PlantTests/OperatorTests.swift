import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests what an operator sees and decides through the API and the commands of a running node.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct OperatorTests {
        @discardableResult
        private func run(_ node: NodeProcess, _ arguments: String...) throws -> String {
            let result = try ChildProcess.run(
                node.place.binary, arguments + ["--url", "http://127.0.0.1:\(node.port)"])
            try #require(result.exit == .code(0), "\(result.errors)")
            return result.output
        }

        @Test func anAlarmIsExplainedAndEachActionUndone() async throws {
            let plant = try await Plant()
            let (node, day, evening) = (plant.node, Plant.day, -6 * Plant.hour)
            try plant.upload("hall", -6 * day..<evening, every: 300) { second in
                let swing: Double = sin(2 * .pi * Double(second) / Double(day))
                return 20 + 5 * swing + 0.3 * plant.noise()
            }
            try plant.upload("hall", evening..<0, every: 300) { _ in 60 }
            let alarm = try plant.onlyAlarm(of: "hall") { $0.usualNow != nil && $0.priority == "medium" }
            let hour = try #require(alarm.usualNow)
            #expect(hour.low < 15 && (15..<19).contains(hour.high))
            #expect(try plant.episodes(of: "hall").map(\.alarmId) == [alarm.id])
            #expect(try node.get("/models").text.contains(#""rollback_to":null"#))
            #expect(try run(node, "alarms", "--acknowledge", alarm.id, "--by", "Anna").contains("acknowledged by Anna"))
            #expect(try run(node, "alarms", "--unacknowledge", alarm.id).contains("open"))
            try run(node, "alarms", "--accept", alarm.id)
            #expect(try run(node, "alarms", "--accepted").contains(alarm.id))
            let body = Data(try node.get("/usual?device_id=hall&type=t").body)
            let ranges = try JSONDecoder().decode([String: [Plant.Alarm.Range]].self, from: body)["ranges"] ?? []
            #expect(ranges.contains { $0.low > 50 } && ranges.contains { $0.high < 26 }, "both set-points")
            try run(node, "alarms", "--relearn", "hall", "--by", "Anna")
            #expect(try run(node, "alarms", "--accepted").contains("No alarm"))
            #expect(try node.get("/usual?device_id=hall&type=t").text == #"{"ranges":[]}"#)
            try limitOneDevice(plant)
            await plant.receiver.close()
        }

        private func limitOneDevice(_ plant: Plant) throws {
            try run(plant.node, "limits", "--set", "one", "--type", "t", "--devices", #"a\\\*?[,"#, "--high", "8")
            for device in [#"a\\*?[,"#, #"a\\b?[,"#] { try plant.upload(device, -600..<0, every: 60) { _ in 9 } }
            #expect(try plant.episodes().filter { $0.model.hasPrefix("limit") }.map(\.deviceId) == [#"a\*?[,"#])
            let longest = String(repeating: #"\\*"#, count: 128)
            #expect(try plant.ask("PUT", "/limits/long", #"{"type":"t","devices":"\#(longest)","high":1}"#) == 200)
        }

        @Test func aRefusedDeviceOutlivesTheApproval() throws {
            let flags = ["--prune-every", "1s", "--inactive-after", "2s", "--delete-after", "2s"]
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), flags))
            func post(_ path: String, _ body: String) throws -> Int {
                try HTTPConnection(port: node.port).ask(
                    "POST", path, headers: [("Content-Type", "application/json")], body: Array(body.utf8)
                ).status
            }
            func wait(_ isSo: () throws -> Bool) throws {
                let deadline = Deadline(in: .seconds(60))
                while try !isSo() {
                    guard !deadline.isPast else { throw HarnessError(try node.get("/prune").text) }
                    node.process.nap(100)
                }
            }
            let messages = ["a", "b"].map { #"{"device_id":"\#($0)","metrics":[{"type":"t","value":1}]}"# }
            #expect(try post("/data", "[\(messages.joined(separator: ","))]") == 202)
            try wait { try node.get("/prune").text.contains(#""silent":[{"#) }
            for bad in [#"{"devices":"a"}"#, #"{"devices":[""]}"#, #"{"device":["a"]}"#] {
                #expect(try post("/prune/refuse", bad) == 400)
            }
            #expect(try run(node, "prune", "--refuse").contains("report again: 2"))
            #expect(try run(node, "prune", "--release", "--device", "b").contains("pruner again: 1"))
            try run(node, "prune", "--approve")
            try wait { try node.devices().map(\.device_id) == ["a"] }
            #expect(try run(node, "prune", "--dry-run").contains("report again: 1\n  a"))
            try run(node, "prune", "--release")
            try wait { try node.devices().isEmpty }
        }

        @Test(.needs(.browser))
        func aLinkFromAnotherSiteIsSignedInButItsFormIsNot() async throws {
            let key = "starling_of-the-night-shift-in-the-test"
            var place = try Nodes.place(in: TemporaryFolder())
            place.environment["STARLING_API_KEYS"] = "night=admin:\(key)"
            let node = try NodeProcess.ready(at: place)
            let url = "http://127.0.0.1:\(node.port)"
            let click = "setTimeout(() => document.querySelector('a, button').click(), 50), 1"
            try await Browser.run { browser in
                try await browser.open(url)
                _ = try await browser.value(of: "document.querySelector('#key').value = '\(key)', \(click)")
                let isSignedIn = "document.querySelector('#sign-out') !== null && document.readyState === 'complete'"
                try await browser.wait(acrossPagesUntil: isSignedIn)
                for (page, result) in [
                    ("<a href='\(url)/'>look</a>", isSignedIn),
                    (
                        "<form method=post action='\(url)/prune/approve'><button>go</button></form>",
                        "document.body.innerText.includes('requires an API key')"
                    ),
                ] {
                    try await browser.open("data:text/html,\(page)")
                    _ = try await browser.value(of: click)
                    try await browser.wait(acrossPagesUntil: result)
                }
            }
            func ask(_ method: String, _ path: String, _ body: String = "") throws -> HTTPConnection.Answer {
                let headers = [("Content-Type", "application/json"), ("Authorization", "Bearer \(key)")]
                return try HTTPConnection(port: node.port).ask(method, path, headers: headers, body: Array(body.utf8))
            }
            _ = try ask("POST", "/data", #"{"device_id":"a","metrics":[{"type":"t","value":1}]}"#)
            let deadline = Deadline(in: .seconds(30))
            while try ask("POST", "/devices/a/relearn", #"{"by":"Anna"}"#).status != 204, !deadline.isPast {
                node.process.nap(100)
            }
            #expect(try ask("GET", "/audit").text.contains("Anna (night): "))
        }
    }
}
