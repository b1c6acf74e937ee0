import Depth
import Testing

@testable import MQTT

@Suite(.tags(.seeded)) struct SparkplugSeedTests {
    @Test(arguments: [false, true], [false, true])
    func aValueMayBeMissingWithASignButIsNeverWrong(losesStore: Bool, hidesBirths: Bool) throws {
        var counts: [String: Int] = [:]
        for seed in Depth.seeds(quick: losesStore || hidesBirths ? 1 : 4, deep: 400) {
            var world = try SparkplugWorld(seed: seed, losesStore: losesStore, hidesBirths: hidesBirths)
            let verdict = try world.run()
            if let first = verdict.faults.first {
                Issue.record("seed \(seed), first of \(verdict.faults.count): \(first)")
            }
            counts.merge(verdict.counts, uniquingKeysWith: +)
        }
        print(
            "Sparkplug\(losesStore ? ", with a failing store" : "")\(hidesBirths ? ", with hidden births" : ""):",
            counts.map { "\($0) \($1)" }.sorted().joined(separator: ", "))
    }

    @Test func aDelayThatHidesAChangedClockLeavesAMark() throws {
        for seed in Depth.seeds(quick: 1, deep: 100) {
            var world = try SparkplugWorld(seed: seed, only: [.delay, .clockStep, .copy])
            let verdict = try world.run()
            if let first = verdict.faults.first { Issue.record("seed \(seed): \(first)") }
        }
    }

    @Test func copiesStallsAndDeviceBirthsLeaveNoNote() throws {
        for seed in Depth.seeds(quick: 1, deep: 20) {
            var world = try SparkplugWorld(seed: seed, only: [.copy, .stall, .deviceBirth])
            let (verdict, marks) = (try world.run(), world.judge.record.all)
            // A short stall makes a change late, which strikes the repetition after it.
            #expect(verdict.faults == [] && marks.allSatisfy { $0.kind == .strike }, "seed \(seed): \(marks)")
        }
    }

    @Test(
        arguments: Depth.choose(
            quick: [834_114],
            deep: [
                834_003, 834_114, 835_139, 835_555, 837_701, 838_215, 838_850, 838_873, 840_262, 841_230, 871_277,
                871_413, 874_410, 911_184, 911_202, 912_435, 981_657, 982_801, 1_000_475, 1_000_962,
                1_004_441,
            ]))
    func rareCoincidencesLeaveNoWrongValue(seed: Int) throws {
        var world = try SparkplugWorld(seed: UInt64(seed))
        #expect(try world.run().faults == [])
    }

    @Test(arguments: Depth.choose(quick: [983_565], deep: [983_565, 983_654, 1_010_163]))
    func rareCoincidencesWithAFailingStoreLeaveNoWrongValue(seed: Int) throws {
        var world = try SparkplugWorld(seed: UInt64(seed), losesStore: true)
        #expect(try world.run().faults == [])
    }
}
