import Telemetry
import Testing

@testable import starling

@Suite struct FittedTableTests {
    private let header = ["STATE", "DEVICE", "EMPTY", "REASON", "ID"]
    private let rows = [
        ["open", "牛乳タンク 3, Hall 1/Line 2", "", "9.2 °C, above the limit of 8 °C (3 times)", "t3:temperature:17953598"],
        ["acknowledged by Anna", "Silo\u{1B}[2J", "", "silent", "s1:level:1"],
    ]

    @Test func aPipeGetsOneLineForEachRow() {
        #expect(FittedTable.text(header, rows, width: nil) == TextTable.text(header, rows))
    }

    @Test(arguments: [40, 60, 76, 80, 100, 200])
    func noLineIsTooWideAndNoWordIsLost(width: Int) {
        let text = FittedTable.text(header, rows, width: width).description
        #expect(text.split(separator: "\n").allSatisfy { TextColumns.count(String($0)) <= width }, "\(text)")
        let words = rows.joined().flatMap { ShownText.harmless($0).split(separator: " ") }
        #expect(words.allSatisfy { text.contains($0) } && !text.contains("\u{1B}") && !text.contains("EMPTY"))
        let isTable = text.prefix { $0 != "\n" }.contains("REASON")
        #expect(isTable == (width >= 80), "\(text)")
    }

    @Test func aTinyTerminalStillGetsWholeIds() {
        #expect(FittedTable.text(header, rows, width: 1).description.contains("t3:temperature:17953598"))
    }
}
