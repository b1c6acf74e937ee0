import Formats
import Telemetry
import Testing

@Suite struct HistoryCellTests {
    private func numbers(_ cells: [String]) -> String {
        "time;value\n" + cells.enumerated().map { "\(1_700_000_000 + $0);\($1)\n" }.joined()
    }

    private func times(_ cells: [String], heading: String = "time") -> String {
        "\(heading);value\n" + cells.enumerated().map { "\($1);\($0)\n" }.joined()
    }

    @Test(arguments: [
        "2024-11-20 18:30", "2024/11/20 18:30:00", "20.11.2024 18:30", "20.11.24, 18:30 Uhr", "20/11/2024 18.30.00",
        "11/20/2024 6:30 PM", "11/20/24 06:30:00\u{202F}p.m.", "20-Nov-24 1:30:00 PM EST",
        "Nov 20, 2024 @ 18:30:00.000",
        "Wed, 20 Nov 2024 19:30:00 +0100", "Wed Nov 20 19:30:00 CET 2024", "20. November 2024 18:30",
        "18:30 20/11/2024",
        "20241120183000", "202411201830", "20241120T183000Z", "20241120T183000", "20241120_183000", "45616.770833",
        "45616,7708333333",
        "1732127400", "1732127400000", "1732127400000000000", "1.7321274e9", "2024年11月20日 18:30",
        "2024-11-20T13:30-05:00", "2024-11-20 19:30:00 +0100 CET", "2024-11-21 04:30 AEST",
        "2024-11-20T19:30:00+01:00[Europe/Berlin]", "11/21/2024 12:00 AM +05:30",
        "2024-11-20 오후 6:30", "2024/11/20 下午 06:30:00", "2024年11月20日 18时30分", "20/11/2024 6:30 μμ",
        "20 nov. 2024 18h30", "20.11.2024 г. 18:30", "November 20, 2024 at 06:30PM", "20 de novembro de 2024 18:30",
        "2024-11-20 18:30:00:000", "2024-11-20T13:30:00-05:00 New_York", "2024-11-20T18:30:00Z UTC",
        "=\"2024-11-20 18:30\"",
    ])
    func spellingsOfOneTime(cell: String) throws {
        #expect(try ReadFile(times([cell])).times == ["2024-11-20T18:30:00.000Z"])
    }

    @Test(arguments: [
        "1234.5", "1234,5", "1,234.5", "1.234,5", "1 234,5", "1\u{A0}234,5", "1'234.5", "1.2345E+03", "1,2345e3",
        "１２３４．５",
        "1234.50000000000000",
    ])
    func spellingsOfOneNumber(cell: String) throws {
        let file = try ReadFile(numbers([cell, "+" + cell, "-" + cell, "−" + cell, cell + "-", "(\(cell))"]))
        #expect(file.values == [1234.5, 1234.5, -1234.5, -1234.5, -1234.5, -1234.5])
    }

    @Test func plainNumbersAreRoundedCorrectly() throws {
        var generator = SeededGenerator(seed: 1)
        let cells = (0..<1000).map { _ in "\(generator.draw(below: 100_000)).\(generator.draw(below: 1 << 35))" }
        #expect(try ReadFile(numbers(cells)).values == cells.compactMap { Double($0) })
    }

    @Test func cellsThatAreNoNumbersAreCountedWithTheirLines() throws {
        let file = try ReadFile(
            numbers(["ON", "", "n/a", "1.2.3", "<5", "12 34", "#DIV/0!", "inf", "1,23,4", "false"]))
        #expect(file.values == [1, 0])
        #expect(file.report.gaps.named.map(\.line) == [3, 4])
        #expect(file.report.bad.named.map(\.line) == [5, 6, 7, 8, 9, 10])
        #expect(try ReadFile(times(["1.73213E+12", "5"])).report.bad.count == 2)
    }

    @Test func aPlaceholderIsPointedOutOrLeftOut() throws {
        let text = numbers(["1", "-9999", "-9999,0"])
        #expect(try ReadFile(text).report.warnings.map { $0.contains("--missing -9999") } == [true])
        #expect(try ReadFile(text) { $0.missingValues = [-9999] }.values == [1])
    }

