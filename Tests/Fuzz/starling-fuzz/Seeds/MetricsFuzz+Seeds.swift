extension MetricsFuzz: Seeded {
    static func seeds() -> [Seed] {
        let sample = message(2, fixed(1, Double(21.5).bitPattern), [0x10] + varint(1_799_999_999_000))
        let labels = [("__name__", "up"), ("instance", "press"), ("room", "a")]
        let first = message(1, labels.flatMap { message(1, text(1, $0), text(2, $1)) }, sample)
        let symbols = ["", "__name__", "level", "instance", "tank"].flatMap { text(4, $0) }
        let points = [1, 2].flatMap { (step: UInt64) in
            let attribute = message(7, text(1, "zone"), message(2, text(1, "a")))
            return message(
                1, fixed(2, 1_799_999_990 * 1_000_000_000), fixed(3, (1_799_999_995 + step) * 1_000_000_000),
                fixed(6, step), attribute)
        }
        let metrics =
            message(2, text(1, "parts"), message(7, points, [0x10, 2, 0x18, 1]))
            + message(2, text(1, "t"), message(5, points)) + message(2, text(1, "h"), message(9, points))
        let resource = message(1, message(1, text(1, "host.name"), message(2, text(1, "pi"))))
        let json = """
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"n","sum":{"isMonotonic":true,\
            "aggregationTemporality":1,"dataPoints":[{"asDouble":2,"startTimeUnixNano":"1799999990000000000",\
            "timeUnixNano":1799999999000000000,"attributes":[{"key":"k","value":{"intValue":"1"}}]}]}}]}]}]}
            """
        return [
            Seed("write-1", [0] + first),
            Seed("write-2", [1] + symbols + message(5, message(1, [1, 2, 3, 4]), sample)),
            Seed("otlp", [2] + message(1, resource, message(2, metrics))), Seed("otlp-json", [3] + Array(json.utf8)),
            Seed("snappy", [4] + varint(first.count) + [0xF0, UInt8(first.count - 1)] + first),
        ]
    }

    private static func fixed(_ field: Int, _ bits: UInt64) -> [UInt8] {
        varint(field << 3 | 1) + withUnsafeBytes(of: bits.littleEndian, Array.init)
    }

    private static func message(_ field: Int, _ parts: [UInt8]...) -> [UInt8] {
        varint(field << 3 | 2) + varint(parts.joined().count) + parts.joined()
    }

    private static func text(_ field: Int, _ text: String) -> [UInt8] { message(field, Array(text.utf8)) }
}
