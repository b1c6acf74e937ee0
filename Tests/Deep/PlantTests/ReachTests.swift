import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Faults that must reach a person, on a running node with a real receiver.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct ReachTests {
        private final class Farm {
            let receiver: AlertReceiver
            var node: NodeProcess

            init(_ more: [String] = []) async throws {
                receiver = try await AlertReceiver()
                let arguments = ["--webhook", "phone=" + receiver.url, "--public-url", "https://farm.example"] + more
                node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), arguments))
            }

            @discardableResult
            func ask(_ method: String, _ path: String, _ body: String = "") throws -> HTTPConnection.Answer {
                try HTTPConnection(port: node.port).ask(
                    method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
            }

            func list(_ path: String) throws -> [[String: Any]] {
                try #require(JSONSerialization.jsonObject(with: Data(node.get(path).body)) as? [[String: Any]])
            }

            func send(_ device: String, _ value: Double, type: String = "t", ago: Double? = nil) throws {
                let time = ago.map { #""timestamp":\#(Date().timeIntervalSince1970 - $0),"# } ?? ""
                let body = #"{"device_id":"\#(device)",\#(time)"metrics":[{"type":"\#(type)","value":\#(value)}]}"#
                try #require(try ask("POST", "/data", body).status == 202)
            }

            func messages(of device: String) -> [[String: Any]] {
                receiver.requests.map(\.object).filter { $0["device_id"] as? String == device }
            }

            func wait(_ what: String, _ isSo: () throws -> Bool) throws {
                let deadline = Deadline(in: .seconds(90))
                while try !isSo() {
                    guard !deadline.isPast else {
                        throw HarnessError("not there: \(what); got \(receiver.requests.map(\.id))")
                    }
                    node.process.nap(100)
                }
            }

            func wait(for events: String..., of device: String) throws {
                try wait("\(events) of \(device)") {
                    messages(of: device).map { $0["event"] as? String ?? "" } == events
                }
            }

            /// Waits until the device's alarm has this state with the receiver, and returns the detail.
            func delivery(of device: String, _ state: String) throws -> String {
                var delivery: [String: Any]?
                try wait("\(device) is \(state)") {
                    delivery = (try list("/alarms?device_id=\(device)").first?["deliveries"] as? [[String: Any]])?.first
                    return delivery?["state"] as? String == state
                }
                return delivery?["detail"] as? String ?? ""
            }
        }

        @Test func limitsCoverWhatPeopleMeanAndRunOnATimer() async throws {
            let farm = try await Farm()
            try farm.send("door", 0, type: "Open[front]")
            try farm.ask("PATCH", "/devices/door", #"{"place":"Barn/North"}"#)
            try farm.wait("the series") { try farm.list("/latest").count == 1 }
            for (id, scope, covers) in [("typo", #""type":"open""#, 0), ("doors", #""type":"Op*","place":"barn""#, 1)] {
                let answer = try farm.ask("PUT", "/limits/\(id)", #"{\#(scope),"high":0.5,"for":"3s"}"#).text
                #expect(answer.contains(#""covers":\#(covers)"#) && answer.contains("warning") == (covers == 0))
            }
            try farm.send("door", 1, type: "Open[front]")
            try farm.wait(for: "start", of: "door")
            let opened = try farm.list("/latest").first?["timestamp"] as? String
            try farm.wait("the limit's time") { try farm.list("/alarms").first?["limit_since"] as? String == opened }
            #expect(try farm.list("/anomalies").count == 1)
        }

        @Test func aShortListOfEpisodesHasTheTimesOfALongOne() async throws {
            let farm = try await Farm()
            try farm.ask("PUT", "/limits/thaw", #"{"type":"t","high":-15,"for":"5m"}"#)
            for device in ["a", "b"] {
                for (ago, value) in [(0.0, -20.0), (3_000, -20), (2_700, -8), (2_300, -5), (1_800, -20)] {
                    try farm.send(device, value, ago: ago)
                }
            }
            try farm.wait("equal lists") {
                let (short, long) = (try farm.list("/anomalies?limit=2"), try farm.list("/anomalies?limit=100"))
                return short.count == 2 && short.allSatisfy { $0["start"] as? String == $0["limit_since"] as? String }
                    && short.map { $0["id"] as? String } == long.map { $0["id"] as? String }
            }
        }

        @Test func aLongEpisodeKeepsItsStartInAShortList() async throws {
            let farm = try await Farm()
            try farm.ask("PUT", "/limits/thaw", #"{"type":"t","high":-15,"for":"0s"}"#)
            for _ in 0..<120 { try farm.send("freezer", -8) }
            try farm.wait(for: "start", of: "freezer")
            try farm.send("freezer", -20)
            try farm.wait("the end") { try farm.list("/anomalies").first?["end"] is String }
            let start = try #require(farm.list("/anomalies").first?["start"] as? String)
            #expect(try farm.list("/anomalies?limit=1").first?["start"] as? String == start)
        }

        @Test func aFreezerThatIsWarmAgainAndAnAgentsBacklogAreTold() async throws {
            let farm = try await Farm()
            try farm.ask("PUT", "/limits/thaw", #"{"type":"t","high":-15,"for":"0s","priority":"high"}"#)
            for (ago, value) in [(600.0, -14.0), (500, -20)] { try farm.send("freezer", value, ago: ago) }
            try farm.wait(for: "start", "end", of: "freezer")
            try farm.send("freezer", -14, ago: 400)
            try farm.wait(for: "start", "end", "start", of: "freezer")
            try farm.send("freezer", 20, ago: 300)
            try farm.wait(for: "start", "end", "start", "start", of: "freezer")
            #expect(
                farm.messages(of: "freezer").compactMap { $0["occasion"] as? String } == ["first", "returned", "worse"])
            let now = Int(Date().timeIntervalSince1970)
            let lines = (0...40).map { "t,host=agent value=\((20...30).contains($0) ? 5 : -18) \(now - 60 * $0)" }
            #expect(try farm.ask("POST", "/write?precision=s", lines.joined(separator: "\n")).status == 204)
            try farm.wait(for: "start", "end", of: "agent")
        }

        @Test func anAlarmSaysWhereItIsAndItsLinkAcknowledgesIt() async throws {
            let farm = try await Farm(["--webhook-rules", "only type t"])
            try farm.ask("PUT", "/limits/all", #"{"type":"*","high":8,"for":"0s"}"#)
            farm.receiver.behave(Array(repeating: .status(404), count: 1_000))
            try farm.send("tank", 9)
            try farm.send("pump", 9, type: "p")
            #expect(try farm.delivery(of: "pump", "held") == #"by the rule "only type t""#)
            #expect(try farm.delivery(of: "tank", "failing") == "answered 404")
            #expect(try farm.node.get("/receivers").text.contains(#""state":"failing","waiting":1"#))
            farm.receiver.behave([])
            _ = try farm.delivery(of: "tank", "sent")
            try farm.ask("POST", "/mute", #"{"reason":"repair"}"#)
            try farm.send("vat", 9)
            #expect(try farm.delivery(of: "vat", "muted") == "repair")
            try farm.ask("DELETE", "/mute")
            try farm.wait(for: "start", of: "vat")
            #expect(try farm.list("/audit?limit=2").map { $0["decision"] as? String } == ["unmute", "mute"])
            let link = try #require(farm.messages(of: "tank").last?["acknowledge_url"] as? String)
            let path = String(link.trimmingPrefix("https://farm.example"))
            #expect(try farm.ask("GET", path).status == 200 && farm.ask("POST", path + "0").status == 404)
            #expect(try farm.list("/alarms?state=acknowledged").isEmpty)
            #expect(try farm.ask("POST", path).status == 200)
            #expect(try farm.list("/alarms?state=acknowledged").map { $0["device_id"] as? String } == ["tank"])
        }

        @Test func limitsAndNamesHoldWhenTheNodeStartsBeforeItsStore() async throws {
            let farm = try await Farm()
            try farm.ask("PATCH", "/devices/fridge", #"{"name":"Fridge 1","place":"Cellar"}"#)
            try farm.ask("PUT", "/limits/cold", #"{"type":"t","place":"Cellar","high":8,"for":"0s"}"#)
            try Nodes.stop(farm.node)
            var place = farm.node.place
            place.store = "postgres://nobody@127.0.0.1:\(try LoopbackPort.free())/starling"
            farm.node = try NodeProcess.ready(at: place)
            try farm.send("fridge", 20)
            try farm.wait(for: "start", of: "fridge")
            #expect(farm.messages(of: "fridge").first?["device_name"] as? String == "Fridge 1")
        }

        @Test func aFaultThatOnlyATimerSawOutlastsACrashDuringAStoreOutage() async throws {
            let farm = try await Farm(["--webhook-rules", "only type other"])
            try farm.ask("PUT", "/limits/door", #"{"type":"t","high":0.5,"for":"2s"}"#)
            try Nodes.stop(farm.node)
            let home = farm.node.place
            var away = home
            away.store = "postgres://nobody@127.0.0.1:\(try LoopbackPort.free())/starling"
            farm.node = try NodeProcess.ready(at: away)
            try farm.send("door", 1)
            try farm.wait("the file of faults") { FileManager.default.fileExists(atPath: home.dataFolder + "/faults") }
            try farm.send("door", 0)
            farm.node.process.kill()
            farm.node = try NodeProcess.ready(at: home)
            try farm.wait("the alarm") { try farm.list("/alarms?state=all").first?["limit_since"] is String }
        }
    }
}
