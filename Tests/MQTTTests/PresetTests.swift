import Formats
import MQTTCore
import Ports
import Telemetry
import Testing

@testable import MQTT

struct PresetTests {
    static let examples: [(String, String, [String])] = [
        (
            "tele/hall/SENSOR",
            #"{"Time":"2026-12-18T10:13:52","DS18B20":{"Id":"01144A0CB2AA","Temperature":20.6},"TempUnit":"C"}"#,
            ["hall Temperature[DS18B20]=20.6 °C"]
        ),
        (
            "tele/press/SENSOR",
            #"{"Time":"2026-12-18T10:13:52","ENERGY":{"TotalStartTime":"2026-01-01T00:00:00","Total":12.3,"Power":750,"Voltage":231}}"#,
            ["press Total[ENERGY]=12.3 kWh", "press Power[ENERGY]=750.0 W", "press Voltage[ENERGY]=231.0 V"]
        ),
        (
            "tele/a/SENSOR", #"{"Time":"2026-12-18T10:00:00+01:00","S":{"X":nan,"Y":null,"Z":1}}"#,
            ["a Z[S]=1.0 2026-12-18T09:00:00.000Z"]
        ),
        ("tele/a/STATE", #"{"UptimeSec":9,"POWER":"ON","Wifi":{"RSSI":70}}"#, ["a POWER=ON", "a RSSI[Wifi]=70.0 %"]),
        ("oven/sensor/core_temperature/state", "181.5", ["oven core_temperature=181.5"]),
        ("oven/sensor/core_temperature/state", "nan", []),
        ("oven/binary_sensor/door/state", "ON", ["oven door=ON"]),
        (
            "plug/status/switch:0",
            #"{"id":0,"apower":98.3,"temperature":{"tC":40.1},"aenergy":{"total":5,"by_minute":[1],"minute_ts":9}}"#,
            [
                "plug apower[switch:0]=98.3 W", "plug temperature.tC[switch:0]=40.1 °C",
                "plug aenergy.total[switch:0]=5.0 Wh",
            ]
        ),
        (
            "zigbee2mqtt/barn/north",
            #"{"temperature":27.34,"linkquality":99,"last_seen":1797628700000,"update":{"a":1}}"#,
            ["barn/north temperature=27.34 °C", "barn/north linkquality=99.0"]
        ),
        ("zigbee2mqtt/bridge/info", #"{"a":1}"#, []), ("zigbee2mqtt/lamp/set", #"{"state":"ON"}"#, []),
        ("zigbee2mqtt/lamp/set/state", "ON", []), ("plug/status/sys", #"{"uptime":1}"#, []),
        ("meter/status/em:0", #"{"a_act_power":1}"#, ["meter a_act_power[em:0]=1.0 W"]),
        (
            "application/7/device/0101/event/up",
            #"{"time":"2026-12-18T15:15:00+00:00","fCnt":3,"object":{"a":{"b":2}}}"#,
            ["0101 a.b=2.0 2026-12-18T15:15:00.000Z"]
        ),
        (
            "v3/app1@ttn/devices/dev1/up",
            #"{"received_at":"2026-12-18T15:15:00.1Z","uplink_message":{"f_port":1,"decoded_payload":{"temperature":1.5}}}"#,
            ["dev1 temperature=1.5 2026-12-18T15:15:00.100Z"]
        ),
        (
            "starling/gate/data",
            #"[{"metrics":[{"type":"t","value":1}]},{"device_id":"b","timestamp":1797628700,"metrics":[{"type":"t","value":2}]}]"#,
            ["gate t=1.0", "b t=2.0 2026-12-18T21:18:20.000Z"]
        ),
        (
            "starling/a/data",
            "{\"metrics\":[{\"type\":\"t\",\"value\":1}]}\n{\"metrics\":[{\"type\":\"u\",\"value\":2}]}",
            ["a t=1.0", "a u=2.0"]
        ),
        ("plant/tank/level", " +3.50\r\n\0", ["tank level=3.5"]), ("plant/tank/pump", "false", ["tank pump=0.0"]),
        (
            "plant/tank/level", #"{"value":"3","unit":"m","ts":1797628700000}"#,
            ["tank level=3.0 m 2026-12-18T21:18:20.000Z"]
        ),
        ("plant/tank/flow", #"{"in":1,"out":[2]}"#, ["tank flow.in=1.0", "tank flow.out.0=2.0"]),
        ("site/north/7/a/b", "1", ["north/7 a.b=1.0"]),
        ("a/sensor/b/state", "21,5", ["a b=21.5"]), ("plant/a/t", "20.6 °C", ["a t=20.6 °C"]),
        ("plant/a/door", "OPEN", ["a door=OPEN"]), ("zigbee2mqtt/a", #"{"mode":"heat","model":"TH"}"#, ["a mode=heat"]),
        ("tele/a/SENSOR", #"{"ENERGY":{"Power":[5,6]}}"#, ["a Power[ENERGY,1]=5.0 W", "a Power[ENERGY,2]=6.0 W"]),
        ("a/tele/SENSOR", #"{"S":{"X":1}}"#, ["a X[S]=1.0"]), ("tasmota/a/tele/STATE", #"{"Heap":9}"#, ["a Heap=9.0"]),
        ("tasmota/tele/a/SENSOR", #"{"S":{"X":1}}"#, ["a X[S]=1.0"]), ("a/tele/INFO1", #"{"X":1}"#, []),
        ("shellies/a/relay/0/power", "7", ["a power[relay:0]=7.0 W"]), ("shellies/a/relay/0", "on", ["a relay[0]=on"]),
        ("shellies/a/sensor/temperature", "4.25", ["a temperature=4.25"]), ("shellies/a/relay/0/command", "on", []),
        ("a/events/rpc", #"{"params":{"ts":1,"switch:0":{"id":0,"apower":8}}}"#, ["a apower[switch:0]=8.0 W"]),
        ("homeassistant/sensor/oven/state", "180", ["oven state=180.0"]),
        ("homeassistant/binary_sensor/starling_oven/state", "off", []),
        (
            "collectd/pi/cpu-0/percent-idle", "1797628700.5:98\0",
            ["pi cpu_percent[0,idle]=98.0 2026-12-18T21:18:20.500Z"]
        ),
        ("collectd/pi/load/load", "N:1:U:3", ["pi load[1]=1.0", "pi load[3]=3.0"]),
        (
            "v3/a/devices/a/up",
            #"{"uplink_message":{"decoded_payload":{"t":"-4.10","history":[{"timestamp":1797628700,"t":-18}]}}}"#,
            ["a t=-4.1", "a t=-18.0 2026-12-18T21:18:20.000Z"]
        ),
        (
            "plant/a/s", #"[{"id":"x","ts":1797628700,"t":1},{"id":"y","ts":1797628700,"t":2}]"#,
            ["a s.x.t=1.0 2026-12-18T21:18:20.000Z", "a s.y.t=2.0 2026-12-18T21:18:20.000Z"]
        ),
        ("plant/a/s", #"[{"id":"x","ts":1797628700,"type":"leak"}]"#, ["a s.x.type=leak 2026-12-18T21:18:20.000Z"]),
        ("plant/a/s", #"[{"name":"y","t":2},{"name":"x","t":1}]"#, ["a s.y.t=2.0", "a s.x.t=1.0"]),
        ("plant/a/s", #"{"t":{"value":4,"unit":"°F"}}"#, ["a s.t.value=4.0 °F"]),
        ("plant/a/error_code", "6A", ["a error_code=6A"]), ("plant/a/fault", "E101", ["a fault=E101"]),
        ("plant/a/current", "6A", ["a current=6.0 A"]), ("plant/a/error_code", "6", ["a error_code=6.0"]),
        ("a/status/switch:0", #"{"errors":["overtemp"]}"#, ["a errors.0[switch:0]=overtemp"]),
        ("a/status/switch:0", #"{"errors":[]}"#, ["a errors.0[switch:0]=none"]),
    ]

    @Test(arguments: examples) func aMessageBecomesReadings(topic: String, payload: String, lines: [String]) throws {
        var interpreter = try Interpreter("plant/{device}/{type}", "site/{device}/{device}/#")
        let live = interpreter.read(topic, payload)
        #expect(live.lines == lines && live.fault == nil)
        var next = try Interpreter("plant/{device}/{type}", "site/{device}/{device}/#")
        let retained = next.read(topic, payload, isRetained: true)
        #expect(retained.samples == [] && retained.possibleRepeats == live.samples)
    }

    @Test(arguments: ["0", "\"1970-01-01T00:00:04Z\"", "1897628700", "\"soon\""])
    func aWrongTimeIsReplacedAndCounted(time: String) throws {
        var interpreter = try Interpreter()
        let meaning = interpreter.read("starling/a/data", #"{"timestamp":\#(time),"metrics":[{"type":"t","value":1}]}"#)
        #expect(meaning.lines == ["a t=1.0"] && meaning.values.hasWrongTime)
    }

    @Test(arguments: [
        ("a/sensor/b/state", "0x10", MQTTReaderStatus.Count.unmapped), ("a/sensor/b/state", "1,234", .unmapped),
        ("tele/a/SENSOR", #"{"a":"#, .unreadable), ("tele/a/SENSOR", String(repeating: "[", count: 9_999), .unreadable),
        ("a/status/other", #"{"uptime":1}"#, .unmapped), ("tele//SENSOR", #"{"a":1}"#, .unmapped),
        ("starling/a/data", "21.5", .unreadable), ("application/7/device/1/event/up", #"{"data":"AQ=="}"#, .unmapped),
    ])
    func whatIsNotUnderstoodHasAReason(topic: String, payload: String, count: MQTTReaderStatus.Count) throws {
        var interpreter = try Interpreter()
        let meaning = interpreter.read(topic, payload)
        #expect(meaning.lines == [] && meaning.fault?.count == count)
    }

    @Test(arguments: [
        ("tele/a/LWT", "Offline", false), ("a/status", "offline", false), ("a/online", "false", false),
        ("zigbee2mqtt/a/availability", #"{"state":"offline"}"#, false), ("plant/a/availability", "online", true),
        ("a/tele/LWT", "Offline", false), ("shellies/a/online", "false", false),
        ("starling/a/availability", "offline", false),
    ])
    func availabilityNamesItsDevice(topic: String, payload: String, isOnline: Bool) throws {
        var interpreter = try Interpreter("plant/{device}/{type}")
        #expect(interpreter.read(topic, payload, isRetained: true).availability == [DeviceID(unchecked: "a"): isOnline])
    }

    @Test(arguments: ["tasmotta", "a/{dev}/{type}", "a/x{device}", "a/#/{device}", "a+/{device}", "$share/g/{device}"])
    func aBadPatternIsNamed(pattern: String) {
        let error = #expect(throws: MQTTSettingsError.self) { try TopicRules([pattern]) }
        #expect(error?.description.contains(pattern) == true)
    }

    @Test func coveredFiltersAreLeftOutAndDiscoveryIsNotShared() throws {
        let rules = try TopicRules(["a/{device}/x", "a/{device}/#", "homeassistant"])
        #expect(
            rules.subscriptions(discovered: ["a/1/y", "b"], share: .some(group: "g")).map(\.text) == [
                "homeassistant/+/+/config", "homeassistant/+/+/+/config", "homeassistant/status", "$share/g/a/+/#",
                "$share/g/b",
            ])
    }

    @Test func theQualityOfALinkIsOnlyStored() throws {
        var interpreter = try Interpreter()
        let samples = interpreter.read("tele/a/STATE", #"{"Heap":25,"POWER":"ON","Wifi":{"Channel":6}}"#).samples
        #expect(samples.map(\.labels.role) == [.stored, nil, .stored])
    }

    @Test func aDateIsOnlyStoredAndADurationIsWatched() throws {
        var interpreter = try Interpreter()
        let samples = interpreter.read("zigbee2mqtt/a", #"{"lightning_time":1797628700,"cycle_time":90}"#).samples
        #expect(samples.map(\.labels.role) == [.stored, nil])
    }

    @Test func aCachedStateIsNoNews() throws {
        var interpreter = try Interpreter()
        func read(_ device: String, _ value: Int, seen: Int) -> [Int] {
            let meaning = interpreter.read(
                "zigbee2mqtt/" + device, #"{"t":\#(value),"last_seen":\#(1_797_628_800 - seen)}"#)
            return [meaning.samples.count, meaning.possibleRepeats.count]
        }
        #expect([read("a", 1, seen: 2), read("a", 1, seen: 2), read("a", 2, seen: 2)] == [[1, 0], [0, 0], [1, 0]])
        // The clock of this gateway is slow, and its device is alive.
        #expect(
            [read("b", 1, seen: 900), read("b", 1, seen: 890), read("b", 2, seen: 890)] == [[0, 1], [1, 0], [0, 0]])
    }

    @Test func aSleeperIsKnownByItsNapsAndLosesThemWhenItStaysAwake() {
        var sleepers = Sleepers()
        let device = DeviceID(unchecked: "shed")
        func wake(at start: Int64, for length: Int64) -> Bool {
            sleepers.hear(device, Moment(microseconds: start))
            return sleepers.fallsAsleep(device, Moment(microseconds: start + length))
        }
        #expect((0..<8).map { wake(at: $0 * 100, for: 5) } == [false, false, false, false, false, false, true, true])
        var next = Sleepers()
        next.adopt(sleepers.changes.filter(\.value).map(\.key))
        let isKnown = next.fallsAsleep(device, Moment(microseconds: 0))
        #expect(isKnown)
        #expect(!wake(at: 800, for: 500) && sleepers.changes == [device: false])
    }

    @Test(arguments: [
        ("v3/a", "no reason given", "--mqtt-topics ttn"), ("a", "quota exceeded", "only the presets"),
        ("a", "not authorized", "ACL"),
    ])
    func theAdviceFitsTheRefusal(granted: String, reason: String, advice: String) {
        let troubles = RefusalAdvice.troubles(of: [
            .init(granted, isGranted: true, refusal: nil), .init("b", isGranted: false, refusal: reason),
        ])
        #expect(troubles.count == 1 && troubles[0].contains(advice) && troubles[0].contains("ACL") == (advice == "ACL"))
    }

    @Test func anAddressKeepsItsPasswordToItself() throws {
        let address = try BrokerAddress("mqtt://me:s%40cret@[::1]")
        #expect(address.password == "s@cret" && address.host == "::1" && "\(address)" == "mqtt://[::1]:1883")
        for text in [
            "mqtt://me:se/cret@b", "mqtt://me:se#cret@b", "mqtt://me:cret@b?x=1", "mqtts://me:cret@b?sslrootcert=/no",
        ] {
            let error = #expect(throws: MQTTSettingsError.self) { try BrokerAddress(text) }
            #expect(error?.description.contains("cret") == false)
        }
    }
}
