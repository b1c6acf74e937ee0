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
        ("tele/a/STATE", #"{"UptimeSec":9,"POWER":"ON","Wifi":{"RSSI":70}}"#, ["a POWER=1.0", "a RSSI[Wifi]=70.0 %"]),
        ("oven/sensor/core_temperature/state", "181.5", ["oven core_temperature=181.5"]),
        ("oven/sensor/core_temperature/state", "nan", []),
        ("oven/binary_sensor/door/state", "ON", ["oven door=1.0"]),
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
    ]

    @Test(arguments: examples) func aMessageBecomesReadings(topic: String, payload: String, lines: [String]) throws {
        var interpreter = try Interpreter("plant/{device}/{type}", "site/{device}/{device}/#")
        let live = interpreter.read(topic, payload)
        #expect(live.lines == lines && live.fault == nil)
        #expect(interpreter.read(topic, payload, isRetained: true).samples == live.samples.filter { $0.time != nil })
    }

    @Test(arguments: ["0", "\"1970-01-01T00:00:04Z\"", "1897628700", "\"soon\""])
    func aWrongTimeIsReplacedAndCounted(time: String) throws {
        var interpreter = try Interpreter()
        let meaning = interpreter.read("starling/a/data", #"{"timestamp":\#(time),"metrics":[{"type":"t","value":1}]}"#)
        #expect(meaning.lines == ["a t=1.0"] && meaning.hasWrongTime)
    }

    @Test(arguments: [
        ("a/sensor/b/state", "0x10", MQTTReaderStatus.Count.unmapped), ("a/sensor/b/state", "21,5", .unmapped),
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
            rules.subscriptions(discovered: ["a/1/y", "b"], group: "g").map(\.text) == [
                "homeassistant/+/+/config", "homeassistant/+/+/+/config", "homeassistant/status", "$share/g/a/+/#",
                "$share/g/b",
            ])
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
