import Blocks
import Telemetry

extension BlockFuzz: Seeded {
    /// The format's number and the checksum, which the fuzzer adds itself.
    private static let sealBytes = 5

    static func seeds() -> [Seed] {
        func seed(_ name: String, _ count: Int64, _ make: (Int64) -> StoredReading) -> Seed {
            let readings = (0..<count).map(make)[...]
            return Seed(name, [0] + BlockCodec().encode(readings, head: BlockHead(of: readings)).dropFirst(sealBytes))
        }
        return [
            seed("steady", 200) { StoredReading(series: 1, time: $0 * 1_000_000, value: Double($0 % 7) / 4) },
            seed("short", 5) { StoredReading(series: 1, time: $0 * $0, value: $0 == 3 ? 1 / 3 : 2.5, score: 0.123) },
            seed("bits", 4) { StoredReading(series: 1, time: $0 * 1_000, value: Double(Float($0) / 7)) },
            seed("many-series", 9) { StoredReading(series: $0 * 3, time: 5, value: Double($0), isLate: $0 > 4) },
            seed("anomalies", 6) {
                StoredReading(
                    series: 2, time: $0, value: 1, score: 0.75, model: $0, result: $0 % 2 == 0 ? .anomaly : .learning,
                    reason: $0 % 2 == 0 ? "too warm" : nil)
            },
            Seed("readings", [1, 0, 2, 4, 1, 4, 200, 3, 66, 6, 9]),
        ]
    }
}
