import Formats
import Telemetry
import Testing

@Suite struct LineParserTests {
    private static let now = Instant(microseconds: 1_800_000_000_000_000)

    private func attempt(_ bytes: [UInt8], _ precision: String = "") throws -> ParsedReadings? {
        let parser = LineParser(database: "db", precision: try #require(LinePrecision(name: precision)))
        var stamp = Self.now
        return bytes.withUnsafeBytes {
            parser.parse($0, receivedAt: Self.now) {
                stamp.microseconds += 1
                return stamp
            }
        }
    }

    private func parse(_ text: String, _ precision: String = "") throws -> ParsedReadings {
        try #require(try attempt(Array(text.utf8), precision))
    }

    /// `device|type|value` of each reading.
    private func shown(_ parsed: ParsedReadings) -> [String] {
        (0..<parsed.batch.count).map { parsed.batch[$0] }.map { "\($0.series.device)|\($0.series.metric)|\($0.value)" }
    }

    /// Lines of Telegraf, Tasmota, the Arduino client, Home Assistant, ChirpStack and the `influx` shell.
    private static let ofSenders: [(String, [String])] = [
        (
            "cpu,cpu=cpu-total,host=pi-4 usage_idle=98.2,usage_user=1.1 1797628700000000000",
            ["pi-4|cpu_usage_idle[cpu-total]|98.2", "pi-4|cpu_usage_user[cpu-total]|1.1"]
        ),
        (
            "system,host=pi-4 load1=0.13,uptime_format=\" 0:12, 3 \\\"days\\\"\" 1797628700000000000",
            ["pi-4|system_load1|0.13"]
        ),
        (
            "temperature,device=tasmota1,sensor=ds18b20,id=01144A0CB2AA value=24.88",
            ["tasmota1|temperature[01144A0CB2AA,ds18b20]|24.88"]
        ),
        ("wifi_status,device=ESP8266,SSID=shed rssi=-61i 1797628700123", ["ESP8266|wifi_status_rssi|-61.0"]),
        ("Panel-Voltage value=18.21", ["db|Panel-Voltage|18.21"]),
        (
            "°C,domain=sensor,entity_id=oven value=181.5,friendly_name_str=\"Oven\",icon_str=\"mdi:x "
                + "y=z\" 1797628700000000000", ["oven|°C|181.5"]
        ),
        (
            "device_frmpayload_data_temperature_sensor_1,application_name=farm,dev_eui=01010101010"
                + "10101,device_name=shed,f_port=1 value=23.5 1797628700000000000",
            ["0101010101010101|device_frmpayload_data_temperature_sensor_1|23.5"]
        ),
        (" air,device=p t=1", ["p|air_t|1.0"]),
        ("# DML", []),
        ("   ", []),
        ("air,device=p t=1\r", ["p|air_t|1.0"]),
        ("relay,device=p a=t,b=FALSE", ["p|relay_a|1.0", "p|relay_b|0.0"]),
        ("my\\ air,device=a\\,b,zone=x\\=y t\\ 1=2", ["a,b|my air_t 1[x=y]|2.0"]),
        ("log,device=p msg=\"x\"", []),
    ]

    private static let rarer: [(String, [String])] = [
        ("disk,path=/,host=h,mode=rw,device=sda1,fstype=ext4 used=3u", ["h|disk_used[sda1,/]|3.0"]),
        ("home,room=Kitchen,unit=C t=1", ["Kitchen|home_t|1.0"]),
        ("home,room=Kitchen,floor=top t=1", ["db|home_t[top,Kitchen]|1.0"]),
        ("air,device=,id=old,id=new t=1", ["new|air_t|1.0"]),
        (#"disk,host=h,path=C:\data\\ t=1"#, [#"h|disk_t[C:\data\]|1.0"#]),
        (#"pipe,host=h,size=2" s="x\\",t=1"#, [#"h|pipe_t[2"]|1.0"#]),
        (#"air,host=h,room="a b" t=1"#, [#"h|air_t["a b"]|1.0"#]),
        ("\u{FEFF}air   t=1   1797628700 \t\r\n", ["db|air_t|1.0"]),
        ("log s=\"one\nair t=5\n\",n=2", ["db|log_n|2.0"]),
        ("log s=\"the clock is not set\" 1", []),
        ("flow,host=h,pump=1 value=1\nflow,host=h,valve=1 value=2", ["h|flow[pump=1]|1.0", "h|flow[valve=1]|2.0"]),
        ("log n=\"4,5\",door=\"open\"", ["db|log_n|4.5", "db|log_door|1.0"]),
        ("snmp,host=pi,source=ups c=1\nsnmp,host=pi,source=pi c=2", ["ups|snmp_c|1.0", "pi|snmp_c|2.0"]),
        ("modbus,host=pi,name=plc,slave_id=1 t=1", ["plc|modbus_t[slave_id=1]|1.0"]),
        ("%,domain=sensor,entity_id=silo friendly_name=12,friendly_name_str=\"Silo 12\",value=4", ["silo|%|4.0"]),
        ("binary_sensor.starling_a,domain=binary_sensor,entity_id=starling_a state=\"off\",value=0", []),
        ("flow,pump=1 value=1\nflow,valve=1 value=2", ["1|flow[pump=1]|1.0", "1|flow[valve=1]|2.0"]),
        ("f,host=h,pump=north value=1\nf,host=h,valve=north value=2", ["h|f[pump=north]|1.0", "h|f[valve=north]|2.0"]),
        ("f,fan=left value=1\nf,motor=left value=2", ["left|f[fan=left]|1.0", "left|f[motor=left]|2.0"]),
        ("ping,host=h,url=10.0.0.1,day=2026-01-02,zone=north value=1", ["h|ping[2026-01-02,10.0.0.1,north]|1.0"]),
        ("u,host=h,phase=A,fan=ON,depth=-0.5,line=L1 value=1", ["h|u[depth=-0.5,fan=ON,L1,phase=A]|1.0"]),
    ]

    @Test(arguments: ofSenders + rarer)
    func aLineBecomesItsReadings(text: String, readings: [String]) throws {
        let parsed = try parse(text)
        #expect(shown(parsed) == readings && parsed.rejected == 0)
    }

    @Test(arguments: [
        "air,device=p", "air,device=p t=NaN", "air,device=p t=\"x", "air,device=p t=1 soon", "a t=inf", "a t=1e400",
        "a t=0x10", "a t=1.5i", "a t=1e", "a t=.", "a t=-", "a t=", "a t=tRUE", "a =1", "a t", "a t=1,", "a t=1,u=x",
        "a t=21,5", "a t=1 u=2", "a t=1 1797628700.5", "a t=1 1797628700 1", ",b=c t=1", "a,b t=1", "a,=c t=1",
        "a,b=c=d t=1", "a\\", "a t=1 5", "a t=1 -5", "a t=1 1800000301", "a t=1 99999999999999999999999", "a\u{1} t=1",
        "a t=x,s=\"\nb t=9\n\"", "a,host=\(String(repeating: "h", count: 129)) t=1",
    ])
    func aBadLineRejectsOnlyItself(_ line: String) throws {
        let parsed = try parse("m s=\"\n\",v=1\n\(line)\nm s=\"y\",v=2")
        #expect(shown(parsed) == ["db|m_v|1.0", "db|m_v|2.0"])
        #expect(parsed.rejected == 1 && parsed.errors.map(\.index) == [2])
        #expect(try parse(line).rejected == 1)
    }

    @Test(
        arguments: [
            (["", "auto", "s", "second"], "1797627600", 0), (["", "ms", "millisecond"], "1797627600123", 123_000),
            (["", "u", "us", "microsecond"], "1797627600123456", 123_456), (["m"], "29960460", 0), (["h"], "499341", 0),
            (["", "n", "ns", "nanosecond"], "1797627600122999808", 123_000),
        ] as [([String], String, Int64)])
    func timesHaveEveryUnit(names: [String], text: String, fraction: Int64) throws {
        for name in names {
            #expect(
                try parse("a t=1 " + text, name).batch.times.map(\.microseconds) == [1_797_627_600_000_000 + fraction])
            #expect(try parse("a t=1 9223372036854775807", name).rejected == 1)
        }
    }

    @Test(arguments: ["nan", "NaN", "-inf", "ovf", "None", "", "1e400"])
    func aSensorWithoutAValueCostsOnlyItsField(text: String) throws {
        let parsed = try parse("air t=1,h=\(text),p=3")
        #expect(shown(parsed) == ["db|air_t|1.0", "db|air_p|3.0"] && parsed.rejected == 1)
    }

    @Test func linesWithoutATimeStayDistinct() throws {
        let batch = try parse("a,x=pp,y=qq t=1,u=1\na,y=qq,x=pp t=1,t=1").batch
        #expect(batch.times.map { $0.microseconds(since: Self.now) } == [1, 1, 2, 3] && batch.series.count == 2)
    }

    @Test func numbersAreCorrectlyRounded() throws {
        var generator = SeededGenerator(seed: 1)
        var texts = ["+1", ".5", "5.", "-1E+3", "1e0", "4.9e-324", "18446744073709551615", "9007199254740993"]
        for _ in 0..<5_000 {
            let digits = String(generator.next() >> (generator.next() % 64))
            let point = Int.random(in: 0...digits.count, using: &generator)
            texts.append("\(digits.prefix(point)).\(digits.dropFirst(point))")
        }
        #expect(try parse(texts.map { "a t=\($0)\n" }.joined()).batch.values == texts.compactMap { Double($0) })
        #expect(try parse("a t=-0.0e1").batch.values.map(\.bitPattern) == [0])
    }

    @Test func sizesAndEncodingsAreChecked() throws {
        #expect(try attempt([0xB0] + Array("C value=1".utf8))?.errors.first?.reason.contains("UTF-8") == true)
        #expect(try attempt([UInt8](repeating: 0x0A, count: LineLimits.bodyBytesMax + 1)) == nil)
        let name = String(repeating: "x", count: LineLimits.nameBytesMax + 1)
        let tags = String(repeating: ",b=c", count: LineLimits.headBytesMax / 4)
        let fields = String(repeating: ",t=1", count: LineLimits.fieldsMax)
        #expect(
            try parse("\(name) t=1\na \(name)=1\na\(tags) t=1\na t=1\(fields)").errors.map(\.index) == [0, 1, 2, 3])
    }

    @Test func noMutationSpoilsTheNextLine() throws {
        var generator = SeededGenerator(seed: 2)
        let alphabet = Array("\\\",= \n\r#-.e1i".utf8) + [0, 0xFF]
        for (text, _) in Self.ofSenders + Self.rarer {
            for _ in 0..<200 {
                var bytes = Array(text.utf8)
                for byte in alphabet.shuffled(using: &generator).prefix(2) {
                    bytes[Int.random(in: bytes.indices, using: &generator)] = byte
                }
                bytes.removeLast(Int.random(in: 0...2, using: &generator))
                let values = try #require(try attempt(bytes)).batch.values
                #expect(try attempt(bytes + Array("\nz t=7".utf8))?.batch.values == values + [7], "\(bytes)")
            }
        }
    }

    /// The parser takes a head apart only once for all devices. A head that it meets alone gets the same names.
    @Test func aLineHasTheSameNamesWhateverPrecedesIt() throws {
        var random = SeededGenerator(seed: 7)
        let names = ["device", "host", "id", "room", "pump", "unit", "", "a\\,b"]
        let values = [
            "a", "b", "12", "", "north", "ü", "x=y", "x\\ y", "\"q r\"", "a,host=z", String(repeating: "n", count: 129),
        ]
        for _ in 0..<100 {
            var tags = (0..<Int.random(in: 0...3, using: &random)).map { _ in
                (names.randomElement(using: &random) ?? "", "a")
            }
            let lines = (0..<12).map { number in
                if let index = tags.indices.randomElement(using: &random) {
                    tags[index].1 = values.randomElement(using: &random) ?? ""
                }
                return (["m", "m", "k"][number % 3]) + tags.map { ",\($0)=\($1)" }.joined() + " f=\(number),g=1"
            }
            let together = try parse(lines.joined(separator: "\n"))
            // An ignored tag that is not ASCII makes the parser take the whole head apart.
            let alone = try lines.map { try parse($0.replacing(" f=", with: ",SSID=é f=")) }
            #expect(shown(together) == alone.flatMap(shown), "\(lines)")
            #expect(together.errors.map(\.reason) == alone.flatMap(\.errors).map(\.reason), "\(lines)")
        }
    }
}
