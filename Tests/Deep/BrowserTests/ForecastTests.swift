import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(6)), .needs(.browser))
    struct ForecastTests {
        @Test func aFillingDiskIsToldOnceThroughACrashAndDrawn() async throws {
            let phone = try await AlertReceiver()
            let flock = try FlockProcess(2, folder: TemporaryFolder(), moreArguments: ["--webhook", phone.url])
            try flock.startAll()
            func told(_ kind: String) -> [[String: Any]] {
                phone.requests.map(\.object).filter { ($0["finding"] as? [String: Any])?["kind"] as? String == kind }
            }
            var (node, client) = (flock.running[0], SetupClient(port: flock.running[0].port))
            try client.must("PUT", "/limits/full", #"{"type":"t","high":90,"for":"0s","priority":"low"}"#)
            try client.must("PATCH", "/devices/disk/metrics/t", #"{"unit":"%"}"#)
            try node.expect("all nodes have the limit") {
                try flock.running.allSatisfy { try $0.get("/limits").text.contains("full") }
            }
            // Two weeks in which it has grown by 2 % a day, to 80 %.
            let now = Int(Date().timeIntervalSince1970)
            let past = (1...672).reversed().map {
                #"{"device_id":"disk","timestamp":\#(now - $0 * 1_800),"metrics":[{"type":"t","value":\#(80 - Double($0) / 24)}]}"#
            }
            try client.must("POST", "/data?history=true", "[" + past.joined(separator: ",") + "]")
            try client.must("POST", "/ingest/json", #"{"device_id":"door","battery_percent":55}"#)
            try node.expect("the forecast", within: .seconds(90)) {
                try client.send(80, of: "disk") == 202 && !told("forecast").isEmpty
            }
            let finding = told("forecast")[0]["finding"] as? [String: Any]
            #expect(finding?["text"] as? String == "reaches 90 % in about 5 days, or sooner")
            try await Browser.run { [port = node.port] browser in
                let walk = Walk(browser)
                try await browser.open("http://127.0.0.1:\(port)/#/device/disk")
                try await walk.see("in about 5 days, or sooner", in: ".alarm")
                try await walk.click(".forecast-key")
                try await browser.wait(
                    until: "location.hash.includes('to=') && document.querySelector('[data-forecast=true]')")
                try await walk.look("forecast")
                try await browser.open("http://127.0.0.1:\(port)/#/device/door")
                try await walk.click("[data-act=propose-limit]", saying: "reaches 20 %")
                try await browser.wait(until: "document.querySelector('.editor [name=low]')?.value === '20'")
            }
            for index in 0..<2 {
                flock.kill(index)
                (node, client) = (flock.running[0], SetupClient(port: flock.running[0].port))
                try flock.waitUntilAllSee(alive: 1)
                try flock.begin(index)
                try flock.waitUntilAllSee(alive: 2)
            }
            try node.expect("the limit's own alarm") {
                try client.send(91, of: "disk") == 202 && !told("limit").isEmpty
            }
            let listed = try node.get("/alarms").text
            #expect(listed.contains(#""what":"forecast""#) && listed.contains(#""what":"limit""#))
            #expect(Set(told("forecast").map { "\($0["id"] ?? "") \($0["event"] ?? "")" }).count == 1)
            await phone.close()
        }
    }
}
