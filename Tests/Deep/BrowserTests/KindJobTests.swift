import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Limits for a kind of equipment, their exceptions, and the times at which they apply.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct KindJobTests {
        private struct Limit: Decodable, Equatable {
            struct Circumstance: Decodable, Equatable {
                let type: String
                let `is`: [String]?
                let after, atMost: String?
            }

            var id: String
            var high: Double?
            var kind, insteadOf, hours, advice: String?
            var `while`: Circumstance?
            let covers: Int
        }

        private func limits(_ plant: Plant, of device: String? = nil) throws -> [Limit] {
            let decoder = JSONDecoder()
            decoder.keyDecodingStrategy = .convertFromSnakeCase
            let answer = try plant.node.get("/limits" + (device.map { "?device_id=\($0)" } ?? ""))
            return try decoder.decode([Limit].self, from: Data(answer.body)).filter { $0.id != "probe" }
        }

        /// Makes 12 shops with 10 freezers and 15 chillers each report.
        /// - Returns: Their sheet of names, which has no kinds.
        private func openShops(_ plant: Plant) throws -> String {
            var (rows, messages) = (["device_id,device_name,place,type,unit"], [String]())
            for shop in 1...12 {
                for unit in 1...25 {
                    let (id, name, value) = (
                        "s\(shop)-u\(unit)", unit <= 10 ? "Freezer" : "Chiller", unit <= 10 ? -20 : 4
                    )
                    rows.append("\(id),\(name) \(unit),Shop \(shop),t,°C")
                    messages.append(#"{"device_id":"\#(id)","metrics":[{"type":"t","value":\#(value)}]}"#)
                }
            }
            try #require(try plant.ask("POST", "/data", "[\(messages.joined(separator: ","))]") == 202)
            _ = try plant.node.waitForLedger { $0.pending == 0 }
            return rows.joined(separator: "\n")
        }

        @Test func aChainOfShopsGetsItsLimitsByKind() async throws {
            try await Shift.run { shift, plant in
                let folder = try TemporaryFolder()
                try openShops(plant).write(toFile: folder.file("names.csv"), atomically: true, encoding: .utf8)
                try await shift.job("limits for 300 fridges, with one exception", clicks: 25) {
                    try await shift.click(".nav a", saying: "Names")
                    try await shift.click("button", saying: "Upload a CSV file")
                    try await shift.browser.pick(file: folder.file("names.csv"), in: ".sheet [type=file]")
                    try await shift.click("button", saying: "Apply")
                    try await shift.see("Saved the names of 300 devices")
                    try await shift.click(".nav a", saying: "Plant")
                    try await giveKind("freezer", toThe: 120, named: "Freezer", shift, plant)
                    try await giveKind("fridge", toThe: 180, named: "Chiller", shift, plant)
                    try await search("s7-u12", shift)
                    try await shift.click("[data-device=s7-u12] .row-link")
                    try await shift.click(".limit-key", saying: "all “fridge” devices")
                    try await shift.choose("one", in: ".editor [name=scope]")
                    try await shift.see("The others keep their limit", in: ".editor")
                    try await shift.browser.type("12", into: ".editor [name=high]")
                    try await shift.click(".editor button", saying: "Save")
                    try await shift.see("an exception to a shared limit", in: ".limit-key")
                    try await shift.waitForChart("panel.limits === '12 0'")
                }
                let shared = try #require(try limits(plant, of: "s7-u13").first)
                let own = try limits(plant, of: "s7-u12")
                #expect(shared.kind == "fridge" && shared.high == 8 && shared.advice != nil)
                #expect(own.map(\.high) == [12] && own.map(\.insteadOf) == [shared.id])
                #expect(own.map(\.advice) == [shared.advice] && own.map(\.kind) == [nil])
                #expect(try limits(plant, of: "s12-u1").map(\.high) == [-15])
                #expect(try limits(plant).map(\.covers).sorted() == [1, 120, 179])

                try await shift.click(".limit-key")
                try await shift.click(".editor button", saying: "Remove")
                try await goOnIfAsked(shift)
                try await shift.waitForChart("panel.limits === '8 0'")
                #expect(try limits(plant, of: "s7-u12") == [shared])
            }
        }

        /// Waits until the open form is done, and accepts the losses that it may name first.
        private func goOnIfAsked(_ shift: Shift) async throws {
            try await shift.browser.wait(until: "\(Browser.element("dialog")) || !\(Browser.element(".editor"))")
            if try await !shift.browser.texts(of: "dialog").isEmpty {
                try await shift.click("dialog button", saying: "Go on")
            }
        }

        private func search(_ words: String, _ shift: Shift) async throws {
            try await shift.click("#search")
            try await shift.browser.type(words, into: "#search")
        }

        private func giveKind(_ kind: String, toThe count: Int, named name: String, _ shift: Shift, _ plant: Plant)
            async throws
        {
            try await search(name, shift)
            try await shift.click("[data-act=select]")
            try await shift.click("button", saying: "Select all \(count) shown")
            try await shift.click(".editor [name=kind]")
            try await shift.browser.type(kind, into: ".editor [name=kind]")
            #expect(try await shift.browser.audit() == [])
            try await shift.click(".editor button", saying: "Save")
            try await shift.see("\(count) devices", in: ".starters")
            #expect(try !limits(plant).contains { $0.kind == kind }, "no limit is set unasked")
            try await shift.click(".starters button", saying: "Set this limit")
            try await shift.see(exactly: [], in: ".starters")
        }

        @Test func theClausesOfALimitOutlastAChangeOfItsBound() async throws {
            try await Shift.run { shift, plant in
                func report(at second: Int, _ value: Int, door: String) throws {
                    let metrics = #"[{"type":"t","value":\#(value)},{"type":"door","state":"\#(door)"}]"#
                    let message = #"{"device_id":"cold","timestamp":\#(plant.origin + second),"metrics":\#(metrics)}"#
                    try #require(try plant.ask("POST", "/data", message) == 202)
                }
                for minute in -60..<(-5) { try report(at: minute * 60, 4, door: minute < -58 ? "open" : "closed") }
                _ = try plant.node.waitForLedger { $0.pending == 0 }
                try await shift.openDevice("cold")
                try await shift.see("closed", in: "[data-type=door] .now-value")
                try await shift.click("[data-type=t] button", saying: "Add limit")
                try await shift.browser.type("9", into: ".editor [name=high]")
                try await shift.see("would have raised no alarm", in: ".limit-trial")
                try await shift.click(".editor summary")
                try await shift.choose("door", in: "[name=while-type]")
                try await shift.click("[name=while-is][value=closed]")
                try await shift.choose("10m", in: "[name=while-after]")
                try await shift.choose("1h", in: "[name=while-at-most]")
                try await shift.choose("typed", in: "[name=hours-kind]")
                #expect(try await shift.browser.audit() == [])
                try await shift.submit(["hours": "Mon–Thu, Fri - Sun", "advice": "Shut the door."])
                try await shift.see(
                    "only Mon–Thu, Fri–Sun · only while door is closed, with 10 minutes to settle", in: ".limit-key")
                var expected = try #require(try limits(plant).first)
                #expect(expected.hours == "mon-thu, fri-sun" && expected.advice == "Shut the door.")
                #expect(expected.while == .init(type: "door", is: ["closed"], after: "10m", atMost: "1h"))

                try await shift.click(".limit-key")
                try await shift.submit(["high": "7"])
                try await shift.see("Warn above 7", in: ".limit-key")
                expected.high = 7
                #expect(try limits(plant) == [expected])

                for minute in -5..<0 { try report(at: minute * 60, 12, door: "closed") }
                try await shift.see("What to do: Shut the door.", in: ".alarm")
            }
        }
    }
}
