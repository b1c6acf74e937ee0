import Formats
import Testing

/// Files as loggers write them, and those that could be misread.
@Suite struct LoggerFileTests {
    @Test(arguments: [
        (["21.04.08 23:30", "21.04.08 23:45", "21.04.09 00:00"], "2021-04-08"),
        (["08.04.21 23:30", "08.04.21 23:45", "09.04.21 00:00"], "2021-04-08"),
        (["04.08.2021 23:30", "04.08.2021 23:45", "04.09.2021 00:00"], "2021-04-08"),
        (["21.04.09 00:15", "21.04.09 00:00", "21.04.08 23:45"], "2021-04-09"),
        (["01.04.2021 08:00", "01.05.2021 09:00"], "2021-04-01"), (["08.04.21 10:00", "08.04.21 11:00"], "2021-04-08"),
    ])
    func theRowsShowTheOrderOfADottedDate(times: [String], first: String) throws {
        #expect(try ReadFile("time,t\n" + times.map { $0 + ",1\n" }.joined()).times.first?.hasPrefix(first) == true)
    }

    @Test func aDottedDateThatStaysOpenIsAskedFor() {
        #expect(ReadFile.refusal(of: "time,t\n21.04.08 10:00,1\n21.04.08 11:00,1").contains("--date-order ymd"))
    }

    @Test(arguments: [
        ("ADT", true), ("AKST", true), ("MSK", true), ("Atlantic Standard Time", true), ("YYYY-MM-DD hh:mm", false),
        ("ISO 8601", false),
    ])
    func anUnknownZoneInAHeadingIsAskedFor(note: String, isZone: Bool) {
        #expect(ReadFile.refusal(of: "Time (\(note)),t\n2025-07-20 15:00,1").contains("--time-zone") == isZone)
    }

    @Test(arguments: [
        ("Active energy Wh (A)", "Active energy Wh (A)=1.0"), ("Current (C)", "Current (C)=1.0"),
        ("Current (A)", "Current=1.0A"), ("Power stage temp (C)", "Power stage temp=1.0C"),
    ])
    func aPhaseIsNoUnit(heading: String, reading: String) throws {
        #expect(try ReadFile("time,\(heading)\n2026-02-20 00:00,1").text == "file " + reading)
    }

    @Test func aColumnThatNamesSensorsIsAskedForAndOneOfRemarksIsNot() {
        func file(_ name: (Int) -> Int, _ value: (Int) -> Int) -> String {
            "time,WHO,t\n"
                + (0..<40).map { "2026-01-20 10:\(10 + $0),\(["cold", "warm"][name($0)]),\(value($0))\n" }.joined()
        }
        let uneven = { (row: Int) in row * row % 7 % 2 }
        #expect(ReadFile.refusal(of: file({ $0 % 2 }, { $0 })).contains("--device-column 2"))
        #expect(ReadFile.refusal(of: file(uneven, { 4 + 18 * uneven($0) })).contains("'WHO'"))
        #expect(ReadFile.refusal(of: file(uneven, { $0 })) == "")
    }

    @Test func equalHeadingsAndNumberedChannelsGetNames() throws {
        #expect(try ReadFile("time,W,W\n2025-06-30 12:00,1,2").text == "file W[1]=1.0; file W[2]=2.0")
        let tag =
            ",Time,1,2\nS/N,,900001,900001\nPlace,,Store,Store\nProperty,,Light,Heat\n1,2025-07-26 14:00:00,3.5,4.5"
        #expect(try ReadFile(tag).text == "file Light=3.5; file Heat=4.5")
    }

    @Test func aBlankCellOfAnAlignedTableMovesNoOther() throws {
        let file = try ReadFile(
            """
                              Solar    Temp
              Date    Time     Rad.     Out
            --------------------------------
            26/01/25   9:00    310.5   20.25
            26/01/25  10:00            21.25
            """)
        #expect(file.text == "file Solar Rad.=310.5; file Temp Out=20.25; file Temp Out=21.25")
        #expect(file.times.first == "2025-01-26T09:00:00.000Z" && file.report.bad.count == 0)
    }

    @Test func anEmptyColumnOfDevicesGetsAWarning() throws {
        #expect(
            try ReadFile("time,device_id,t\n2026-01-20 10:00,,1").report.warnings.contains { $0.contains("is empty") })
    }
}
