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
}
