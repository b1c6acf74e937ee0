import Core
import Ports
import Telemetry
import Testing

/// A logger sends its present reading, and minutes later a backlog that reaches no owner.
struct OvertakenTests {
    @Test(arguments: [(500, true), (590, false)] as [(Int64, Bool)], [false, true])
    func aBreachIsRecordedIfItOutlastedItsFor(breach: (endedAgo: Int64, isFault: Bool), restarts: Bool) {
        var owner = FaultBench(for: 30)
        owner.hear(4)
        owner.wait(1_000)
        owner.hear(4)
        owner.compare(for: 200)
        owner.store(9, ago: 600)
        owner.store(4, ago: breach.endedAgo)
        owner.stored.sort { $0.time < $1.time }
        let series = Series(device: SlotBench.device, metric: Metric(unchecked: "t"))
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models)
        if restarts { owner = owner.restarted(after: 10, for: 30) }
        owner.compare(for: 200)
        #expect(Set(owner.faults.map(\.value)) == (breach.isFault ? [9] : []))
    }
}
