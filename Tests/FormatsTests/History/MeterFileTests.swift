import Formats
import Telemetry
import Testing

/// Intervals, tables side by side, states, and changes of clocks.
@Suite struct MeterFileTests {
    /// Each time as its day of the month and its time of day.
    private func clocks(_ file: ReadFile) -> String {
        file.times.sorted().map { $0.dropFirst(8).prefix(8) }.joined(separator: " ")
    }

    @Test(arguments: [
        ("Startdatum;Startuhrzeit;Enddatum;Enduhrzeit;p\n@;23:30;@;23:45;1\n@;23:45;^;00:00;2", ["3", "4"]),
        ("From (date);To (date);From (time);To (time);p\n@;@;23:30;23:45;1\n@;^;23:45;00:00;2", ["2", "4"]),
        ("Start date;Start time;End date;End time;p\n45705;23:30;45705;23:45;1\n45705;23:45;45706;00:00;2", ["3"]),
        ("Datum;von;bis;p\n@;23:30;23:45;1\n@;23:45;00:00;2", ["bis"]),
        ("Date;p;Start time;End time\n@;1;2330;2345\n@;2;2345;0000", ["4"]),
        ("start;end;p\n@ 23:30;@ 23:45;1\n@ 23:45;@ 24:00;2", ["end"]),
        ("Period;p\n@ 23:30 to @ 23:45;1\n@ 23:45 to ^ 00:00;2", []),
        ("Date;Time;p\n@;23:30-23:45;1\n@;23:45-24:00;2", []),
        ("Date;Time;p\n@;23:30 - 23:45;1\n@;23:45 - 00:00;2", []),
        ("Time;p\n@ 23:30-23:45;1\n@ 23:45-00:00;2", []), ("Day;23:15-23:30;23:30-23:45;23:45-00:00\n@;;1;2", []),
    ])
    func anIntervalIsStoredAtItsStartOrItsEnd(form: String, ends: [String]) throws {
        let text = form.replacing("@", with: "17.02.2025").replacing("^", with: "18.02.2025")
        for columns in [[], ["1"]] {
            let file = try ReadFile(text) { $0.timeColumns = columns }
            #expect(clocks(file) == "17T23:30 17T23:45" && file.values == [1, 2])
        }
        for end in ends {
            let file = try ReadFile(text) { $0.timeColumns = [end] }
            #expect(clocks(file) == "17T23:45 18T00:00")
        }
    }

    @Test(arguments: ["24:00", "24:00:00", "00:00", "1"])
    func aDayEndsAtTheNextMidnight(end: String) throws {
        let rows = ["23:30", "23:45", end].map { "2025-02-17,\($0),5\n" }
        #expect(try clocks(ReadFile("Date,Time,p\n" + rows.joined())) == "17T23:30 17T23:45 18T00:00")
    }

    @Test func theHoursOfADayAreNeverAllAtMidnight() throws {
        let text = "Tag;Stunde;p\n" + (1...24).map { "17.02.2025;\($0);0,5\n" }.joined()
        #expect(ReadFile.refusal(of: text).contains("--time-column 1 --time-column 2"))
        #expect(try Set(ReadFile(text) { $0.timeColumns = ["1", "2"] }.times).count == 24)
    }

    @Test(arguments: [
        ("Time,a,Time,b\n@00,1,@10,2\n,,@20,3", "file a=1.0; file b=2.0; file b=3.0"),
        ("a,Time a,b,Time b\n1,@00,2,@10\n,,3,@20", "file a=1.0; file b=2.0; file b=3.0"),
        ("x,,,y\nTime,t,,Zeit,t\n@00,1,,@10,2\n@20,3", "file t[x]=1.0; file t[y]=2.0; file t[x]=3.0"),
        ("device,time,t,device,time,t\nx,@00,1,y,@10,2\nx,@20,3,,,", "x t=1.0; y t=2.0; x t=3.0"),
        ("device,time,a,time,b\nx,@00,1,@10,2\nx,@20,3,,", "x a=1.0; x b=2.0; x a=3.0"),
    ])
    func tablesSideBySideKeepTheirTimes(text: String, expected: String) throws {
        let file = try ReadFile(text.replacing("@", with: "2025-02-17 06:"))
        #expect(file.text == expected && clocks(file) == "17T06:00 17T06:10 17T06:20" && file.report.bad.count == 0)
    }

