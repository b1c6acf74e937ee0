import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A small dairy sees few controls, and finds the rest behind one more click.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct CalmPageTests {
        private static let controls = ":is(a, button, select, input, summary)"

        @Test func aSmallDairySeesFewControls() async throws {
            try await Shift.run { shift, plant in
                for (tank, place) in [(1, "Cellar"), (2, "Cellar"), (3, "Parlour")] {
                    try plant.name("tank-\(tank)", "Tank \(tank)", place: place)
                    try plant.tank("tank-\(tank)", days: 1)
                }
                try await shift.job("the first screen") {
                    try await shift.see(exactly: ["Cellar", "Parlour"], in: ".place-head a")
                    try await shift.see("Select", in: "button")
                    #expect(try await shift.browser.texts(of: ".nav a").count == 7)
                    let shown = try await shift.browser.texts(of: "main \(Self.controls)")
                    #expect(shown.count == 16, "\(shown)")
                    try await Walk(shift.browser).look("dairy")
                }
                try await shift.openDevice("tank-1")
                let acts = ":is(.device-acts, .metric-acts) .button"
                try await shift.see(exactly: ["Name, place", "Note", "More", "Add limit", "More"], in: acts)
                try await shift.see(exactly: ["‹"], in: ".steps button")
                try await Walk(shift.browser).look("device")
                for button in ["[data-act=more-device]", "[data-act=more-metric]", "[aria-label=Earlier]"] {
                    try await shift.click(button)
                }
                try await shift.see(exactly: ["‹", "›", "+", "−"], in: ".steps button")
                #expect(try await shift.browser.texts(of: acts).count == 17)
                try await Walk(shift.browser).look("device-with-more")
                for page in ["anomalies", "log", "cluster", "models"] {
                    try await shift.browser.open(shift.url + "#/" + page)
                    try await shift.see("", in: ".tabs [aria-current][href$=\(page)]")
                    try await Walk(shift.browser).look(page)
                }
            }
        }
    }
}