    @Test func namesInAnotherCodePageArePointedOut() throws {
        for (name, count) in [([0xD2, 0xE5, 0xEC, 0xEF], 1), ([0x47, 0x72, 0xF6, 0xDF, 0x65], 0)] as [([UInt8], Int)] {
            var reader = HistoryReader(HistoryOptions(for: .importing), fallback: DeviceID("d"))
            _ = try reader.read(Array("time,".utf8) + name + Array("\n1700000000,1".utf8))
            _ = try reader.finish()
            let warnings = reader.report.warnings
            #expect(warnings.count == count)
        }
    }

    @Test func aLateRowDecidesTheDecimalMark() throws {
        let open = [String](repeating: "1,234", count: 1500)
        #expect(try Set(ReadFile(numbers(open + ["0,5"])).values) == [1.234, 0.5])
        #expect(try Set(ReadFile(numbers(open + ["0.5"])).values) == [1234, 0.5])
        #expect(try ReadFile(numbers(["1,234"])) { $0.decimalMark = .point }.values == [1234])
        for cells in [open, ["1.234"], ["0.5", "1,234", "0,5"]] {
            #expect(ReadFile.refusal(of: numbers(cells)).contains("--decimal"))
        }
        #expect(try ReadFile("1700000000,1.234").values == [1.234])
        #expect(try ReadFile(numbers(["1.234"]), for: .replay).values == [1.234])
    }

    @Test func aLateRowDecidesTheOrderOfDates() throws {
        let open = [String](repeating: "01/02/2024", count: 1500)
        #expect(try ReadFile(times(open + ["13/02/2024"])).times[0].hasPrefix("2024-02-01"))
        #expect(try ReadFile(times(open + ["01/13/2024"])).times[0].hasPrefix("2024-01-02"))
        #expect(try ReadFile(times(["01/02/24"])) { $0.dateOrder = .ymd }.times[0].hasPrefix("2001-02-24"))
        #expect(try ReadFile(times(["01/02/24"], heading: "Date (MM/DD/YY)")).times[0].hasPrefix("2024-01-02"))
        #expect(try ReadFile(times(["20/11/24 23:00", "21/11/24 00:00"])).times[0].hasPrefix("2024-11-20"))
        #expect(try ReadFile(times(["24/11/20 23:00", "24/11/21 00:00"])).times[0].hasPrefix("2024-11-20"))
        for cells in [open, ["13/02/2024", "02/14/2024"]] {
            #expect(ReadFile.refusal(of: times(cells)).contains("--date-order"))
        }
    }

    @Test(
        arguments: [
            (["01:00", "01:30", "02:00", "02:30", "02:00", "02:30", "03:00", "03:30"], 1800),
            (["00:00", "01:00", "02:00", "02:00", "03:00"], 3600),
            (["02:00", "02:30", "02:00", "02:30", "03:00"], 1800),
        ], [false, true])
    func theRepeatedHourIsPlacedByTheOrderOfRows(night: (clocks: [String], step: Int), isReversed: Bool) throws {
        let cells = night.clocks.map { "2024-10-27 " + $0 }
        let text = times(isReversed ? cells.reversed() : cells)
        let readings = try ReadFile(text) { $0.zone = FileZone("Europe/Berlin") }.readings.sorted {
            $0.value < $1.value
        }
        let steps = zip(readings.dropFirst(), readings).map { Int($0.microseconds - $1.microseconds) / 1_000_000 }
        #expect(steps == Array(repeating: isReversed ? -night.step : night.step, count: cells.count - 1))
        #expect(readings.contains { $0.time.description == "2024-10-27T02:00:00.000Z" })
        #expect(ReadFile.refusal(of: text).contains("--time-zone"))
    }

    @Test func zonesAreReadOrAskedFor() throws {
        let noon = ["2024-07-01 12:00"]
        for heading in ["Date Time, GMT+02:00", "Time (Europe/Berlin)", "Time zone;Europe/Berlin\ntime"] {
            #expect(try ReadFile(times(noon, heading: heading)).times == ["2024-07-01T10:00:00.000Z"])
        }
        let refusals = [
            ReadFile.refusal(of: times(noon)) { $0.machineZone = "Europe/Berlin" },
            ReadFile.refusal(of: times(noon, heading: "Time (CET)")),
            ReadFile.refusal(of: times(["2024-01-01 12:00 CST"])),
            ReadFile.refusal(of: times(["01:00", "01:30", "03:00"].map { "2024-03-31 " + $0 })),
            ReadFile.refusal(of: times(["2024-03-31 02:30"])) { $0.zone = FileZone("Europe/Berlin") },
        ]
        for refusal in refusals { #expect(refusal.contains("--time-zone")) }
    }
}