    @Test(arguments: [
        ("time,Door,Note\n@0,open,Ann\n@1,closed,Bob", "file Door=open; file Door=closed", 0),
        ("time,Mode\n@0,off\n@1,eco\n@2,none", "file Mode=off; file Mode=eco; file Mode=none", 0),
        ("time,t\n@0,OPEN\n@1,4", "file t=4.0", 1),
        ("time,type,value\n@0,t,error\n@0,pump,idle\n@1,t,4", "file pump=idle; file t=4.0", 1),
        (
            "timestamp,value,score,result,state\n@0,1,0,normal,open\n@1,7,0,normal,E-104",
            "file value=open; file value=E-104", 0
        ),
        (
            "timestamp,value,score,result,device_id,type,unit\n@0,4,0,normal,1.2,t,pH\n@0,1,0,normal,1.2,d,,wet",
            "1.2 t=4.0pH; 1.2 d=wet", 0
        ),
    ])
    func wordsAreStatesUnlessTheSeriesMeasures(text: String, expected: String, badCount: Int) throws {
        let file = try ReadFile(text.replacing("@", with: "2025-02-17 06:0"))
        #expect(file.text == expected && file.report.bad.count == badCount)
    }

    @Test(arguments: ["Energy (a)", "U (A)", "Temp [B]", "Temp (min)", "Pressure (H)", "Wirkleistung (C)", "Tank (B)"])
    func aLabelInBracketsStaysInTheName(heading: String) throws {
        #expect(try ReadFile("time,\(heading)\n2025-02-17 06:00,1").text == "file \(heading)=1.0")
    }

