import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Looks up past alarms on the History page.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct HistoryJobTests {
        private let hour = Plant.hour
        private let nightly = ["Kühlraum 2", "Cold room 1"]

        @Test func lastNightsAlarmsOfOneArea() async throws {
            try await Shift.run { shift, plant in
                try fill(plant, midnight: try await moveIntoDaytime(shift.browser))
                try await shift.job("last night's alarms of one area") {
                    try await shift.click(".nav a", saying: "History")
                    try await shift.click(".segment", saying: "Last night")
                    try await shift.choose("Cold store", in: "select[aria-label=Place]")
                    try await expect(nightly, in: shift)
                    try await shift.see("Seen by Marta", in: ".episode-record")
                    try await shift.see("Door left open", in: ".episode-record")
                    try await shift.see("°C", in: ".episode-reason")
                }
                try await checkAddressAndExport(shift)
                try await checkOlderPages(shift, plant)
            }
        }

        /// Picks a time zone, hours away from the node's, in which the night is over and midnight is not near.
        /// - Returns: the last midnight there, in seconds from now.
        private func moveIntoDaytime(_ browser: Browser) async throws -> Int {
            let now = Int(Date().timeIntervalSince1970)
            let offset = try #require([-8, -4, 4, 8].first { (12...21).contains((now / hour + $0) % 24) })
            // The names of these zones have the opposite sign.
            let zone = "Etc/GMT\(offset < 0 ? "+" : "-")\(abs(offset))"
            try await browser.command("Emulation.setTimezoneOverride", ["timezoneId": zone])
            return -((now + offset * hour) % Plant.day)
        }

        /// Raises alarms just inside and just outside both ends of the night, and one in another place.
        private func fill(_ plant: Plant, midnight: Int) throws {
            for (device, name, place, hours) in [
                ("c0", "Cold room 0", "Cold store", -7), ("c1", "Cold room 1", "Cold store", -5),
                ("c2", "Kühlraum 2", "Cold store/North", 7), ("c3", "Cold room 3", "Cold store", 9),
                ("vat", "Cheese vat", "Cellar", 1),
            ] {
                let warm = midnight + hours * hour..<midnight + hours * hour + 1_800
                try plant.name(device, name, place: place)
                try plant.upload(device, -4 * Plant.day..<0, every: 300) {
                    (warm.contains($0) ? 24 : 4) + 0.4 * plant.noise()
                }
            }
            try plant.wait("five past alarms") { try plant.alarms().count { $0.state == "unseen" } == 5 }
            let alarm = try plant.onlyAlarm(of: "c1") { _ in true }
            let words = #"{"by":"Marta","note":"Door left open"}"#
            #expect(try plant.ask("POST", "/alarms/\(alarm.id)/acknowledge", words) == 200)
        }

        private func expect(_ devices: [String], in shift: Shift) async throws {
            let shown = "[...document.querySelectorAll('.episode .where')].map(one => one.textContent).join()"
            try await shift.browser.wait(until: "\(shown) === \(Browser.quoted(devices.joined(separator: ",")))")
        }

        private func checkAddressAndExport(_ shift: Shift) async throws {
            try await shift.browser.reload()
            try await expect(nightly, in: shift)
            let file = try await shift.browser.download { try await shift.click("button", saying: "Export CSV") }
            #expect(file.text.split(whereSeparator: \.isNewline).count == 3, "\(file.text)")
            #expect(nightly.allSatisfy { file.text.contains($0) })
            _ = try await shift.browser.value(of: "history.back()")
            try await expect(["Kühlraum 2", "Cheese vat", "Cold room 1"], in: shift)
            let morning = try await shift.browser.value(of: "document.querySelector('[name=to]').value") as? String
            try await shift.choose(try #require(morning).replacing("T08", with: "T03"), in: "[name=to]")
            try await expect(["Cheese vat", "Cold room 1"], in: shift)
        }

        /// Buries the night under 250 newer alarms, of which more than a page began at the same moment.
        private func checkOlderPages(_ shift: Shift, _ plant: Plant) async throws {
            let now = Int(Date().timeIntervalSince1970)
            let types = (0..<125).map { "m\($0)" }
            for type in types { try plant.ask("PUT", "/limits/\(type)", #"{"type":"\#(type)","high":0,"for":"0s"}"#) }
            let messages = (0..<250).map { index in
                let metric = #"{"type":"\#(types[index % 125])","value":1}"#
                return #"{"device_id":"d\#(index)","timestamp":\#(now - max(index, 120)),"metrics":[\#(metric)]}"#
            }
            try plant.ask("POST", "/data", "[\(messages.joined(separator: ","))]")
            try plant.wait("255 alarms") { try plant.alarms().count == 255 }
            try await shift.click(".segment", saying: "All")
            var listed: [String] = []
            for summary in ["The newest 121 alarms", "100 alarms up to", "34 alarms up to"] {
                if !listed.isEmpty { try await shift.click("button", saying: "Show older") }
                try await shift.see(summary, in: ".history-said")
                listed += try await shift.browser.texts(of: ".episode .where")
            }
            #expect(listed.count == 255 && Set(listed).count == 255)
            #expect(try await shift.browser.texts(of: ".paging button") == ["Back to the newest"])
            try await shift.job("search beyond the newest alarms") {
                try await shift.click(".nav a", saying: "History")
                try await shift.browser.type("KUHLRAUM north", into: ".history-tools .search")
                try await expect(["Kühlraum 2"], in: shift)
                #expect(try await shift.browser.texts(of: ".history-said") == ["1 alarm"])
            }
        }
    }
}
