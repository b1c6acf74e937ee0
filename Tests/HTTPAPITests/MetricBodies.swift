/// Writes the bodies of remote write and OTLP without the code under test.
enum Proto {
    static func varint(_ value: UInt64) -> [UInt8] {
        value < 0x80 ? [UInt8(value)] : [UInt8(value & 0x7F) | 0x80] + varint(value >> 7)
    }

    static func number(_ field: UInt64, _ value: Int64) -> [UInt8] { varint(field << 3) + varint(UInt64(value)) }

    static func double(_ field: UInt64, _ value: Double) -> [UInt8] {
        varint(field << 3 | 1) + withUnsafeBytes(of: value.bitPattern.littleEndian, Array.init)
    }

    static func message(_ field: UInt64, _ parts: [UInt8]...) -> [UInt8] {
        varint(field << 3 | 2) + varint(UInt64(parts.joined().count)) + parts.joined()
    }

    static func text(_ field: UInt64, _ text: String) -> [UInt8] { message(field, Array(text.utf8)) }

    /// A Snappy block of literals only.
    static func snappy(_ bytes: [UInt8]) -> [UInt8] {
        varint(UInt64(bytes.count))
            + stride(from: 0, to: bytes.count, by: 60).flatMap { start in
                let part = bytes[start...].prefix(60)
                return [UInt8(part.count - 1) << 2] + part
            }
    }

    /// A time series of remote write 1.0 with one sample, `age` seconds before the fake node's clock.
    static func series(_ name: String, _ labels: [String: String], _ value: Double, age: Int64 = 1) -> [UInt8] {
        let all = labels.merging(["__name__": name]) { $1 }.flatMap { message(1, text(1, $0.key), text(2, $0.value)) }
        return message(1, all, sample(value, age: age))
    }

    static func sample(_ value: Double, age: Int64 = 1) -> [UInt8] {
        message(2, double(1, value), number(2, (1_795_359_845 - age) * 1_000))
    }
}

/// An export of one metric of the host `pi` in OTLP's JSON.
func otlpJSON(_ data: String) -> String {
    """
    {"resourceMetrics":[{"resource":{"attributes":[{"key":"host.name","value":{"stringValue":"pi"}}]},
    "scopeMetrics":[{"metrics":[{"name":"parts","unknown":[1],\(data)}]}]}]}
    """
}

/// A rising sum with one point. Times are seconds before the fake node's clock.
func otlpSum(_ value: Int, age: Int, startAge: Int, temporality: Int = 2) -> String {
    otlpJSON(
        """
        "sum":{"aggregationTemporality":\(temporality),"isMonotonic":true,"dataPoints":[{"asInt":"\(value)",
        "timeUnixNano":"\(1_795_359_845 - age)000000000","startTimeUnixNano":"\(1_795_359_845 - startAge)000000000"}]}
        """)
}
