import Depth
import Testing

@Suite(.tags(.seeded)) struct SparkplugSeedTests {
    @Test func aValueMayBeMissingWithASignButIsNeverWrong() throws {
        var counts: [String: Int] = [:]
        for seed in Depth.seeds(quick: 4, deep: 400) {
            var world = try SparkplugWorld(seed: seed)
            let verdict = try world.run()
            if let first = verdict.faults.first {
                Issue.record("seed \(seed), first of \(verdict.faults.count): \(first)")
            }
            counts.merge(verdict.counts, uniquingKeysWith: +)
        }
        print("Sparkplug:", counts.map { "\($0) \($1)" }.sorted().joined(separator: ", "))
    }
}
