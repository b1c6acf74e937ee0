import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// The daily jobs that are done on a device's page.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DeviceJobTests {
        private struct Limit: Decodable, Equatable {
            let devices: String
            var low, high, hysteresis: Double?
        }

        private static let card = "[data-device=tank-1] .device-link"

        @Test func aTankIsNamedExportedAndGivenALimit() async throws {
            try await Shift.run { shift, plant in
                try plant.upload("tank-1", -8 * Plant.day..<(-600), every: 600, types: ["t", "volume"]) { _ in
                    [4 + 0.4 * plant.noise(), 900 + 9 * plant.noise()]
                }
                try await nameUnitAndPlace(shift, plant)
                try await lastWeekZoomedAndExported(shift, plant)
                try await warnAboveEight(shift, plant)
                try await limitsAreChangedAndRemoved(shift, plant)
                try await limitsOfAPatternAreDrawn(shift, plant)
                try await shift.job("relearn", clicks: 4) {
                    try await shift.click(Self.card)
                    try await shift.click("[data-act=more-device]")
                    try await shift.click("button", saying: "Relearn")
                    try await shift.click("button", saying: "Forget and relearn")
                    try plant.wait("the audit row") { try plant.node.get("/audit").text.contains("relearn") }
                }
            }
        }

        private func limits(_ plant: Plant) throws -> [Limit] {
            try JSONDecoder().decode([Limit].self, from: Data(try plant.node.get("/limits").body))
                .filter { $0.devices.hasPrefix("tank") }
        }

        private func nameUnitAndPlace(_ shift: Shift, _ plant: Plant) async throws {
            try plant.ask("PATCH", "/devices/tank-1", #"{"labels":{"former":"x"}}"#)
            try await shift.job("name, unit, place") {
                try await shift.click(Self.card)
                try await shift.see("former: x", in: ".about")
                try await shift.click("button", saying: "Name, place")
                try await shift.submit(["name": "Kühltank 一", "place": "Hall 1", "label": "line", "label-value": "<b>"])
                try await shift.see("Kühltank 一", in: "h1")
                try await shift.see(exactly: [], in: ".editor")
                try await shift.click("[data-type=t] button", saying: "Name, unit")
                try await shift.submit(["name": "Milk", "unit": "°C"])
                try await shift.see("Milk", in: ".metric-panel h2")
            }
            try await shift.browser.reload()
            try await shift.see("Hall 1 tank-1 line: <b> measured", in: ".about")
            try await shift.see("°C", in: ".now-value")
            try await shift.waitForChart("axis.chart.scales.y.ticks.filter(one => /°C$/.test(one.label)).length > 1")
        }

        private func lastWeekZoomedAndExported(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("last week of a device, zoomed and exported") {
                try await shift.click(Self.card)
                try await shift.click(".segment", saying: "7 d")
                try await shift.waitForChart("panel.points > 1000")
                let (x, y) = try await shift.chartPoint(0.5, value: 4)
                let control = 2
                try await shift.browser.command(
                    "Input.dispatchMouseEvent",
                    ["type": "mouseWheel", "x": x, "y": y, "deltaX": 0, "deltaY": -900, "modifiers": control])
                try await shift.waitForChart("panel.points < 500")
                let span = try await shift.chartSpan()
                let file = try await shift.browser.download {
                    try await shift.glimpse("Saved Kühltank 一", in: ".note") {
                        try await shift.click("button", saying: "Export")
                    }
                }
                let rows = file.text.split(whereSeparator: \.isNewline).dropFirst()
                let times = rows.compactMap { Instant(rfc3339: String($0.prefix { $0 != "," }))?.microseconds }
                #expect(times.count == rows.count && times.allSatisfy { span.contains(Int($0 / 1_000)) })
                #expect(abs(rows.count - 2 * span.count / 600_000) <= 2)
                #expect(rows.allSatisfy { $0.contains("Kühltank 一") && $0.contains("Hall 1") })
                #expect(rows.count { $0.contains("Milk") && $0.contains("°C") } == rows.count / 2)
            }
        }

        private func warnAboveEight(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("warn above 8 °C") {
                try await shift.click(Self.card)
                try await shift.click("[data-type=t] button", saying: "Add limit")
                try await shift.browser.type("8", into: ".editor [name=high]")
                #expect(try await shift.browser.audit() == [])
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("Warn above 8 °C after 1 minute", in: ".limit-key")
                try await shift.waitForChart("panel.limits === '8'")
                #expect(try await shift.painted(at: 8, "red > green + 50") > 40)
            }
            #expect(try limits(plant) == [Limit(devices: "tank-1", high: 8)])
            try plant.upload("tank-1", -300..<0, every: 60) { _ in 9 }
            try await shift.see("9 °C, above the limit of 8 °C", in: ".device-alarms")
        }

        private func limitsAreChangedAndRemoved(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.click(".alarm a", saying: "Change the limit")
            try await shift.see("With high priority, the alarm is repeated", in: ".editor-repeat")
            try await Walk(shift.browser).look("limit", at: ".editor")
            try await shift.choose("medium", in: ".editor [name=priority]")
            try await shift.see("With medium priority, the alarm is not repeated", in: ".editor-repeat")
            try await shift.submit(["high": "warm"])
            try await shift.see("type a number", in: ".editor-error")
            try await shift.submit(["high": "7,5", "low": "9"])
            try await shift.see("must be less", in: ".editor-error")
            try await shift.submit(["low": "-0,5 °C"])
            try await shift.see("above 7.5 °C or below -0.5 °C", in: ".limit-key")
            #expect(try limits(plant) == [Limit(devices: "tank-1", low: -0.5, high: 7.5)])
            try await shift.click(".limit-key")
            try await shift.waitForChart()
            let point = try await shift.chartPoint(0.5, value: 6)
            try await shift.drag(from: point, to: point)
            try await shift.waitForChart("panel.limits === '6 -0.5'")
            try await shift.browser.press("Escape")
            try await shift.waitForChart("panel.limits === '7.5 -0.5'")
            try await shift.click(".limit-key")
            try await shift.click(".editor button", saying: "Remove")
            try await shift.see("loses the limit", in: "dialog")
            try await shift.click("dialog button", saying: "Go on")
            try await shift.waitForChart("panel.limits === ''")
            #expect(try limits(plant) == [])
        }

        private func limitsOfAPatternAreDrawn(_ shift: Shift, _ plant: Plant) async throws {
            try plant.ask("PUT", "/limits/all", #"{"type":"t","devices":"tank*","low":2,"hysteresis":1,"for":"90s"}"#)
            for (index, other) in ["vat-*", "t.nk-1", "*-1*1", #"t\\*"#].enumerated() {
                #expect(try plant.ask("PUT", "/limits/\(index)", #"{"type":"t","devices":"\#(other)","low":1}"#) == 200)
            }
            try await shift.openDevice("tank-1")
            try await shift.waitForChart("panel.limits === '2'")
            try await shift.click(".limit-key", saying: "all tank*")
            try await shift.submit(["low": "3"])
            try await shift.click(".limit-key", saying: "below 3 °C after 90 seconds")
            try await shift.click(".editor button", saying: "Remove")
            try await shift.see("every device that matches tank*", in: "dialog")
            #expect(try limits(plant) == [Limit(devices: "tank*", low: 3, hysteresis: 1)])
            try await shift.click("dialog button", saying: "Remove")
            try await shift.see("loses the limit", in: "dialog")
            try await shift.click("dialog button", saying: "Go on")
            try await shift.waitForChart("panel.limits === ''")
        }
    }
}
