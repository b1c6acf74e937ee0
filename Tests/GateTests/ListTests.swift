import Formats
import Ports
import Telemetry
import Testing

/// One sensor in a list keeps one series. Its value is always 7.
struct ListTests {
    private static let battery = #"{"type":"upload_battery","battery":97}"#
    private static let own = #"{"type":"report","measurementId":4102,"measurementValue":7}"#
    private static let other = #"{"type":"report","measurementId":4103,"measurementValue":28}"#

    private struct Device {
        var book = Announcements()
        var existing: Set<String> = []
        var values: Set<Double> = []
        var warned: Set<String> = []

        /// - Parameter isReleased: Whether to place the values as release 0.3 does.
        /// - Returns: The metrics that got a 7, each with all its values.
        @discardableResult mutating func send(_ lists: [String], isReleased: Bool = false) throws -> [String: Set<
            Double
        >] {
            var series: [String: Set<Double>] = [:]
            for list in lists {
                let payload = try #require(JSONTree(json: #"{"m":[\#(list)]}"#))
                let time = Instant(microseconds: 1_797_628_800_000_000)
                for var sample in PayloadValues(payload, from: Sender(.plain, device: "d"), receivedAt: time).samples {
                    if isReleased { sample.probe = nil }
                    let (placement, entries) = book.place(sample, NameCatalogue()) { [existing] in
                        existing.contains($0.metric.text)
                    }
                    book.announce(entries)
                    existing.insert(placement.series.metric.text)
                    values.insert(placement.value)
                    if let note = placement.note { warned.insert(note.field) }
                    series[placement.series.metric.text, default: []].insert(placement.value)
                }
            }
            return series.filter { $0.value.contains(7) }
        }
    }

    private func homes(_ lists: [String], existing: Set<String> = []) throws -> [String: Set<Double>] {
        var device = Device(existing: existing)
        return try device.send(lists)
    }

    /// Each line has one device's lists, with a `|` between them.
    private static func stories(_ text: String) -> [[String]] {
        text.split(separator: "\n").map { $0.split(separator: "|").map(String.init) }
    }

    private static let changes = stories(
        """
        {"serial":"A","label":"x","port":1,"t":7}|{"serial":"A","label":"y","port":2,"t":7}|{"serial":"A","t":7}
        {"port":1,"label":"x","t":7}|{"port":1,"label":"y","t":7}|{"port":2,"label":"y","t":7}
        {"port":1,"label":"x","t":7}|{"port":2,"label":"x","t":7},{"port":1,"label":"y","t":2}
        {"port":1,"label":"x","t":7},{"port":2,"label":"x","t":2}|{"port":3,"label":"x","t":3}|{"port":1,"t":7}
        {"channel":1,"type":"periodic","value":7}|{"channel":1,"type":"alarm","value":7}
        {"channel":1,"label":"x","value":7}|{"channel":1,"label":"y","value":7}
        {"channel":1,"label":"temperature","value":7}|{"channel":1,"label":"humidity","value":2}
        {"channel":1,"serial":"A","t":7}|{"channel":1,"serial":"B","t":7}
        {"ch":1,"sensorType":"pt100","t":7}|{"ch":1,"sensorType":"ntc","t":7}
        {"id":"a","type":"pt100","value":7}|{"id":"a","type":"ntc","value":7}
        {"id":"a","type":"temperature","value":7}|{"id":"a","type":"humidity","value":2}
        {"id":"a","port":1,"t":7}|{"id":"a","port":2,"t":2},{"id":"a","port":1,"t":7}|{"id":"a","port":2,"t":2}
        {"type":"report","t":7},{"type":"report","t":2}|{"type":"alarm","t":7},{"type":"alarm","t":2}
        {"label":"Cold room","t":7}|{"label":"cold-room","t":7}|{"label":"Cold room","t":7}|{"label":"cold-room","t":7}
        {"rom":"28-A","label":"x","t":7}|{"rom":"28-A","label":"y","t":7}
        {"port":1,"devEui":"A","t":7}|{"port":1,"devEui":"B","t":2}
        {"port":1,"label":"x","t":7}|{"port":1,"label":"y","t":2},{"port":2,"label":"x","t":7}
        {"port":1,"label":"x","t":2},{"port":2,"label":"y","t":7}|\
        {"port":1,"label":"w","t":3},{"port":2,"label":"x","t":2},{"port":3,"label":"y","t":7}
        {"port":1,"label":"x","t":7}|{"port":1,"label":"x","t":7},{"port":2,"label":"x","t":2}|\
        {"port":1,"label":"y","t":7},{"port":2,"label":"x","t":2}
        {"port":1,"label":"x","t":7}|{"port":1,"label":"y","t":7}|{"port":1,"label":"x","t":7}
        {"label":"ok","t":7}|{"label":"alarm","t":7}
        {"value":7,"unit":"°C"},{"value":2,"unit":"%"}|{"value":44.6,"unit":"°F"}|{"value":2,"unit":"%"}
        {"value":7,"unit":"°C"}|{"value":7,"unit":"°C"},{"value":2,"unit":"°C"}|{"value":44.6,"unit":"°F"}
        {"port":5,"t":2},{"port":6,"t":7}|{"port":1,"t":3},{"port":6,"t":7}
        {"mac":"A","label":"x","s":[{"n":"t","v":7}]}|{"mac":"A","label":"y","s":[{"n":"h","v":2},{"n":"t","v":7}]}
        {"ts":1797628700,"mac":"A","label":"x","t":7},{"ts":1797628701,"mac":"A","label":"y","t":7}
        {"ts":1797628700,"id":"a","port":1,"value":7},{"ts":1797628700,"id":"a","port":2,"value":2}
        """)

