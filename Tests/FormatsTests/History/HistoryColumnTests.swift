import Formats
import Telemetry
import Testing

/// In the texts, `@` stands for a time and `^` for a later one.
@Suite struct HistoryColumnTests {
    private func timed(_ text: String) -> String {
        text.map { $0 == "@" ? "2024-11-20 06:00:00" : $0 == "^" ? "2024-11-20 06:01:00" : String($0) }.joined()
    }

    @Test(arguments: [
        (
            "time,Temp (°C),Flow [m³/h],Temp2 (inlet)\n@,1,2,3",
            "file Temp=1.0°C; file Flow=2.0m³/h; file Temp2 (inlet)=3.0"
        ),
        ("time,I (A),I (B)\n@,1,2", "file I (A)=1.0; file I (B)=2.0"), ("time,t[c]\n@,1", "file t[c]=1.0"),
        ("value,unit,type,device_id,timestamp\n1,bar,p,007,@\n2,°C,t,b,@", "007 p=1.0bar; b t=2.0°C"),
        ("entity_id,state,last_changed\ns.a,on,@\ns.a,unavailable,^", "s.a state=1.0"),
        ("Title\nExported,^\nStart time,^,Interval,60\nSerial,1234567890\n\nZeit,Temp\n@,1\nTotal,1", "file Temp=1.0"),
        (
            "TOA5,x,CR1000,1\nTIMESTAMP,RECORD,Batt,Air\nTS,RN,Volts,Deg C\n,,Min,Avg\n@,0,1,2",
            "file Batt=1.0Volts; file Air=2.0Deg C"
        ),
        ("#,Date Time,\"Temp, °F (LGR S/N: 1, SEN S/N: 1)\",Stopped\n1,@,2,Logged", "file Temp=2.0°F"),
        (",Left,Right\ntime,Temp,Temp\n@,1,2", "file Temp[Left]=1.0; file Temp[Right]=2.0"),
        ("Datum;Uhrzeit;Druck\n20.11.2024;06:00;1,5", "file Druck=1.5"), ("Date,Time,p\n45616,6:00 AM,1", "file p=1.0"),
        ("Date;Time;p\n20/11/2024;06.00.00;1", "file p=1.0"),
        ("date,hour,p\n2024-11-19,30,9\n2024-11-20,6,1", "file p=1.0"),
        ("No,year,month,day,hour,NO\n1,2024,11,20,6,2", "file NO=2.0"), (",time,p\n0,@,1", "file p=1.0"),
        ("Aika,Paine\n@,1 bar", "file Paine=1.0bar"), ("time,101,102\n@,1,2", "file 101=1.0; file 102=2.0"),
        ("timestamp,value,score,result\n@,1,0.2,normal", "file value=1.0"), ("time,p\n@,1\n^,2,5", "file p=1.0"),
        ("time,a,b\n@,1,2\ntime,b,a\n^,3,4", "file a=1.0; file b=2.0; file b=3.0; file a=4.0"),
        ("date,x,y\n@,1,2\nwhen,y,x\n^,3,4", "file x=1.0; file y=2.0; file y=3.0; file x=4.0"),
        (
            "#group,false\n,result,table,_start,_time,_value,_field,_measurement,cpu,host\n,,0,^,@,1,idle,cpu,cpu3,h",
            "h cpu_idle[cpu3]=1.0"
        ),
    ])
    func formsOfTables(text: String, expected: String) throws {
        let file = try ReadFile(timed(text))
        #expect(file.text == expected)
        #expect(file.times.first == "2024-11-20T06:00:00.000Z")
    }

    @Test(arguments: [
        ("sent,seen,p\n@,^,1", "--time-column"), ("a,b\n1,2", "--time-column"), ("@,1,2", "--value-column"),
        ("time,tank,p\n@,x,1\n@,y,2\n^,x,1\n^,y,2", "--device-column 2"),
        ("time,tank,p\n@,x,1\n@,y,2\n@,z,1", "--device-column 2"),
        ("time,tank,p\n@,1,1.5\n@,2,2.5\n^,1,1.6\n^,2,2.6", "--device-column 2"),
        ("time,tank,p\n@,x,1\n^,x,2\n@,y,1\n^,y,2", "--device-column 2"), ("time,p\n@,900 W\n^,1.2 kW", "one unit"),
        ("time,timezone,p\n@,Europe/Berlin,1", "--time-zone"), ("date,time,p\n2024-11-20,6.50,1", "no time of day"),
    ])
    func unclearColumnsNameTheOption(text: String, remedy: String) {
        #expect(ReadFile.refusal(of: timed(text)).contains(remedy))
    }

