import Foundation
import Harness
import Testing

extension ProgramTests {
    @Suite(.tags(.waits), .timeLimit(.minutes(6))) struct ComparingTests {
        private static let data = ProcessInfo.processInfo.environment["STARLING_DATA"]

        private static func message(_ device: String, _ time: Int, _ metrics: [(String, Double)]) -> String {
            let list = metrics.map { #"{"type":"\#($0)","value":\#($1)}"# }.joined(separator: ",")
            return #"{"device_id":"\#(device)","timestamp":\#(time),"metrics":[\#(list)]}"#
        }

        private static func list(_ node: NodeProcess, _ path: String) throws -> [[String: Any]] {
            try JSONSerialization.jsonObject(with: Data(node.get(path).body)) as? [[String: Any]] ?? []
        }

        /// Twelve inverters under recorded sunshine, each with its own size and its own second of the quarter of an hour.
        private struct Field {
            let sun: [Double]
            /// The second at which an inverter falls to half power: the first bright late morning of the third week.
            let fault: Int
            let origin: Int

            init(_ folder: String) throws {
                let text = try String(contentsOfFile: folder + "/recordings/solar/inverter-2.csv", encoding: .utf8)
                let sun = text.split(separator: "\n").dropFirst().compactMap { Double($0.split(separator: ",")[1]) }
                let bright = 0.5 * (sun.max() ?? 0)
                fault = try #require((14 * 96..<sun.count).first { sun[$0] > bright }) * 900 + 310
                (self.sun, origin) = (sun, Int(Date().timeIntervalSince1970) - fault - 2_700)
            }

            func send(_ seconds: Range<Int>, to nodes: [NodeProcess], as path: String = "/data") throws {
                for day in stride(from: seconds.lowerBound, to: seconds.upperBound, by: 86_400) {
                    for number in 0..<12 {
                        let times = (day..<min(day + 86_400, seconds.upperBound)).filter { $0 % 900 == number * 73 }
                        let messages = times.map { second in
                            let (step, part) = (second / 900, Double(second % 900) / 900)
                            let size = (0.95 + Double(number) / 110) * (number == 7 && second >= fault ? 0.5 : 1)
                            let power = (sun[step] + part * (sun[step + 1] - sun[step])) * size
                            return message("inverter-\(number)", origin + second, [("power", power.rounded())])
                        }
                        try SetupClient(port: nodes[number % nodes.count].port)
                            .must("POST", path, "[" + messages.joined(separator: ",") + "]")
                    }
                }
            }
        }

        @Test(.enabled(if: data != nil, "SKIPPED: set STARLING_DATA to a folder with recordings"), arguments: 0..<3)
        func anInverterAtHalfPowerIsNamedWhicheverNodeDies(killed: Int) async throws {
            let (phone, field) = (try await AlertReceiver(), try Field(try #require(Self.data)))
            let flock = try FlockProcess(3, folder: TemporaryFolder(), moreArguments: ["--webhook", phone.url])
            try flock.startAll()
            for number in 0..<12 {
                try SetupClient(port: flock.running[0].port)
                    .must("PATCH", "/devices/inverter-\(number)", #"{"labels":{"peers":"Roof"}}"#)
            }
            try flock.running[0].expect("all nodes have the labels") {
                try flock.running.allSatisfy { try $0.get("/names").text.contains("inverter-11") }
            }
            // The first dawn that a series sees is a leap to it, so the first day is history.
            try field.send(0..<86_400, to: flock.running, as: "/data?history=true")
            try field.send(86_400..<field.fault, to: flock.running)
            flock.kill(killed)
            try flock.waitUntilAllSee(alive: 2)
            try field.send(field.fault..<field.fault + 2_700, to: flock.running)
            func told() -> [[String: Any]] {
                phone.requests.map(\.object).filter {
                    ["anomaly", "fleet"].contains($0["kind"] as? String) && $0["model"] as? String != "none"
                }
            }
            try flock.running[0].expect("the message", within: .seconds(60)) {
                told().contains { $0["model"] as? String == "peers@0" }
            }
            #expect(Set(told().map { $0["device_id"] as? String }) == ["inverter-7"], "\(told())")
            let finding = told().first { $0["model"] as? String == "peers@0" }?["finding"] as? [String: Any]
            #expect((finding?["text"] as? String)?.contains(/^gives (4|5)\d % less than its \d+ peers/) == true)
            try flock.running[1].wait(for: #""what":"peers""#, at: "/alarms?device_id=inverter-7")
            await phone.close()
        }

        @Test func anIncidentIsOneRowAndShowsWhatElseChanged() async throws {
            let phone = try await AlertReceiver()
            let node = try NodeProcess.ready(at: ProgramTests.place(in: TemporaryFolder(), ["--webhook", phone.url]))
            let (client, now) = (SetupClient(port: node.port), Int(Date().timeIntervalSince1970))
            for device in ["pump", "valve"] { try client.must("PATCH", "/devices/\(device)", #"{"place":"Cellar"}"#) }
            // Two days, in whose last minutes a valve closes and the pump's metrics leave their range.
            func messages(_ ago: Int) -> [String] {
                let (time, swing) = (now - ago * 60, sin(Double(ago) / 229) + 0.05 * sin(Double(ago * ago)))
                let (fault, noise) = (ago < 3 ? 1.0 : 0, 0.5 * sin(Double(ago * ago)))
                let pump = [
                    ("flow", 30 + noise - 20 * fault), ("pressure", 4 + noise + 5 * fault),
                    ("current", 9 + noise + 3 * fault), ("hours", 5),
                ]
                return [
                    Self.message("pump", time, pump), Self.message("valve", time, [("open", ago < 8 ? 0 : 100)]),
                    Self.message("gate", time, [("open", ago < 8 ? 0 : 100)]),
                ] + (1...3).map { Self.message("tank-\($0)", time, [("level", 50 + 10 * swing + Double($0) / 3)]) }
            }
            try client.must(
                "POST", "/data?history=true",
                "[" + (10..<2_880).reversed().flatMap(messages).joined(separator: ",") + "]")
            try node.wait(for: "tank-3", at: "/devices")
            try client.must("POST", "/data", "[" + (0..<10).reversed().flatMap(messages).joined(separator: ",") + "]")
            func told() -> [[String: Any]] {
                phone.requests.map(\.object).filter { $0["device_id"] as? String == "pump" }
            }
            try node.expect("the message") { !told().isEmpty }
            #expect(
                told()[0]["type"] as? String == "flow" && told()[0]["also"] as? [String] == ["pressure", "current"])
            try node.expect("one row") {
                try Self.list(node, "/alarms?device_id=pump").map { ($0["parts"] as? [Any])?.count } == [2]
            }
            #expect(
                try node.get("/alarms?device_id=pump&apart=true").text.contains(
                    "the alarm of flow tells of this device"))
            let id = try #require(Self.list(node, "/alarms?device_id=pump").first?["id"] as? String)
            try node.expect("what else changed") {
                try Self.list(node, "/alarms/\(id)/related").compactMap { $0["type"] as? String } == [
                    "open", "pressure", "current",
                ]
            }
            #expect(try client.ask("GET", "/alarms/none/related").status == 404)
            try await Browser.run { [port = node.port] browser in
                let walk = Walk(browser)
                try await browser.open("http://127.0.0.1:\(port)/#/")
                try await walk.see("also unusual: pressure, current", in: ".alarm[data-of=pump]")
                try await walk.look("incident")
                try await walk.click(".alarm[data-of=pump] .alarm-related")
                try await walk.see("5 minutes before: from 100 to 0", in: ".related-rows li:first-child")
                try await walk.look("related")
                try await browser.open("http://127.0.0.1:\(port)/#/names")
                try await walk.see("tank-3", in: ".names-list")
                try await walk.click("[data-act=find-peers]")
                try await walk.see("3 devices move together in level", in: ".peers")
                try await walk.click("[data-act=make-peers]")
                try await walk.see("group 1: tank-1, tank-2, tank-3", in: ".peer-groups")
                try await walk.look("peers")
            }
            try client.must("POST", "/alarms/\(id)/acknowledge")
            #expect(
                try Self.list(node, "/alarms?device_id=pump&apart=true").map { $0["state"] as? String }
                    == Array(repeating: "acknowledged", count: 3))
            #expect(told().count == 1)
            await phone.close()
        }
    }
}