    /// The shapes of SenseCAP (twice), Ecowitt, Davis, Sensor.Community and TagoIO.
    private static let makers = stories(
        """
        \(own),\(other)|{"type":"upload","measurementId":"4102","measurementValue":7},\(other)
        [{"measurementId":"4097","type":"Air Temperature","measurementValue":7}]|\
        [\(battery)],[{"measurementId":"4097","type":"Temperature","measurementValue":7}]
        {"channel":"1","name":"","temp":"7.0"},{"channel":"2","name":"","temp":"2.0"}|\
        {"channel":"1","name":"Shed","temp":"7.0"},{"channel":"2","name":"","temp":"2"},{"channel":"3","name":"","temp":"3"}
        {"lsid":48307,"txid":1,"temp":2},{"lsid":48308,"txid":2,"temp":7}|{"lsid":48308,"txid":3,"temp":7}
        {"value_type":"SDS_P1","value":"4.3"},{"value_type":"temperature","value":"7.00"}|\
        {"value_type":"temperature","value":"7.00"},{"value_type":"humidity","value":"51.00"}
        {"variable":"temperature","value":7,"unit":"°C"}|\
        {"variable":"battery","value":3,"unit":"V"},{"variable":"temperature","value":44.6,"unit":"°F"}
        """)

    @Test(arguments: changes + makers, [false, true])
    func aSensorKeepsTheSeriesThatTheReleaseGaveIt(lists: [String], isUpgraded: Bool) throws {
        var device = Device()
        let name = try #require(try device.send([lists[0]], isReleased: true).keys.first)
        if !isUpgraded { device = Device() }
        #expect(try device.send(lists) == [name: [7]])
        #expect(!device.values.contains(44.6), "°F must be converted")
    }

    @Test(arguments: ["label", "port", "serial", "kind"]) func aChangeOfTheOnlyMarkIsAnotherSensor(key: String) throws {
        var device = Device()
        #expect(try device.send([#"{"\#(key)":"x","t":7}"#, #"{"\#(key)":"y","t":2}"#]) == ["m.0.t": [7]])
        #expect(device.warned.contains("m.0.t"))
    }

    /// The second sensor's first list looks like a change of the first sensor.
    @Test(
        arguments: stories(
            """
            {"port":1,"label":"x","t":7}|{"port":1,"label":"y","t":2}
            {"port":1,"label":"x","t":7}|{"port":2,"label":"x","t":2}
            {"port":1,"label":"temp in","value":7}|{"port":1,"label":"temp out","value":2}
            {"channel":1,"serial":"A","t":7}|{"channel":1,"serial":"B","t":2}
            {"serial":"A","label":"CO2","value":7}|{"serial":"A","label":"VOC","value":2}
            {"port":1,"label":"x","s":[{"n":"t","v":7}]}|{"port":1,"label":"y","s":[{"n":"t","v":2}]}
            """))
    func sensorsThatTakeTurnsArePartedOnceTheFirstIsBack(lists: [String]) throws {
        var device = Device()
        let first = try device.send([lists[0]])
        try device.send([lists[1]])
        #expect(device.warned.isSuperset(of: first.keys))
        #expect(try device.send(lists + lists + lists) == first)
    }

    @Test(
        arguments: stories(
            """
            {"port":1,"label":"x","kind":"periodic","value":7}|{"port":1,"label":"x","kind":"alarm","value":7}
            {"channel":1,"label":"open","value":7}|{"channel":1,"label":"closed","value":7}
            {"port":1,"label":"x","t":7}|{"port":1,"t":7}
            {"serial":"A","label":"x","t":7}|{"serial":"A","label":"y","t":7}
            """))
    func oneSensorMayChangeBackAndForth(lists: [String]) throws {
        #expect(try homes(lists + lists + lists) == homes([lists[0]]))
    }