    @Test func optionsSelectOrRenameButNeverMix() throws {
        let long = timed("time,device,type,value\n@,a,t,1\n@,a,p,2\n@,b,t,3")
        #expect(try ReadFile(long) { $0.device = DeviceID("a") }.text == "a t=1.0; a p=2.0")
        #expect(try ReadFile(long) { $0.metric = Metric("t") }.text == "a t=1.0; b t=3.0")
        #expect(ReadFile.refusal(of: long) { $0.device = DeviceID("c") }.contains("'a', 'b'"))
        #expect(
            try ReadFile(long) { $0.tagColumns = ["2"] }.text
                == "file t[device=a]=1.0; file p[device=a]=2.0; file t[device=b]=3.0")
        let wide = timed("time,humidity,Temperature (°C)\n@,1,2")
        #expect(try ReadFile(wide) { $0.valueColumns = ["temperature=t"] }.text == "file t=2.0°C")
        for purpose in [HistoryOptions.Purpose.importing, .replay, .training] {
            #expect(try ReadFile(wide, for: purpose) { $0.metric = Metric("temperature") }.values == [2])
            #expect(
                ReadFile.refusal(of: wide, for: purpose) { $0.metric = Metric(purpose == .importing ? "p" : "temp") }
                    .contains("--value-column"))
            #expect(
                try ReadFile(timed("time,temp\n@,1"), for: purpose) { $0.metric = Metric("x") }.text == "file x=1.0")
        }
    }

    @Test(arguments: [
        "0,5", "t,v\n0,5", "@,5,6.5", "time,temp,rh\n@,5,6", "timestamp,value\n@,5,note",
        "timestamp,device,value\n@,a,5",
        "title\n@,5", "timestamp,value,type\n@,5,", "timestamp,value,time\n2024-11-20 00:00:00,5,3", "time,id\n@,5",
    ])
    func aReplayReadsPlainFilesByPosition(text: String) throws {
        #expect(try ReadFile(timed(text), for: .replay).text == "file value=5.0")
    }

    @Test(
        arguments: [
            "time,T1,T2\n@,5,1\n^,6,2", "time,temp_in,temp_out\n@,5,1\n^,6,2", "name,boiler,timestamp\na,5,@\na,6,^",
            "timestamp,value,unit\n@,5,C\n^,6,Celsius", "timestamp,value,device\n@,5,old\n^,6,new",
            "timestamp,value,type\n@,5,auto\n^,6,manual", "timestamp,value,device,type\n@,5,,a\n^,6,b,",
            "timestamp,value,temperature\n@,5,ok\n^,6,ok", "timestamp,x,value\n@,a,5,b\n^,a,6,b",
            "when,value,created_at\n@,5,^\n^,6,^", "t,v,date\n1732082400,5,2024-11-20\n1732082460,6,2024-11-20",
            "time,level,val\n@,5,ok\n^,6,ok", "title\n@,5\n^,6", "timestamp,value,quality\n@,5,good\n^,6,bad",
        ], [HistoryOptions.Purpose.replay, .training])
    func furtherColumnsLeaveAPlainFileOneSeries(text: String, purpose: HistoryOptions.Purpose) throws {
        for name in [nil, "temperature"] {
            let file = try ReadFile(timed(text), for: purpose) {
                $0.device = name.flatMap { DeviceID($0) }
                $0.metric = name.flatMap { Metric($0) }
            }
            let names = Set(file.entries.compactMap { $0.map { "\($0.series.device) \($0.series.metric)" } })
            #expect(names == [name == nil ? "file value" : "temperature temperature"])
            #expect(file.values == [5, 6] && file.report.bad.count == 0)
            #expect(file.times == ["2024-11-20T06:00:00.000Z", "2024-11-20T06:01:00.000Z"])
        }
    }

    @Test(arguments: [HistoryOptions.Purpose.replay, .training])
    func aPlainFileIsNeitherGuessedNorMixedInSilence(purpose: HistoryOptions.Purpose) throws {
        func name(_ options: inout HistoryOptions) { options.metric = Metric("p") }
        let wide = try ReadFile(timed("time,humidity,temperature\n@,1,2"), for: purpose, name)
        #expect(wide.values == [1] && wide.report.warnings.joined().contains("'humidity' is read"))
        let header = "timestamp,value,type\n"
        #expect(try ReadFile(header + "1,5,a\n2,6,b\n3,7,a", for: purpose, name).values == [5, 6, 7])
        for rows in ["1,5,a\n1,6,b\n2,7,a", "1,5,a\n2,900,b\n3,7,a", "1,5,a\n3,7,a\n2,6,b\n4,6,b"] {
            #expect(ReadFile.refusal(of: header + rows, for: purpose, name).contains("would mix"))
        }
    }

    @Test(arguments: [
        "Date,Time,AM/PM,p\n2024-11-20,06:00,PM,1", "Time,,p\n2024-11-20 6:00,PM,1",
        "Date,Time,Time Zone,p\n2024-11-20,20:00,+02:00,1", "time,p,tz\n2024-11-20 19:00,1,CET",
        "Date,Time,p\n20241120,1800,1", "Date,Time,p\n2024-11-20,180000,1", "Päivä;Aika;p\n20.11.2024;18.00;1",
        "MESS_DATUM;p\n2024112018;1", "time,tz,p\n2024-11-20T18:00:00Z,CET,1",
    ])
    func everyPartOfATimeIsRead(text: String) throws {
        let file = try ReadFile(text)
        #expect(file.text == "file p=1.0" && file.times == ["2024-11-20T18:00:00.000Z"])
    }

    @Test(arguments: [
        (
            "entity_id,state,last_changed\ns.a,1,@\nsun.sun,above_horizon,@",
            "s.a state=1.0; sun.sun state=above_horizon"
        ),
        ("Timestamp,Status,Value\n@,{ok},1\n^,\"{down,stale}\",0", "file value=1.0"),
        ("Timestamp,Value\n@,1 °C {alarm}\n^,0 °C {fault}", "file value=1.0°C"),
        ("Time,Value,Quality\n@,1,Good\n^,0,BadNotConnected", "file value=1.0"),
        ("name,time,host,t\nair,1732082400000000000,h,1", "h air_t=1.0"),
        ("name,tags,time,idle\ncpu,\"cpu=cpu3,host=h\",@,1", "h cpu_idle[cpu3]=1.0"),
        ("Series;Time;Value\na;@;1\nb;@;2", "a value=1.0; b value=2.0"),
        ("VarName;TimeString;VarValue;Validity;Time_ms\na;@;2;1;45616250000", "a value=2.0"),
        ("Line#,Date,Excel Time,Value\n1,@,45616.25,=\"2\"", "file value=2.0"),
        ("Time,p,Serial Number\n@,1,0123\n^,2", "file p=1.0; file p=2.0"),
        ("time,p\n@,1 deg C\n^,2 °C", "file p=1.0°C; file p=2.0°C"),
    ])
    func exportsOfOtherProducts(text: String, expected: String) throws {
        let file = try ReadFile(timed(text))
        #expect(file.text == expected && file.report.bad.count == 0)
    }

    @Test func aFirstColumnThatNumbersTheRowsIsNoMetric() throws {
        let rows = (1...10).map { "\($0),\(1_700_000_000 + $0),0.5\n" }
        #expect(try Set(ReadFile("Fridge,Time,p\n" + rows.joined()).values) == [0.5])
    }

    @Test func namesThatLookAlikeAreFound() {
        let alike = ["Kühl 1", "Ku\u{308}hl 1", "KÜHL\u{A0}1", "Kühl １."]
        #expect(SeriesCatalog.lookalikes(among: alike + ["Kühl 2"]) == [alike])
    }

    @Test func aColumnThatStartsLateIsRead() throws {
        let file = try ReadFile(
            "time,a,b\n" + (0..<700).map { "\(1_700_000_000 + $0),1,\($0 < 699 ? "" : "2")\n" }.joined())
        #expect(file.text.hasSuffix("file b=2.0") && file.report.emptyCellsCount == 699)
    }

    @Test func anyMixOfCellsEndsInReadingsOrAProblem() {
        var generator = SeededGenerator(seed: 1)
        let cells = [
            "@", "^", "time", "Date", "value", "device", "type", "hour", "_time", "unit", "", "", "1", "1.234",
            "\"1,234\"", "\"", "°C",
            "01/02/03", "06:00", "45616.5", "99999999999999999999", "#x", "(", "1 Jan 9999", "2024-10-27 02:30",
        ]
        for round in 0..<500 {
            let text = (0..<24).map { _ in
                cells[generator.draw(below: cells.count)] + (generator.draw(below: 3) == 0 ? "\n" : ",")
            }
            do {
                let file = try ReadFile(timed(text.joined()), for: round % 2 == 0 ? .importing : .replay) {
                    $0.zone = FileZone("Europe/Berlin")
                }
                #expect(file.readings.count == file.report.readingsCount)
            } catch { #expect(error is HistoryProblem) }
        }
    }
}
