import Formats
import Telemetry

/// Fuzzes bodies of remote write and OTLP; the first byte selects the protocol. Every accepted reading must be valid.
enum MetricsFuzz: FuzzCheck {
    static let receivedAt = Instant(microseconds: 1_800_000_000_000_000)

    static func varint(_ value: Int) -> [UInt8] {
        value < 0x80 ? [UInt8(value)] : [UInt8(value & 0x7F) | 0x80] + varint(value >> 7)
    }

    /// A Snappy block of literals, so that mutations reach the message inside.
    static func packed(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        varint(bytes.count)
            + stride(from: 0, to: bytes.count, by: 60).flatMap { start in
                let part = bytes[start...].prefix(60)
                return [UInt8(part.count - 1) << 2] + part
            }
    }

    static func parse(_ bytes: UnsafeRawBufferPointer, as kind: UInt8) throws -> ParsedReadings {
        switch kind {
        case 0, 1:
            try packed(bytes).withUnsafeBytes {
                try RemoteWriteParser(kind == 0 ? .first : .second).parse($0, receivedAt: receivedAt) { receivedAt }
            }
        case 2, 3:
            try OTLPParser(kind == 2 ? .protobuf : .json, rates: SumRates()).parse(bytes, receivedAt: receivedAt) {
                receivedAt
            }
        default: try RemoteWriteParser(.first).parse(bytes, receivedAt: receivedAt) { receivedAt }
        }
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided(), let parsed = try? parse(rest, as: first % 5) else { return }
        precondition(parsed.errors.isEmpty == (parsed.rejected == 0), "\(parsed)")
        precondition(Set(parsed.batch.series).count == parsed.batch.series.count, "a series stands twice")
        for index in 0..<parsed.batch.count {
            let reading = parsed.batch[index]
            precondition(
                reading.value.isFinite && reading.time.microseconds(since: receivedAt) <= 300_000_000, "\(reading)")
            precondition(DeviceID(reading.series.device.text) != nil && Metric(reading.series.metric.text) != nil)
        }
    }
}
