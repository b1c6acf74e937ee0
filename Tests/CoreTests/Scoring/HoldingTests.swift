import Core
import Ports
import Telemetry
import Testing

struct HoldingTests {
    @Test(arguments: [("2m", 120), ("20m", 1_200)] as [(String, Int64)])
    func aSensorIsSilentOnceItsValueNoLongerHolds(text: String, seconds: Int64) {
        var owner = FaultBench(for: 0)
        owner.names = owner.names.applying([NameEntry(SlotBench.device, .holdsFor(Metric(unchecked: "t")), text)])
        for _ in 0..<20 {
            owner.wait(60)
            owner.hear(4)
        }
        owner.wait(seconds - 5)
        #expect(owner.silences.isEmpty)
        owner.wait(15)
        #expect(owner.silences.count == 1)
    }

    @Test func aSetPointHoldsInAFormulaAndAnErrorGivesNoResult() throws {
        var bench = try DerivedTests.Bench()
        for minute in Int64(0)..<600 {
            let time = Instant(microseconds: (1_800_000_000 + 60 * minute) * 1_000_000)
            let values = [("a", minute == 500 ? -127 : 20)] + (minute == 0 ? [("b", 5.0)] : [])
            let readings = values.map { Reading(series: DerivedTests.series($0), time: time, value: $1) }
            bench.log = [ReadingBatch(receivedAt: time, readings: readings)]
            bench.drain()
        }
        let sums = bench.stored.keys.filter { $0.series == DerivedTests.series("sum") }.map(\.value)
        // The second row may still wait for its other operand.
        #expect(Set(sums) == [25] && (598...599).contains(sums.count))
    }

    @Test(arguments: [0, 10_000, -10_000] as [Int64]) func anOperandThatSeemedASetPointHasItsRowsReplaced(offset: Int64)
        throws
    {
        let derived = DerivedTests()
        var bench = try DerivedTests.Bench()
        let seconds: [Int64] = [120, 180, 240, 300, 360, 420, 430]
        for name in ["a", "b"] { derived.send(name, [60], to: &bench) }
        derived.send("a", seconds, to: &bench)
        derived.send("b", seconds, offset: offset, to: &bench)
        #expect(Set(derived.sums(in: bench)).isSuperset(of: seconds.map { 2 * $0 }))
        let outdated = bench.queue.takeLate().outdated[DerivedTests.series("sum")]
        #expect(outdated == Instant(microseconds: 120_000_000 + offset)...Instant(microseconds: 430_000_000))
    }
}
