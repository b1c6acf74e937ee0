import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The jobs on the Names, Models and System pages.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct UpkeepJobTests {
        @Test func namesFromAFileAndAModelTrainedAndRolledBack() async throws {
            try await Shift.run { shift, plant in
                // A training samples at random. Without noise, every sample gives a version that passes its test.
                for tank in ["tank-1", "tank-2"] {
                    try plant.upload(tank, -4 * Plant.day..<0, every: 300) { 4 + Double($0 / 300 % 5) / 10 }
                }
                try await nameFromFile(shift, plant)
                try await trainAndRollBack(shift, plant)
            }
        }

        private func nameFromFile(_ shift: Shift, _ plant: Plant) async throws {
            let folder = try TemporaryFolder()
            let rows = "device_id;name;place;type;unit\ntank-1;<b>牛乳</b> 1;Hall 1;t;°C\n"
            func upload(_ text: String) async throws {
                try await shift.click(".nav a", saying: "Names")
                try await shift.click("button", saying: "Upload a CSV file")
                try await shift.browser.pick(file: try folder.write(text, to: "names.csv"), in: "[type=file]")
            }
            try await shift.job("a file with a mistake") {
                try await upload(rows + ";No device;Hall 1;t;°C\n")
                try await shift.see("Line 3", in: ".sheet-errors")
            }
            try await shift.job("names from a CSV file") {
                try await upload(rows + "tnak-2;خزان 2;Hall 1;t;°C\n")
                try await shift.see("<b>牛乳</b> 1 Hall 1 – t (°C)", in: ".sheet-result tr")
                try await shift.see("1 device has never reported. Check the spelling: tnak-2.")
                #expect(try await shift.browser.audit() == [])
                #expect(try plant.node.get("/names").text.contains("Hall 1") == false)
                try await shift.click("button", saying: "Apply")
                try await shift.see("<b>牛乳</b> 1 Hall 1 – t (°C)", in: ".names-list tr")
            }
            let sheet = try await shift.browser.download { try await shift.click("button", saying: "Download") }
            #expect(sheet.name == "names.csv" && sheet.text.contains("牛乳") && sheet.text.contains("tank-2"))
            try await shift.click("label", saying: "Without a name")
            #expect(try await shift.browser.texts(of: ".names-list .where") == ["tank-2"])
        }

        private func trainAndRollBack(_ shift: Shift, _ plant: Plant) async throws {
            let model = ".model[data-type=t]"
            func expect(version: Int, buttons: [String]) async throws {
                try await shift.see("Version \(version) in use", in: model)
                #expect(try await shift.browser.texts(of: "\(model) button") == buttons + ["Train now", "Versions"])
                #expect(try plant.node.get("/models").text.contains("\"t@\(version)\""))
            }
            try await shift.job("train and roll back a model", clicks: 4) {
                try await shift.click(".nav a", saying: "System")
                try await shift.click(".tabs a", saying: "Models")
                try await expect(version: 1, buttons: [])
                try await shift.click("\(model) button", saying: "Train now")
                try await expect(version: 2, buttons: ["Roll back to version 1"])
                try await shift.click("\(model) button", saying: "Roll back")
                try await expect(version: 1, buttons: [])
            }
        }

        @Test func whichNodeIsInTroubleAndWasAnythingLost() async throws {
            let flock = try FlockProcess(2, folder: try TemporaryFolder(), moreArguments: ["--prune-every", "1s"])
            try flock.startAll()
            let reading = Array(#"{"device_id":"tank","metrics":[{"type":"t","value":4}]}"#.utf8)
            _ = try HTTPConnection(port: flock.running[1].port).ask(
                "POST", "/data", headers: [("Content-Type", "application/json")], body: reading)
            _ = try flock.settledLedgers()
            flock.kill(1)
            try await Shift.run(at: flock.running[0]) { shift in
                try await shift.job("which node is in trouble and was anything lost") {
                    try await shift.click(".nav a", saying: "System")
                    try await shift.see("Node n1 has been down since", in: ".health-sentence")
                    try await shift.see("may still wait on its disk", in: ".health-sentence")
                    try await shift.see("starling drain", in: ".health-advice")
                }
                try await shift.job("give up a dead node") {
                    try await shift.click(".nav a", saying: "System")
                    try await shift.click(".give-up")
                    try await shift.see("Give up node n1?", in: "dialog")
                    try await shift.glimpse("no longer waits", in: ".note") {
                        try await shift.click("dialog button", saying: "Give up")
                    }
                    #expect(try flock.running[0].get("/audit").text.contains(#""approve""#))
                }
                try flock.start([1])
                try await shift.see("All 2 nodes are running; no accepted reading was lost.", in: ".health-sentence")
                try await shift.see("stored 1 of 1 accepted", in: ".strip")
                try await checkOtherTroubles(shift.browser)
                flock.kill(0)
                try await shift.see("it is not known whether anything was lost", in: ".health-sentence")
            }
            flock.kill(1)
        }

        private func checkOtherTroubles(_ browser: Browser) async throws {
            for (view, ledger, expected) in [
                ("", "damaged: 1", "bad: All 2 nodes are running; 1 reading was lost."),
                ("", "orphaned: 40", "warn: All 2 nodes are running; no loss is known, but at least 40 readings still"),
                ("", "discarded: 2", "well: All 2 nodes are running; 2 readings were discarded"),
                ("partial: ['b']", "", "warn: Node b does not answer; no loss is known, but the last readings"),
                (
                    "store: { reachable: false }", "pending: 7",
                    "bad: The database takes no readings; no loss is known, but 7 readings wait on disk"
                ),
            ] {
                let script = """
                    import(new URL('system/health.js', document.querySelector('[src$="app.js"]').src)).then(module => {
                        const members = ['a', 'b'].map(name => ({ name, status: 'alive' }));
                        const watch = { view: { members, partial: [], \(view) }, ledger: { \(ledger) }, failures: 0 };
                        const { level, sentence } = module.healthOf(watch, 0);
                        return `${level}: ${sentence}`;
                    })
                    """
                let said = try #require(try await browser.value(of: script) as? String)
                #expect(said.filter(\.isASCII).hasPrefix(expected), "\(said)")
            }
        }
    }
}
