import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(6)), .needs(.browser))
    struct ComparingTests {
        private static func list(_ node: NodeProcess, _ path: String) throws -> [[String: Any]] {
            try JSONSerialization.jsonObject(with: Data(node.get(path).body)) as? [[String: Any]] ?? []
        }

        @Test func anIncidentIsOneRowAndShowsWhatElseChanged() async throws {
            let phone = try await AlertReceiver()
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--webhook", phone.url]))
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
                    SetupClient.message("pump", time, pump),
                    SetupClient.message("valve", time, [("open", ago < 8 ? 0 : 100)]),
                    SetupClient.message("gate", time, [("open", ago < 8 ? 0 : 100)]),
                ]
                    + (1...3).map {
                        SetupClient.message("tank-\($0)", time, [("level", 50 + 10 * swing + Double($0) / 3)])
                    }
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
