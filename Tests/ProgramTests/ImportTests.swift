import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(2))) struct ImportTests {
        /// Runs a shell command in `folder`, in which `$0` is the program.
        private func shell(_ command: String, in folder: TemporaryFolder) throws -> ChildProcess.Result {
            try ChildProcess.run(
                "/bin/sh", ["-c", #"cd "$1" && \#(command)"#, try Programs.starling(), folder.file(".")])
        }

        @Test(.needs(.python))
        func aWorkbookIsReadSheetBySheet() throws {
            let folder = try TemporaryFolder()
            func sheet(_ rows: String) -> String { "<worksheet><sheetData>\(rows)</sheetData></worksheet>" }
            let parts = [
                "workbook.xml": #"<w xmlns:r="r"><sheet name="Tank" r:id="a"/><sheet name="Notes" r:id="b"/></w>"#,
                "_rels/workbook.xml.rels":
                    #"<r><Relationship Id="a" Target="a.xml"/><Relationship Id="b" Target="/xl/b.xml"/></r>"#,
                "styles.xml": """
                <s><numFmts><numFmt numFmtId="164" formatCode="0.0 &quot;days&quot;"/></numFmts>\
                <cellXfs><xf numFmtId="164"/><xf numFmtId="22"/><xf numFmtId="9"/></cellXfs></s>
                """,
                "sharedStrings.xml":
                    "<s><si><t>Time</t></si><si><r><t>Temp</t></r><r><t> (°C)</t></r><rPh><t>x</t></rPh></si></s>",
                "a.xml": sheet(
                    """
                    <row r="2"><c t="s"><v>0</v></c><c t="s"><v>1</v></c><c t="inlineStr"><is><t>Level</t></is></c>\
                    <c t="inlineStr"><is><t>Wet</t></is></c></row>
                    <row><c s="1"><v>45292.25</v></c><c><f>1+3</f><v>4.125</v></c></row>
                    <row><c s="1"><v>45292.2506944444</v></c><c r="C4"><v>7</v></c><c s="2"><v>0.56999999999999995</v></c></row>
                    """),
                "b.xml": sheet(#"<row><c t="s"><v>0</v></c></row>"#),
            ]
            _ = try shell("mkdir -p xl/_rels", in: folder)
            for (name, text) in parts { _ = try folder.write(text, to: "xl/" + name) }
            _ = try shell("python3 -m zipfile -c tank.xlsx xl && head -c 400 tank.xlsx > cut.xlsx", in: folder)
            let command = #"TZ=UTC "$0" import --dry-run"#
            let read = try shell("\(command) --sheet tank tank.xlsx", in: folder)
            let expected = """
                3 readings of tank from 2024-01-01T06:00:00.000Z to 2024-01-01T06:01:00.000Z: \
                Level 7.0 to 7.0, Temp 4.125 to 4.125 °C, Wet 57.0 to 57.0 %
                """
            #expect(read.output.contains(expected), "\(read.output) \(read.errors)")
            let refusals = [("tank.xlsx", "--sheet"), ("--sheet x tank.xlsx", "'Notes'"), ("cut.xlsx", "damaged")]
            for (arguments, remedy) in refusals {
                let result = try shell("\(command) \(arguments)", in: folder)
                #expect(result.exit == .code(1) && result.errors.contains(remedy), "\(result.errors)")
            }
        }

        @Test func filesAndPipesAreStoredOnceThroughARateLimit() throws {
            let folder = try TemporaryFolder()
            // The node takes a burst of ten seconds, which is 2,000 readings.
            let place = try Nodes.place(in: folder, ["--device-rate", "200"])
            let node = try NodeProcess.ready(at: place)
            var expected = KeySum()
            let rows = (0..<1100).reversed().map { row in
                let seconds = Int64(1_700_000_000 + row * 60)
                expected.add(device: "tank", metric: "Temp", time: seconds * 1_000_000, value: Double(row) + 0.5)
                expected.add(device: "tank", metric: "Level", time: seconds * 1_000_000, value: 7)
                return "\(seconds);\(row),5;7\r\n"
            }
            let header = "Tank 1\r\nTime;Temp (°C);Level\r\n"
            _ = try folder.write(header + rows[..<50].joined() + "Total;1;2", to: "new.csv")
            _ = try folder.write(header + rows[50...].joined(), to: "old.csv")
            _ = try folder.write("Time,p\n01/02/2024 06:00,1\n", to: "open.csv")
            let command = #""$0" import --device tank --url 127.0.0.1:\#(node.port)"#

            let dry = try shell("\(command) --dry-run new.csv", in: folder)
            #expect(dry.output.split(separator: "\n").count == 3 && dry.output.contains("Temp 1050.5 to 1099.5 °C"))
            #expect(dry.errors.contains("new.csv, line 53"))
            let refusals = [
                ("\(command) new.csv open.csv", "--date-order"),
                ("gzip < old.csv | head -c 900 | \(command) -", "ends too early"),
                ("TZ=Europe/Berlin \(command) --date-order dmy open.csv", "--time-zone Europe/Berlin"),
                ("\(command) --decimal point old.csv", "--skip-bad-rows"),
            ]
            for (line, remedy) in refusals {
                let result = try shell(line, in: folder)
                #expect(result.exit == .code(1) && result.errors.contains(remedy), "\(result.errors)")
            }
            #expect(try node.waitForLedger { $0.pending == 0 }.accepted == 0)

            let result = try shell("gzip < old.csv | \(command) new.csv - && \(command) new.csv", in: folder)
            #expect(result.exit == .code(0) && result.output.contains("imported 2200 readings"), "\(result.errors)")
            #expect(try node.waitForLedger { $0.pending == 0 }.stored == 2200)
            #expect(String(decoding: try node.get("/names").body, as: UTF8.self).contains(#""unit":"°C""#))
            try Nodes.stop(node)
            #expect(try Database(place.database).keys() == expected)
        }
    }
}
