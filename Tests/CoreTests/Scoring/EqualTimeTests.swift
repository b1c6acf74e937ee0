import Core
import Ports
import Telemetry
import Testing

/// A device's clock counts whole seconds, and its value changes faster.
struct EqualTimeTests {
    @Test(arguments: [[4, 9], [9, 4], [9, 4, 9], [4, 9, 4]] as [[Double]], [false, true])
    func theLastValueHolds(values: [Double], restarts: Bool) {
        var owner = FaultBench(for: 300)
        for value in values { #expect(owner.hear(value)?.isLate == false) }
        owner.stored.sort { $0.value < $1.value }
        owner.compare(for: 100)
        if restarts { owner = owner.restarted(after: 10, for: 300) }
        owner.compare(for: 300)
        owner.hear(4)
        owner.compare(for: 100)
        #expect(Set(owner.faults.map(\.value)) == (values.last == 9 ? [9] : []))
    }

    @Test func briefBreachesDoNotAddUp() {
        var owner = FaultBench(for: 30)
        for _ in 0..<9 {
            for value in [4.0, 9, 4] { owner.hear(value) }
            owner.compare(for: 20)
        }
        #expect(owner.faults.isEmpty)
    }

    @Test func aSearchForMissedReadingsKeepsTheOrderThatTheOwnerSaw() {
        var owner = FaultBench(for: 30)
        owner.hear(4)
        owner.wait(10)
        owner.store(5, ago: 5)
        for value in [9.0, 4] { owner.hear(value) }
        owner.stored.sort { ($0.time, $0.value) < ($1.time, $1.value) }
        owner.wait(60)
        owner.hear(4)
        owner.compare(for: 100)
        #expect(owner.faults.isEmpty)
    }

    @Test(arguments: [[4, 9], [9, 4]] as [[Double]]) func aBreachHoldsIfNobodySawTheOrder(values: [Double]) {
        var owner = FaultBench(for: 30)
        owner.hear(4)
        owner.wait(10)
        for value in values { owner.store(value) }
        owner.compare(for: 100)
        #expect(Set(owner.faults.map(\.value)) == [9])
    }

    @Test(arguments: [ScoreResult.unscored, .normal]) func aBreachThatMissedTheOwnerHolds(result: ScoreResult) {
        var owner = FaultBench(for: 30)
        owner.hear(4)
        owner.store(9, result)
        let series = Series(device: SlotBench.device, metric: Metric(unchecked: "t"))
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models, at: owner.time())
        owner.wait(60)
        #expect(owner.faults.map(\.value) == (result == .unscored ? [9] : []))
    }

    @Test(arguments: [false, true]) func anImportOrAReplayedLogReplacesNothing(isImport: Bool) {
        var owner = FaultBench(for: 30)
        owner.hear(4, ago: 1)
        owner.offset += isImport ? 600 : -1
        #expect(owner.hear(5, ago: isImport ? 601 : 0, isHistory: isImport)?.isLate == true)
        #expect(owner.slot.takeChanged(atMost: 9).map(\.value) == [4])
    }
}
