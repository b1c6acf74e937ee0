import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The jobs that go beyond one metric of one device. Each may take four clicks.
    @Suite(.timeLimit(.minutes(5))) struct ExploringJobTests {
        private static let markup = "<img src=x onerror=alert(1)>"

        @Test(.needs(.browser))
        func peopleAskTheirQuestions() async throws {
            try await Shift.run { shift, plant in
                try fill(plant)
                try await compare(shift)
                try await use(shift, plant)
                try await strike(shift, plant)
                try await derive(shift, plant)
                try await handOver(shift, plant)
                try await log(shift, plant)
                try await wall(shift, plant)
            }
        }

        @Test func operandsThatComeOneSeriesAfterTheOtherGiveTheRightValues() async throws {
            let plant = try await Plant(isLive: true)
            try plant.upload("pipe", -4_000..<(-100), every: 10, types: ["a", "b"]) { _ in [100, 90] }
            try plant.ask("PATCH", "/devices/pipe/metrics/d", #"{"formula":{"operation":"difference","of":["a","b"]}}"#)
            for (type, start) in [("a", 100), ("b", 90)] {
                try plant.upload("pipe", -100..<0, every: 10, type: type) { Double(start + 100 + $0) }
            }
            var values: [Substring] = []
            try plant.wait("ten derived readings") {
                values = try plant.node.get("/history?device_id=pipe&type=d").text.matches(of: /"value":([^,}]+)/).map(
                    \.1)
                return values.count >= 10
            }
            #expect(values.map { Double($0) } == Array(repeating: 10, count: 10))
            await plant.receiver.close()
        }

        private func fill(_ plant: Plant) throws {
            let span = -15 * Plant.day..<(-Plant.hour)
            try plant.name("tank", "Tank", place: "Dairy")
            try plant.upload("tank", span, every: 1_800) { $0 == -5 * Plant.hour ? 850 : $0 < -6 * Plant.day ? 3 : 4 }
            try plant.upload("boiler", span, every: 1_800, types: ["flow", "back", "open"]) {
                [70, 55, $0 % 7_200 == 0 ? 1 : 0]
            }
            try plant.ask("PATCH", "/devices/boiler/metrics/open", #"{"role":"stored"}"#)
            for (meter, place) in [("meter-1", "Dairy"), ("meter-2", "Barn")] {
                try plant.ask("PATCH", "/devices/\(meter)", #"{"place":"\#(place)"}"#)
                // Both are reset once, after 400 steps of 1.
                try plant.upload(meter, span, every: 1_800, type: "kwh") {
                    Double(($0 - span.lowerBound) / 1_800 % 401)
                }
            }
        }

        private func job(_ shift: Shift, _ name: String, in tab: String, _ steps: () async throws -> Void) async throws
        {
            try await shift.job(name, clicks: 4) {
                let isRecord = ["Monthly log", "Hand-over"].contains(tab)
                try await shift.click(".nav a", saying: isRecord ? "History" : "Explore")
                if tab != "Compare" { try await shift.click(".tabs a", saying: tab) }
                try await steps()
            }
        }

        private func job(_ shift: Shift, _ name: String, on device: String, _ steps: () async throws -> Void)
            async throws
        {
            try await shift.job(name, clicks: 4) {
                try await shift.click("[data-device=\(device)] .device-link")
                try await steps()
            }
        }

        private func compare(_ shift: Shift) async throws {
            let chart = "Chart.getChart(document.querySelector('.compare canvas'))"
            try await job(shift, "two series, this week over last week", in: "Compare") {
                try await shift.click(".offers button", saying: "Tank")
                try await shift.click(".offers button", saying: "boiler, flow")
                try await shift.choose("7", in: "[name=before]")
                try await shift.see("Tank, Temperature (The week before) 3 °C 3 °C 3 °C", in: "tr")
                try await shift.browser.wait(until: "\(chart).data.datasets.length === 4 && \(chart).scales.y1")
            }
            try await job(shift, "fix an axis and save the view", in: "Compare") {
                try await shift.click(".offers button", saying: "boiler, flow")
                try await shift.see("70 70 70", in: "tr")
                try await shift.click("button", saying: "Fix an axis")
                try await shift.submit(["low": "-5", "high": "95"])
                try await shift.click("button", saying: "Save this view")
                try await shift.submit(["name": Self.markup])
                try await shift.see(Self.markup, in: ".saved-views")
            }
            try await job(shift, "open the view, and add a contact", in: "Compare") {
                try await shift.click(".saved-views a")
                try await shift.browser.wait(until: "\(chart).scales.y0.max === 95")
                try await shift.click(".offers button", saying: "boiler, open")
                try await shift.see("1: 5 hours", in: "tr[data-band=true]")
            }
        }

        private func use(_ shift: Shift, _ plant: Plant) async throws {
            try await job(shift, "replace a meter", on: "meter-2") {
                try await shift.click("[data-act=more-device]")
                try await shift.click("button", saying: "Replace")
                try await shift.submit(["by": "meter-3"])
                try await shift.see("replaces meter-2")
            }
            try plant.upload("meter-3", -1_200..<0, every: 600, type: "kwh") { $0 == -600 ? 9_010 : 9_000 }
            try await job(shift, "use by day and place", in: "Use") {
                try await shift.see("In all 1442, from 2 meters.")
                try await shift.see("Period Barn Dairy Sum", in: "thead")
            }
            try plant.ask("PATCH", "/devices/meter-3", #"{"labels":{"medium":"heat"}}"#)
            try await shift.see("from 1 meter.")
            try plant.ask("PATCH", "/devices/meter-3", #"{"labels":{"medium":null}}"#)
            try plant.ask("PATCH", "/devices/meter-1", #"{"labels":{"submeter_of":"meter-2"}}"#)
            try await shift.see("In all 726, from 2 meters.")
        }

        private func strike(_ shift: Shift, _ plant: Plant) async throws {
            let summary = "/history?device_id=tank&type=t&every=1mo"
            try await job(shift, "strike a reading out", on: "tank") {
                try await shift.waitForChart("axis.chart.scales.y.max > 800")
                try await shift.click("[data-act=more-metric]")
                try await shift.click("button", saying: "Strike out")
                try await shift.submit(["reason": Self.markup])
                try await shift.see("1 reading struck out, 850 °C", in: ".entry")
                try await shift.waitForChart("axis.chart.scales.y.max < 20")
            }
            #expect(try !plant.node.get(summary).text.contains(#""max":850"#))
            try await job(shift, "put it back", on: "tank") {
                try await shift.click(".entry button", saying: "Put back")
                try await shift.waitForChart("axis.chart.scales.y.max > 800")
            }
            #expect(try plant.node.get(summary).text.contains(#""max":850"#))
        }

        private func derive(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("flow minus return", clicks: 5) {
                try await shift.click("[data-device=boiler] .device-link")
                try await shift.waitForChart()
                try await shift.click("[data-act=more-device]")
                try await shift.click("button", saying: "Derived metric")
                try await shift.choose("flow", in: "[name=first]")
                try await shift.choose("back", in: "[name=second]")
                try await shift.glimpse("spread appears", in: ".note") { try await shift.submit(["type": "spread"]) }
            }
            try plant.ask("PATCH", "/devices/boiler", #"{"place":"Works"}"#)
            try plant.ask("PUT", "/limits/spread", #"{"type":"spread","high":15.5,"for":"0s","priority":"high"}"#)
            // The operands come in messages of their own.
            try plant.upload("boiler", -60..<0, every: 60, type: "flow") { _ in 71 }
            try plant.upload("boiler", -58..<0, every: 60, type: "back") { _ in 55 }
            try await shift.see("16, above the limit of 15.5", in: ".device-alarms")
        }

        private func handOver(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("a note on an alarm") {
                try await shift.click(".alarm[data-priority=high] .alarm-note")
                try await shift.submit(["text": Self.markup])
                try await shift.see(Self.markup, in: ".alarm")
            }
            try await job(shift, "a note on a chart", on: "tank") {
                try await shift.click("[data-act=more-metric]")
                try await shift.click("[data-act=note-metric]")
                try await shift.submit(["text": "Seal changed"])
                try await shift.see("Seal changed", in: ".device-journal")
            }
            try await job(shift, "the hand-over, and work on a place", in: "Hand-over") {
                try await shift.see("16, above the limit", in: "[data-part=open]")
                try await shift.see("Seal changed", in: "[data-part=notes]")
                try await shift.click("button", saying: "Announce work")
                try await shift.choose("Barn", in: ".editor [name=place]")
                try await shift.submit(["note": "New cable"])
                try await shift.see("New cable", in: "[data-part=repair]")
            }
            // A new limit also judges the last reading. That one is from before the work, so it must keep the limit.
            try plant.ask("PUT", "/limits/kwh", #"{"type":"kwh","high":9010.5,"for":"0s"}"#)
            try plant.ask("POST", "/data", #"{"device_id":"meter-3","metrics":[{"type":"kwh","value":9011}]}"#)
            try plant.onlyAlarm(of: "meter-3") { $0.state == "shelved" }
            #expect(plant.messages(of: "meter-3") == [])
        }

        private func log(_ shift: Shift, _ plant: Plant) async throws {
            try await job(shift, "the log of this month", in: "Monthly log") {
                let month = try await shift.browser.value(
                    of: "new Date(\(plant.origin - 5 * Plant.hour) * 1000).toISOString().slice(0, 7)")
                try await shift.choose(month as? String ?? "", in: "[name=month]")
                let file = try await shift.browser.download { try await shift.click("a", saying: "Export CSV") }
                #expect(file.text.contains("One reading was struck out: 850") && file.text.contains(Self.markup))
            }
            try await job(shift, "sign last month", in: "Monthly log") {
                try await shift.click("button", saying: "Sign this month")
                try await shift.glimpse("The log is signed", in: ".note") {
                    try await shift.click("dialog button", saying: "Sign this month")
                }
            }
        }

        private func wall(_ shift: Shift, _ plant: Plant) async throws {
            try await job(shift, "the wall, in German", in: "Wall") {
                try await shift.see("Works 1 alarm", in: ".tile:first-child")
                try await shift.see("Under repair", in: ".tile")
                try await shift.click("a", saying: "Close")
                try await shift.choose("de", in: "#language")
                try await shift.browser.wait(acrossPagesUntil: "document.documentElement?.lang === 'de'")
                try await shift.see("16, über dem Grenzwert von 15", in: ".alarm")
            }
            try await shift.browser.open(shift.url + "#/wall")
            try await shift.see("Works 1 Alarm", in: ".tile:first-child")
            #expect(try await shift.browser.audit() == [])
            plant.node.process.kill()
            try await shift.see("", in: ".wall[data-old=true] .wall-old")
            try await shift.see(exactly: [], in: ".tile[data-tone=good]")
        }
    }
}