    /// The usual list comes first, and an odd one second.
    @Test(
        arguments: stories(
            """
            \(own),\(other)|\(other)
            \(other),\(own)|\(own)
            \(own),\(other)|\(other),\(own)
            \(own),\(other)|\(battery),\(own),\(other)
            \(own),\(other)|\(battery),\(other)
            \(battery),\(own),\(other)|\(own),\(other)
            {"n":"t","v":7},{"n":"h","v":2}|{"n":"b","v":3},{"n":"t","v":7},{"n":"h","v":2}
            {"n":"p","v":3},{"n":"t","v":7},{"n":"h","v":2}|{"n":"t","v":7},{"n":"h","v":2}
            {"name":"a","t":7}|{"battery":1},{"name":"a","t":7}
            {"battery":1},{"name":"a","t":7}|{"name":"a","t":7}
            {"h":1},{"t":7}|{"t":7}
            {"value":7,"unit":"°C"}|{"value":2,"unit":"%"}
            """), [(false, false), (false, true), (true, false), (true, true)])
    func theUsualOrderKeepsTheReleasedSeries(lists: [String], odd: (cameBefore: Bool, comesFirst: Bool)) throws {
        var device = Device()
        let released = try device.send([lists[0]], isReleased: true)
        if odd.cameBefore { try device.send([lists[1]], isReleased: true) }
        if odd.comesFirst { try device.send([lists[1]]) }
        #expect(try device.send([lists[0]]) == released || !device.warned.isEmpty)
        #expect(try device.send([lists[0], lists[0], lists[1]]) == released)
        #expect(
            try device.send(lists.flatMap { Array(repeating: $0, count: 10) } + Array(repeating: lists[1], count: 9))
                == released)
    }

    @Test(
        arguments: [
            (["\(own),\(other)", "\(battery),\(own),\(other)", "\(other),\(own)", own, other], "m.0.measurementValue"),
            ([own, other, "\(other),\(own)"], "m.report.measurementValue"),
            (["[\(own),\(other)]", "[\(battery)],[\(other),\(own)]"], "m.0.0.measurementValue"),
            ([#"{"name":"a","t":7}"#, #"{"battery":1},{"name":"b","t":2},{"name":"a","t":7}"#], "m.a.t"),
            ([#"{"h":1},{"t":7}"#, #"{"t":7}"#, #"{"battery":1},{"h":1},{"t":7}"#], "m.1.t"),
            ([#"{"t":1},{"t":7}"#, #"{"battery":1},{"t":1},{"t":7}"#], "m.1.t"),
            ([#"{},{"t":7}"#, #"{"t":1},{"t":7}"#, #"{"t":1},{}"#, #"{"t":1},{"t":7},{"t":3}"#], "m.1.t"),
            ([#"{"n":"t","v":7},{"n":"h","v":1}"#, #"{"n":"bat","v":3},{"n":"t","v":7}"#], "m.0.v"),
            ([#"{"channel":1,"type":"t","value":7}"#, #"{"channel":1,"type":"h","value":2}"#], "m.1.value"),
            ([#"{"ts":1797628700,"key":"t","v":7},{"ts":1797628701,"key":"h","v":2}"#], "m.v"),
            ([#"{"ts":1797628700,"measurement_id":1,"t":7}"#, #"{"ts":1797628701,"measurement_id":2,"t":7}"#], "m.t"),
            ([#"{"dataNo":1,"t":7}"#, #"{"dataNo":2,"t":7}"#], "m.0.t"),
        ] as [([String], String)])
    func anEntryStaysWithItsSeries(lists: [String], name: String) throws {
        #expect(try homes(lists) == [name: [7]])
        #expect(try homes([lists[0]] + lists.dropFirst().flatMap { [$0, $0, $0] }) == [name: [7]])
    }

    @Test func aReleasedSeriesGoesOnAlthoughTheFirstListIsShifted() throws {
        let existing = Set((0...2).map { "m.\($0).measurementValue" })
        #expect(
            try homes(["\(Self.battery),\(Self.own),\(Self.other)"], existing: existing) == [
                "m.0.measurementValue": [7]
            ])
        #expect(try homes([#"{"id":"a","t":7}"#, #"{"x":1},{"id":"a","t":7}"#], existing: ["m.0.t"]) == ["m.0.t": [7]])
    }
}
