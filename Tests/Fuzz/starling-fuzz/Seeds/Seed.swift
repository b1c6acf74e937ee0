/// An input that a fuzzer starts from, made by the program's own encoders.
struct Seed {
    /// Seeds must be small, because most mutations of a large one are irrelevant.
    static let bytesMax = 4_096

    /// The seed's file name under `Tests/Fuzz/Corpus`.
    let name: String
    let bytes: [UInt8]

    init(_ name: String, _ bytes: [UInt8]) {
        self.name = name
        self.bytes = bytes
    }

    init(_ name: String, _ text: String) {
        self.init(name, Array(text.utf8))
    }
}

/// Separate from `FuzzCheck`, so that `CorpusTests` need not compile the seeds.
protocol Seeded {
    static func seeds() throws -> [Seed]
}
