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

    @Test(
        arguments: Depth.choose(
            quick: [834_114],
            deep: [
                834_003, 834_114, 835_139, 835_555, 837_701, 838_215, 838_850, 838_873, 840_262, 841_230, 871_277,
                871_413, 874_410, 911_184, 911_202, 912_435,
            ]))
    func rareCoincidencesLeaveNoWrongValue(seed: Int) throws {
        var world = try SparkplugWorld(seed: UInt64(seed))
        #expect(try world.run().faults == [])
    }
}
