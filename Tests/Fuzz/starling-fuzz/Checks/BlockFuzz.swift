import Blocks
import Telemetry

/// Fuzzes the blocks of the embedded store. An even first byte makes the rest a block's sections, with the checksum
/// repaired. An odd one makes it the times, values and scores of readings.
enum BlockFuzz: FuzzCheck {
    static func bits(_ readings: [StoredReading]) -> [[UInt64]] {
        readings.map { reading in
            [reading.series, reading.time, reading.model].map { UInt64(bitPattern: $0) } + [
                reading.value.bitPattern, reading.score.bitPattern, UInt64(reading.result.rawValue),
                reading.isLate ? 1 : 0,
            ] + (reading.reason?.utf8.map(UInt64.init) ?? [.max])
        }
    }

    static func checkRoundTrip(_ readings: [StoredReading]) {
        let codec = BlockCodec()
        let again = try? codec.readings(of: codec.encode(readings[...]))
        precondition(again.map(bits) == bits(readings), "encoded and decoded, \(readings) are others")
    }

    static func readings(in bytes: UnsafeRawBufferPointer) -> [StoredReading] {
        var (input, all): (ByteReader, [StoredReading]) = (ByteReader(bytes), [])
        while let kind = try? input.readUInt8(), let time = try? input.readSignedVarint(),
            let number = try? input.readSignedVarint(), all.count < BlockCodec.readingsMax
        {
            let value = kind & 1 == 0 ? Double(number) / 100 : Double(bitPattern: UInt64(bitPattern: number))
            guard value.isFinite else { continue }
            all.append(
                StoredReading(
                    series: Int64(kind >> 6), time: time, value: value, score: value,
                    result: kind & 2 == 0 ? .normal : .anomaly))
        }
        all.sort { $0.precedes($1) }
        return all.indices.filter { $0 == 0 || all[$0 - 1].precedes(all[$0]) }.map { all[$0] }
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        guard first % 2 == 0 else { return checkRoundTrip(readings(in: rest)) }
        let (codec, block) = (BlockCodec(), BlockCodec.sealed(rest))
        block.withUnsafeBytes { _ = try? codec.head(of: BlockCodec.Sections($0)) }
        if let readings = try? codec.readings(of: block) { checkRoundTrip(readings) }
    }
}