    @Test func anotherUnitDoesNotJoinASeries() {
        let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "Fridge"))
        for (unit, known, stops) in [
            ("C", "A", true), ("°F", "°C", true), ("Celsius", "°C", false), ("%RH", "%", false),
        ] {
            #expect((ImportClashes.question(of: series, unit, from: known) != nil) == stops)
        }
    }

    private func night(_ day: String, _ clocks: String, isReversed: Bool) -> String {
        let rows = clocks.split(separator: " ").enumerated().map { "2024-\(day) \($1),\($0)\n" }
        return "time,p\n" + (isReversed ? rows.reversed() : rows).joined()
    }

    @Test(
        arguments: [
            ("03-31", "1:00 1:30 2:00 3:30 4:00", "31T00:00 31T00:30 31T01:00 31T01:30 31T02:00"),
            ("03-31", "1:00 2:00 4:00 5:00", "31T00:00 31T01:00 31T02:00 31T03:00"),
            ("03-31", "1:00 1:30 2:00 3:00 3:30", "31T00:00 31T00:30 31T01:00 31T01:30"),
            ("03-31", "1:30 1:45 2:20 3:00 3:15", "31T00:30 31T00:45 31T01:00 31T01:15"),
            ("10-27", "2:00 2:30 3:00 2:30 3:00 3:30", "27T00:00 27T00:30 27T01:00 27T01:30 27T02:00 27T02:30"),
            ("10-27", "2:00 3:00 3:00 4:00", "27T00:00 27T01:00 27T02:00 27T03:00"),
        ], [false, true])
    func oneRowAtAChangeOfClocksMovesNoOther(rows: (String, String, String), isReversed: Bool) throws {
        let text = night(rows.0, rows.1, isReversed: isReversed)
        let file = try ReadFile(text) { $0.zone = FileZone("Europe/Berlin") }
        #expect(clocks(file) == rows.2)
        #expect(file.readings.count + file.report.bad.count == rows.1.split(separator: " ").count)
    }

    @Test(
        arguments: [
            ("03-31", "1:00 1:30 2:00 3:30 4:00", "UTC+1", "Europe/Berlin"),
            ("03-31", "0:00 0:30 2:00 2:30 3:00", "Europe/Berlin", "Europe/London"),
            ("03-10", "1:00 1:30 3:00 3:30", "Europe/Berlin", "America/Chicago"),
            ("10-27", "1:30 2:00 2:30 2:00 2:30 3:00", "UTC", "Europe/Berlin"),
            ("03-10", "1:00 1:30 2:00 2:30 3:00", "America/Chicago", "UTC-6"),
            ("10-27", "1:00 1:30 2:00 2:30 3:00 3:30", "Europe/Berlin", "UTC+1"),
        ], [false, true])
    func aZoneThatDoesNotFitIsRefusedWithOneThatDoes(rows: (String, String, String, String), isReversed: Bool) throws {
        let text = night(rows.0, rows.1, isReversed: isReversed)
        #expect(ReadFile.refusal(of: text) { $0.zone = FileZone(rows.2) }.contains("--time-zone " + rows.3))
        let times = try ReadFile(text) { $0.zone = FileZone(rows.3) }.readings.map(\.microseconds).sorted()
        #expect(Set(zip(times.dropFirst(), times).map { $0 - $1 }) == [1_800_000_000])
    }

    @Test(arguments: [("03-31", [0, 1] + Array(3...23)), ("10-27", [0, 1, 2] + Array(2...23))])
    func hoursThatAreCountedThroughAreNoTimesOfDay(day: String, shown: [Int]) throws {
        func text(_ hours: [Int]) -> String { "Date,Hour,p\n" + hours.map { "2024-\(day),\($0),0.5\n" }.joined() }
        let zone = FileZone("Europe/Berlin")
        let refusal = ReadFile.refusal(of: text(Array(1...shown.count))) { ($0.zone, $0.skipsBadRows) = (zone, true) }
        #expect(refusal.contains("23 or 25 hours"))
        let times = try ReadFile(text(shown)) { $0.zone = zone }.readings.map(\.microseconds).sorted()
        #expect(Set(zip(times.dropFirst(), times).map { $0 - $1 }) == [3_600_000_000])
    }

    @Test func theColumnsOfARowShareAClock() throws {
        let autumn = ["0:30", "1:00", "1:30", "2:00"].map { "2024-11-03 \($0),1,\n" }
        let spring = ["1:00,1,2", "1:30,,2", "2:00,1,2", "3:00,1,", "3:30,,2"].map { "2025-03-09 \($0)\n" }
        let file = try ReadFile("time,a,b\n" + (autumn + spring).joined()) { $0.zone = FileZone("America/Chicago") }
        #expect(clocks(file) == "03T05:30 03T08:00 09T07:00 09T07:00 09T07:30 09T08:00 09T08:00 09T08:30")
    }

    @Test func aTableThatStartsLateKeepsItsTimes() throws {
        let rows = (0..<501).map { "\(1_700_000_000 + $0),1,,\n" }
        let file = try ReadFile("Time,a,Time,b\n" + rows.joined() + "1700000600,1,2025-02-17 06:00,2")
        #expect(file.text.hasSuffix("b=2.0") && file.times.last == "2025-02-17T06:00:00.000Z")
    }

    @Test func tablesBelowEachOtherJoinOnlyIfTheyAgree() {
        func table(_ value: Int) -> String { "time,p\n" + (0..<3).map { "170000000\($0),\(value)\n" }.joined() }
        #expect(ReadFile.refusal(of: table(1) + table(1)) == "")
        #expect(ReadFile.refusal(of: table(1) + table(2)).contains("other headings"))
    }

    @Test func thePartsOfAnImportDependOnlyOnItsReadings() throws {
        func parts(_ text: String) throws -> ImportPart? {
            let file = try ReadFile(text)
            var sorter = ReadingSorter()
            try sorter.add(file.readings)
            var parts = ImportParts(try sorter.finish(), of: file.entries)
            return try parts.next().flatMap { ImportPart.read(json: try $0.json()) }
        }
        let part = try #require(try parts("time,a,door\n1700000000,0.1,open\n1700000060,2,closed"))
        #expect(try parts("time,door,a\n1700000060,closed,2\n1700000000,open,0.1") == part)
        #expect(try parts("time,a,door\n1700000000,0.1,open\n1700000060,3,closed")?.id != part.id)
        #expect(part.id == "98c77733bc1b56c3", "stores keep this id")
    }
}
