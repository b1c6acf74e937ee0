import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A pasteuriser gets a limit that rests while it stands, and one for each product.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct PasteuriserJobTests {
        @Test func aStopIsNoAlarmAndEachProductHasItsLimit() async throws {
            try await Shift.run { shift, plant in
                try report(-60..<(-58), "stopped", "none", heat: 20, flow: 0, to: plant)
                try report(-58..<(-40), "running", "cream", heat: 85, flow: 50, to: plant)
                try report(-40..<(-30), "running", "milk", heat: 74, flow: 50, to: plant)
                let sheet = "device_id,device_name,place,type,unit\npast,Pasteuriser,Hall,heat,°C"
                let folder = try TemporaryFolder()
                try await shift.job("three limits of a pasteuriser", clicks: 20) {
                    try await shift.click(".nav a", saying: "Names")
                    try await shift.click("button", saying: "Upload a CSV file")
                    try await shift.browser.pick(file: try folder.write(sheet, to: "n.csv"), in: ".sheet [type=file]")
                    try await shift.click("button", saying: "Apply")
                    try await shift.click(".names-list a", saying: "past")
                    try await shift.see("running", in: "[data-type=mode] .now-value")
                    try await addLimit(on: "flow", below: 30, while: "mode", is: "running", shift)
                    try await addLimit(on: "heat", below: 72, while: "product", is: "milk", shift)
                    try await addLimit(on: "heat", below: 80, while: "product", is: "cream", shift)
                }
                try report(-30..<(-20), "stopped", "none", heat: 20, flow: 0, to: plant)
                try report(-20..<(-10), "running", "milk", heat: 74, flow: 50, to: plant)
                try report(-10..<0, "running", "cream", heat: 75, flow: 50, to: plant)
                try await shift.see("75 °C, below the limit of 80 °C", in: ".alarm")
                #expect(try plant.alarms(of: "past").filter { $0.what == "limit" }.map(\.value) == [75])
            }
        }

        @Test func aServiceFallsDueByRunningHours() async throws {
            try await Shift.run { shift, plant in
                try report(-200..<(-70), "running", "milk", heat: 74, flow: 50, to: plant)
                try report(-70..<0, "stopped", "milk", heat: 74, flow: 50, to: plant)
                let before = Date(timeIntervalSince1970: Double(plant.origin - 4 * Plant.hour)).ISO8601Format()
                try await shift.job("a service every two running hours", clicks: 6) {
                    try await shift.click("[data-device=past] a")
                    try await shift.see("stopped", in: "[data-type=mode] .now-value")
                    try await shift.click("[data-type=mode] [data-act=more-metric]")
                    try await shift.click("[data-type=mode] button", saying: "Service")
                    try await shift.submit(["every_hours": "2"])
                    try await shift.see("say what mode shows while the equipment runs", in: ".editor-error")
                    try await shift.click("[name=while-is][value=running]")
                    try await shift.choose(String(before.prefix(16)), in: "[name=serviced]")
                    try await Walk(shift.browser).look("service", at: "[data-type=mode]")
                    try await shift.click(".editor button", saying: "Save")
                    try await shift.see("Service: 2 of 2 running hours", in: ".due")
                    try await shift.see("has run 2 hours, and its service was due at 2", in: ".alarm")
                    #expect(try await shift.browser.texts(of: "[data-type=mode] .metric-head .priority") == [])
                }
                try await Walk(shift.browser).look("service-due")
                try await shift.choose("de", in: "#language")
                try await Walk(shift.browser).see("ist 2 Stunden gelaufen, und die Wartung war bei 2 fällig")
                try await shift.click(".due button", saying: "Jetzt gewartet")
                try await shift.see("Wartung: 0 von 2 Betriebsstunden", in: ".due")
                try await shift.see(exactly: [], in: ".alarm[data-open=true]")

                _ = try plant.ask("PATCH", "/devices/past/metrics/unsent", #"{"service":{"every_hours":9}}"#)
                try await shift.see("die Betriebsstunden lassen sich nicht zählen", in: ".alarm[data-open=true]")
                try await shift.click("[data-act=remove-service]")
                try await shift.see(exactly: ["in der Frist"], in: ".due .priority")
            }
        }

        private func report(
            _ minutes: Range<Int>, _ mode: String, _ product: String, heat: Int, flow: Int, to plant: Plant
        ) throws {
            let states = #"{"type":"mode","state":"\#(mode)"},{"type":"product","state":"\#(product)"}"#
            let metrics = #"[\#(states),{"type":"heat","value":\#(heat)},{"type":"flow","value":\#(flow)}]"#
            for minute in minutes {
                let message = #"{"device_id":"past","timestamp":\#(plant.origin + 60 * minute),"metrics":\#(metrics)}"#
                try #require(try plant.ask("POST", "/data", message) == 202)
            }
            _ = try plant.node.waitForLedger { $0.pending == 0 }
        }

        private func addLimit(on type: String, below low: Int, while other: String, is state: String, _ shift: Shift)
            async throws
        {
            try await shift.click("[data-type=\(type)] button", saying: "Add limit")
            try await shift.click(".editor summary")
            try await shift.choose(other, in: "[name=while-type]")
            try await shift.click("[name=while-is][value=\(state)]")
            try await shift.submit(["low": "\(low)"])
            try await shift.see("only while \(other) is \(state)", in: "[data-type=\(type)] .limit-key")
        }
    }
}
