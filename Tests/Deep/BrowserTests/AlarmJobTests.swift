import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct AlarmJobTests {
        private let row = ".alarm[data-of=tank-3]"

        @Test func aPersonReadsAnAlarmActsOnItAndUndoesEachAction() async throws {
            try await Shift.run { shift, plant in
                try plant.name("tank-1", "Milk tank 1", place: "Cellar")
                try plant.name("tank-3", "Milk tank 3", place: "Reception/Line 2")
                try plant.tank("tank-1")
                try await shift.job("all is well") {
                    try await shift.see("No alarms. 1 device is reporting.", in: ".sentence")
                }
                try plant.tank("tank-3", warm: -2_400..<0)
                try await whatIsWrong(shift)
                try await find(shift)
                try await seen(shift, plant)
                try await underRepair(shift, plant)
                try await normal(shift, plant)
            }
        }

        private func whatIsWrong(_ shift: Shift) async throws {
            try await shift.job("what is wrong now, since when and why") {
                try await shift.see("Milk tank 3 Temperature Reception/Line 2", in: row)
                let sentence = try await shift.browser.texts(of: ".sentence").joined()
                let words = /^1 alarm, for 4\d minutes: Milk tank 3, 2[\d.]+ °C, usually [\d.]+ to [\d.]+/
                #expect(sentence.contains(words), "\(sentence)")
                let text = try await shift.browser.texts(of: row).joined()
                #expect(text.contains(/°C warmer than usual.* for 4\d min since (yesterday )?\d\d:\d\d/), "\(text)")
            }
        }

        private func find(_ shift: Shift) async throws {
            let browser = shift.browser
            try await shift.job("the devices of one place") {
                try await shift.see("Milk tank 3", in: ".card")
                try await shift.see(exactly: ["Cellar", "Reception/Line 2"], in: ".place-head a")
                try await shift.click("[data-layout=list]")
                try await shift.choose("Cellar", in: "#place")
                try await shift.see(exactly: ["Cellar"], in: "h1")
                try await browser.reload()
                try await shift.see("Show 1 alarm in other places")
                try await shift.see("Milk tank 1", in: ".row")
                try await shift.see(exactly: ["Milk tank 1"], in: ".row-link, .alarm")
                _ = try await browser.value(of: "history.back()")
                try await shift.see("Milk tank 3", in: ".row")
                try await browser.type("LINE milk", into: "#search")
                try await shift.see(exactly: ["Milk tank 3"], in: ".row[data-device] .row-link")
                #expect(try await browser.value(of: "location.hash") as? String == "#/?layout=list&q=LINE+milk")
            }
        }

        private func seen(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("seen") {
                try await shift.browser.type("Anna", into: ".person")
                try await shift.click("\(row) button", saying: "Seen")
                try plant.onlyAlarm(of: "tank-3") { $0.state == "acknowledged" }
            }
            try await shift.job("undo seen") {
                try await shift.see("Seen by Anna", in: row)
                try await shift.click("\(row) button", saying: "Undo seen")
                try plant.onlyAlarm(of: "tank-3") { $0.state == "open" }
            }
        }

        private func underRepair(_ shift: Shift, _ plant: Plant) async throws {
            for choice in ["8 hours", "Use this time"] {
                try await shift.job("under repair: \(choice)") {
                    try await shift.click("\(row) button", saying: "Under repair until")
                    try await shift.browser.type("New <b>compressor</b>", into: ".repair-note")
                    #expect(try await shift.browser.audit() == [])
                    try await shift.glimpse("set by Anna", in: row) {
                        try await shift.click("dialog button", saying: choice)
                    }
                    try plant.onlyAlarm(of: "tank-3") { $0.state == "shelved" }
                    let hours = """
                        fetch('/alarms').then(answer => answer.json())
                            .then(([alarm]) => Math.round((Date.parse(alarm.shelved_until) - Date.now()) / 36e5))
                        """
                    #expect(try await shift.browser.value(of: hours) as? Int == 8)
                }
                try await shift.job("undo under repair") {
                    try await shift.see("No open alarms. 1 alarm is set aside for repair.", in: ".sentence")
                    try await shift.click("summary", saying: "1 under repair")
                    try await shift.see("New <b>compressor</b>", in: row)
                    try await shift.click("\(row) button", saying: "Back in service")
                    try plant.onlyAlarm(of: "tank-3") { $0.state == "open" }
                }
            }
        }

        private func normal(_ shift: Shift, _ plant: Plant) async throws {
            try await shift.job("this is normal") {
                try await shift.glimpse("Called normal by Anna", in: row) {
                    try await shift.click("\(row) button", saying: "This is normal from now on")
                }
                try plant.upload("tank-3", 0..<3, every: 1) { _ in 24 }
                try plant.onlyAlarm(of: "tank-3") { $0.state == "ended" }
            }
            try await shift.job("undo this is normal, after the alarm has ended") {
                try await shift.click("summary", saying: "1 called normal")
                try await shift.click("\(row) button", saying: "Not normal after all")
                try await shift.browser.wait(until: "!document.querySelector('[data-act=reopen]')")
                try plant.upload("tank-3", 60..<240, every: 60) { _ in 24 }
                try await shift.see("1 alarm, for", in: ".sentence")
            }
        }
    }
}
