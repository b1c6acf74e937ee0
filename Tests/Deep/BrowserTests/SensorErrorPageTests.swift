import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What the page shows of a sensor's errors and of a series that still learns.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct SensorErrorPageTests {
        @Test func errorsAreOffTheScaleAndANewSeriesCountsAsLearning() async throws {
            try await Shift.run { shift, plant in
                try plant.upload("probe-1", -6 * Plant.hour..<0, every: Plant.minute) {
                    $0 == -1_800 ? -127 : $0 == -1_200 ? 61.5 : 4 + 0.4 * plant.noise()
                }
                try await shift.job("the count of devices that learn") { try await shift.see("1 still learning") }
                try await shift.openDevice("probe-1?range=1h")
                let scale = "Object.values(Chart.instances)[0].scales.y"
                try await shift.waitForChart("panel.errors === '1' && \(scale).min > -10 && \(scale).max > 61")
                try await shift.see("Sensor error, last", in: ".error-key")
                try await shift.click("[data-act=name-metric]")
                try await shift.browser.type("fifty", into: ".editor [name=valid-high]")
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("type a number", in: ".editor-error")
                try await shift.choose("50", in: ".editor [name=valid-high]")
                try await shift.click(".editor summary", saying: "earlier readings")
                try await shift.choose("2020-03-01T22:00", in: ".editor [name=since]")
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("say why", in: ".editor-error")
                try await shift.browser.type("The probe ends at 50", into: ".editor [name=reason]")
                try await shift.click(".editor button", saying: "Save")
                try await shift.waitForChart("panel.errors === '2' && \(scale).min > 2 && \(scale).max < 6")
                #expect(try plant.node.get("/names").text.contains(#""valid":{"high":50}"#))
            }
        }
    }
}
