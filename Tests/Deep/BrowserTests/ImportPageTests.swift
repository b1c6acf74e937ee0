import Blocks
import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Imports through the page and `POST /import`.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct ImportPageTests {
        private let folder: TemporaryFolder

        init() throws { folder = try TemporaryFolder() }

        private func post(_ query: String, _ body: some Sequence<UInt8>, to node: NodeProcess) throws
            -> HTTPConnection.Answer
        {
            try HTTPConnection(port: node.port).ask(
                "POST", "/import?" + query, headers: [("Content-Type", "application/octet-stream")], body: Array(body))
        }

        private func rows(_ count: Int, devices: Int = 1) -> String {
            let rows = (0..<count).map { "d\($0 % devices),\(1_700_000_000 + $0),\($0 % 97)\n" }
            return "device,timestamp,level\n" + rows.joined()
        }

        @Test(.needs(.browser))
        func aFileIsAskedAboutImportedAndUndone() async throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            let lines = (0..<1_000).map {
                "01/02/2024;\(10 + $0 / 100):\(10 + $0 % 100 / 2):\($0 % 2 * 3)0;3,\($0 % 10)\n"
            }
            let file = try folder.write("Datum;Uhrzeit;Temp (°C)\n" + lines.joined(), to: "<b>tank.csv")
            func stored() throws -> [Int64] { try Database(node.place.database).readings().map(\.stored.time) }
            try await Browser.run { browser in
                let walk = Walk(browser)
                try await browser.command("Emulation.setTimezoneOverride", ["timezoneId": "Europe/Berlin"])
                try await browser.open("http://127.0.0.1:\(node.port)/")
                try await walk.click(".first-steps a", saying: "Import a file")
                try await walk.see("Choose a file", in: ".setup-import")
                try await browser.pick(file: file, in: ".setup-import [type=file]")
                for _ in 0..<2 {
                    try await browser.wait(until: "document.querySelector('.import-question') !== null")
                    if try await browser.texts(of: ".import-question")[0].contains("“Order of dates”") {
                        try await walk.look("import-question", at: ".setup-import")
                        try await browser.choose("dmy", in: "[name=date-order]")
                    } else {
                        try await browser.type("Europe/Berlin", into: "[name=time-zone]")
                        try await browser.pressEnter()
                    }
                }
                try await walk.see("Import 1,000 readings", in: ".setup-import")
                try await walk.see("<b>tank · Temp", in: ".setup-import")
                try await walk.look("import-preview", at: ".setup-import")
                #expect(try stored().isEmpty)
                try await walk.click("[data-act=import]")
                try await walk.see("Imported 1,000 readings", in: ".setup-import")
                #expect(try stored().count == 1_000 && stored().min() == 1_706_778_600_000_000, "1 February, 09:10 UTC")
                #expect(try node.get("/names").text.contains("°C"))
                try await walk.click(".setup-import li a")
                try await walk.see("tank", in: "h1")
                try await walk.click(".nav a", saying: "Set-up")
                try await walk.click("[data-act=undo]")
                try await walk.click("dialog button", saying: "Delete")
                try await walk.see("Deleted 1,000 of the 1,000", in: ".setup-import")
                #expect(try stored().isEmpty)
            }
        }

        @Test func aLargeFileIsStoredOnceAndRaisesNoAlarm() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: folder, ["--device-rate", "10"]))
            let client = SetupClient(port: node.port)
            try client.must("PUT", "/limits/full", #"{"type":"level","high":50,"for":"0s"}"#)
            try client.must("PATCH", "/devices/vat", #"{"name":"Big vat"}"#)
            let file = rows(600_000).utf8
            #expect(file.count > 8 << 20)
            for _ in 0..<2 {
                let lines = try post("action=import&device=Big%20vat", file, to: node).text.split(separator: "\n")
                #expect(
                    lines.count > 100
                        && lines.last == #"{"state":"done","readings":600000,"done":600000,"changed":600000}"#)
            }
            #expect(try client.must("GET", "/devices/vat")["readings"] as? Int == 600_000)
            #expect(try node.get("/alarms").text == "[]")
            #expect(try client.send(4, of: "vat") == 202, "the live device keeps its rate")
        }

        @Test func whatIsLeftOutIsTold() throws {
            let node = try NodeProcess.ready(
                at: Nodes.place(in: folder, ["--series-max", "2", "--retention", "7d"]))
            let last = try post("action=import", rows(30, devices: 3).utf8, to: node).text.split(separator: "\n").last
            #expect(
                last?.contains(#""state":"stopped""#) == true && last?.contains("10 readings were not stored") == true)
            #expect(try post("", rows(30).utf8, to: node).text.contains("--retention"))
            let (file, url) = (try folder.write(rows(30), to: "old.csv"), "http://127.0.0.1:\(node.port)")
            #expect(
                try ChildProcess.run(Programs.starling(), ["import", "--url", url, file]).errors.contains("--retention")
            )
            let damaged = (rows(30) + String(repeating: "d0,yesterday,1\n", count: 20)).utf8
            #expect(try post("action=import", damaged, to: node).status == 409)
            #expect(try post("skip_bad_rows=true", damaged, to: node).text.contains(#""readings":30,"skipped":20"#))
            #expect(try post("time_zone=Mars", damaged, to: node).text.contains("--time-zone must be"))
            let many = try post("", rows(10_001, devices: 10_001).utf8, to: node).text
            #expect(many.contains("use the command starling import"))
            let broken = try post("name=tank.xlsx", [0x50, 0x4B, 3, 4, 0], to: node).text
            #expect(broken.contains("tank.xlsx: the workbook is damaged") && !broken.contains(folder.path))
        }
    }
}
