extension MQTTFuzz: Seeded {
    private static func publish(_ topic: String, _ payload: String, isNew: Bool = true) -> [UInt8] {
        let body = [0, UInt8(topic.utf8.count)] + topic.utf8 + [0, 7] + (isNew ? [2, 0x0B, 5] : []) + payload.utf8
        let length = body.count < 128 ? [UInt8(body.count)] : [UInt8(body.count & 127 | 128), UInt8(body.count >> 7)]
        return [0x32] + length + body
    }

    private static func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] {
        (number < 16 ? [number << 3 | 2] : [number << 3 | 0x82, 1]) + [UInt8(bytes.count)] + bytes
    }

    /// A birth with a signed integer, properties, a float, a text and a template.
    private static var sparkplug: [UInt8] {
        let properties =
            field(1, Array("Quality".utf8)) + field(1, Array("engUnit".utf8)) + field(2, [0x18, 0xC0, 1])
            + field(2, field(8, [0x56]))
        let metrics: [[UInt8]] = [
            field(1, Array("bdSeq".utf8)) + [0x20, 4, 0x58, 3],
            field(1, [0x61]) + [0x10, 1, 0x20, 1, 0x50, 0xFF, 1] + field(9, properties),
            [0x10, 1, 0x28, 1, 0x18, 9, 0x65, 0, 0, 0x80, 0x3F], field(1, [0x62]) + field(15, Array("on".utf8)),
            field(1, [0x63]) + field(18, field(2, field(1, [0x64]) + [0x70, 1])),
        ]
        return [0x08, 0x80, 0xA0, 0xF1, 0xC2, 0xB1, 0x34, 0x18, 0] + metrics.flatMap { field(2, $0) }
    }

    /// The first byte selects the version with its lowest bit, and the size of the reads with the others.
    static func seeds() -> [Seed] {
        let start: [UInt8] = [9, 0x20, 6, 1, 0, 3, 0x21, 0, 10]
        let config = """
            {"~":"b","stat_t":"~/s","val_tpl":"{{ value_json.a['b'][0] | float }}","exp_aft":9,"dev_cla":"power",\
            "avty":[{"t":"~/on","pl_not_avail":0}],"dev":{"ids":["b"],"name":"B"}}
            """
        return [
            Seed(
                "answers", start + [0x90, 4, 0, 1, 0, 0x87, 0xB0, 4, 0, 2, 0, 0, 0x40, 2, 0, 3, 0xD0, 0, 0xE0, 1, 0x8E]),
            Seed("old", [2, 0x20, 2, 0, 0] + publish("a/sensor/b/state", "1.5", isNew: false) + [0x90, 3, 0, 1, 1]),
            Seed(
                "tasmota", start + publish("tele/a/SENSOR", #"{"Time":"2026-12-18T10:13:52Z","E":{"Power":[1,nan]}}"#)),
            Seed(
                "starling",
                start + publish("starling/a/data", #"[{"timestamp":1.8e9,"metrics":[{"type":"t","value":1}]}]"#)),
            Seed(
                "zigbee", start + publish("zigbee2mqtt/a/b", #"{"a\n":"ON","b":true}"#) + publish("a/status", "offline")
            ),
            Seed("sparkplug", [0] + sparkplug),
            Seed("pattern", start + publish("plant/a/b", #"{"value":"3","unit":"m","ts":1800000000000}"#)),
            Seed(
                "discovery",
                start + publish("homeassistant/sensor/b/t/config", config) + publish("b/s", #"{"a":{"b":[2]}}"#)
                    + publish("b/on", "0")),
        ]
    }
}
