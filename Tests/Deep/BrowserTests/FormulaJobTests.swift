import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A derived metric takes a metric of another device.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct FormulaJobTests {
        @Test func aTankIsComparedWithItsRoom() async throws {
            try await Shift.run { shift, plant in
                for (device, name) in [("tank", "Tank"), ("room", "Milk room")] {
                    try plant.name(device, name, place: "Dairy")
                    try plant.tank(device, days: 1)
                }
                func terms() throws -> String {
                    String(try plant.node.get("/names").text.firstMatch(of: /"of":\[(.*?)\]/)?.1 ?? "")
                }
                let room = #"{"device_id":"room","type":"t"}"#
                try await shift.job("the tank minus its room", clicks: 5) {
                    try await shift.click("[data-device=tank] .device-link")
                    try await shift.waitForChart()
                    try await shift.click("[data-act=more-device]")
                    try await shift.click("button", saying: "Derived metric")
                    try await shift.choose("room", in: "[name=second-device]")
                    try await Walk(shift.browser).look("formula", at: ".editor:not([hidden])")
                    try await shift.glimpse("gap appears", in: ".note") { try await shift.submit(["type": "gap"]) }
                }
                #expect(try terms() == #""t",\#(room)"#)
                for device in ["room", "tank"] { try plant.upload(device, 0..<1, every: 1) { _ in 4 } }
                try await shift.see("= Temperature − Temperature of Milk room", in: "[data-act=formula]")

                try await shift.click("[data-act=formula]")
                try await shift.submit(["scale": "2"])
                try await shift.see("= (Temperature − Temperature of Milk room) × 2", in: "[data-act=formula]")
                #expect(try terms() == #""t",\#(room)"#)
                try await shift.click("[data-act=formula]")
                try await shift.choose("room", in: "[name=first-device]")
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("choose two different metrics", in: ".editor-error")
                try await shift.job("what has changed") {
                    try await shift.click(".nav a", saying: "History")
                    try await shift.click(".tabs a", saying: "Changes")
                    try await shift.see("Derived metric: set to “t minus Temperature of Milk room”.")
                }
            }
        }
    }
}
