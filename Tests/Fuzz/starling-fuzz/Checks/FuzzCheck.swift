/// What must hold for every input of a decoder. Both `starling-fuzz` and `CorpusTests` compile this folder
/// (docs/develop/fuzzing.md).
protocol FuzzCheck: Sendable {
    /// Traps if the input violates an invariant.
    static func run(_ bytes: UnsafeRawBufferPointer)
}

enum FuzzChecks {
    private static let all: [any FuzzCheck.Type] = [
        BlockFuzz.self, CallFuzz.self, DatagramFuzz.self, FrameFuzz.self, GzipFuzz.self, HTTPFuzz.self, LineFuzz.self,
        LogFuzz.self, MQTTFuzz.self, MetricsFuzz.self, ModelFuzz.self, ReadingFuzz.self, StateFuzz.self, TableFuzz.self,
        TextFuzz.self,
    ]

    /// A check's name is also that of its folder in `Tests/Fuzz/Corpus`.
    static let byName = Dictionary(uniqueKeysWithValues: all.map { (String(describing: $0), $0) })
}

extension UnsafeRawBufferPointer {
    /// Splits off the first byte, which selects how to treat the rest. Nil for empty input.
    func divided() -> (first: UInt8, rest: UnsafeRawBufferPointer)? {
        guard let first else { return nil }
        return (first, UnsafeRawBufferPointer(rebasing: self[1...]))
    }
}
