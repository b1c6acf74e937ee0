import Formats
import Telemetry

/// Fuzzes bodies of the line protocol; the first byte selects the precision. Results must satisfy their invariants,
/// accepted readings must round-trip, and no input may spoil a good line that follows it.
enum LineFuzz: FuzzCheck {
    static let receivedAt = Instant(microseconds: 1_800_000_000_000_000)

    static func parse(_ bytes: UnsafeRawBufferPointer, _ precision: LinePrecision) -> ParsedReadings {
        var stamps = receivedAt.microseconds
        let parsed = LineParser(database: "db", precision: precision).parse(bytes, receivedAt: receivedAt) {
            stamps += 1
            return Instant(microseconds: stamps)
        }
        guard let parsed else { preconditionFailure("\(bytes.count) bytes are too many") }
        return parsed
    }

    static func escaped(_ text: String) -> [UInt8] {
        text.utf8.flatMap { ", =\\".utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] }
    }

    static func check(_ reading: Reading) {
        let (device, metric) = (reading.series.device.text, reading.series.metric.text)
        precondition(reading.value.isFinite && reading.value.bitPattern != (-0.0).bitPattern, "\(reading)")
        precondition(DeviceID(device) != nil && Metric(metric) != nil, "\(reading)")
        // The space protects a name that starts with a byte order mark.
        var line = Array(" ".utf8) + escaped(metric)
        line += Array(",device=".utf8) + escaped(device)
        line += " value=\(reading.value) \(reading.time.microseconds)".utf8
        let again = line.withUnsafeBytes { parse($0, .microsecond) }
        precondition(again.batch.count == 1 && again.batch[0] == reading, "\(reading) became \(again)")
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        let precision = LinePrecision.allCases[Int(first) % LinePrecision.allCases.count]
        let parsed = parse(rest, precision)
        precondition(
            parsed.errors.count <= parsed.rejected && parsed.errors.isEmpty == (parsed.rejected == 0), "\(parsed)")
        precondition(Set(parsed.batch.series).count == parsed.batch.series.count, "a series stands twice")
        for index in 0..<parsed.batch.count { check(parsed.batch[index]) }
        let longer = (Array(rest) + Array("\nlast value=1".utf8)).withUnsafeBytes { parse($0, precision) }
        precondition(longer.batch.values == parsed.batch.values + [1] && longer.errors == parsed.errors, "\(longer)")
    }
}
