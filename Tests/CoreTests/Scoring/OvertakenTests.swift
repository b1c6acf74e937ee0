import Core
import Detection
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
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models, at: owner.time())
        if restarts { owner = owner.restarted(after: 10, for: 30) }
        owner.compare(for: 200)
        #expect(Set(owner.faults.map(\.value)) == (breach.isFault ? [9] : []))
    }

    private let series = Series(device: SlotBench.device, metric: Metric(unchecked: "t"))

    @Test func aLateThawOutlivesTheOwnerThatJudgedIt() {
        var owner = FaultBench(for: 30)
        owner.hear(4)
        owner.compare(for: 200)
        var next = owner.restarted(after: 10, for: 30)
        #expect(owner.hear(9, ago: 9_000)?.priority != nil)
        owner.hear(4, ago: 8_000)
        next.stored = owner.stored
        OvertakenReadings.take(next.stored, of: series, into: &next.slot, next.models, at: next.time())
        #expect(!OvertakenReadings.areKept(of: series, in: next.slot))
        var last = next.restarted(after: 10, for: 30)
        #expect(OvertakenReadings.areKept(of: series, in: next.slot))
        last.compare(for: 200)
        #expect(last.faults.map(\.provenEnd) == [owner.time(ago: 8_000)])
    }

    @Test(arguments: [false, true]) func anImportThatGoesLiveRaisesNothing(hadLimit: Bool) {
        var owner = FaultBench(for: 0)
        let limits = owner.models.limits
        if !hadLimit { owner.models.limits = LimitIndex() }
        owner.hear(9, ago: 9_000, isHistory: true)
        owner.hear(4, ago: 8_000, isHistory: true)
        owner.hear(4)
        owner.models.limits = limits
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models, at: owner.time())
        owner.compare(for: 200)
        #expect(owner.faults == [])
    }

    @Test func aLostThawFromAfterAnImportIsRecorded() {
        var owner = FaultBench(for: 0)
        owner.hear(4, ago: 9_000, isHistory: true)
        owner.hear(4)
        owner.store(9, ago: 5_000, .anomaly)
        owner.store(4, ago: 4_000, .normal)
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models, at: owner.time())
        owner.compare(for: 200)
        #expect(Set(owner.faults.map(\.value)) == [9])
    }

    @Test func aLateReadingInAPastBreachKeepsItsStart() {
        var owner = FaultBench(for: 0)
        let start = owner.time()
        for value in Array(repeating: 9.0, count: 8) + [4] {
            owner.hear(value)
            owner.compare(for: 600)
        }
        owner.hear(10, ago: 900)
        owner.compare(for: 200)
        #expect(Set(owner.faults.filter { $0.provenEnd != nil }.map(\.limitSince)) == [start])
    }

    @Test func aRestartForgetsNoneOfManyLateThaws() {
        var owner = FaultBench(for: 0)
        owner.hear(4)
        for ago in stride(from: Int64(80_000), to: 1_000, by: -1_000) {
            owner.hear(9, ago: ago)
            owner.hear(4, ago: ago - 500)
        }
        owner.compare(for: 200)
        owner = owner.restarted(after: 0, for: 0)
        let end = owner.time(ago: 80_100)
        owner.hear(4, ago: 80_100)
        owner.compare(for: 200)
        #expect(owner.faults.first?.provenEnd == end)
    }

    /// A door opens while the owner is out of reach. It reads the store's note, but the door reports before it compares.
    @Test(arguments: [0, 3_600] as [Int64], [false, true])
    func aNewerBreachIsRecordedIfTheSeriesReportsFirst(stepBack: Int64, readsAfterTheReport: Bool) {
        var owner = FaultBench(for: 0)
        for _ in 0..<40 {
            owner.compare(for: 60)
            owner.hear(4)
        }
        owner.wait(20)
        owner.store(9)
        let opened = owner.time()
        owner.offset -= stepBack
        if !readsAfterTheReport { readNote(of: opened...opened, &owner) }
        owner.wait(40)
        owner.hear(4)
        if readsAfterTheReport { readNote(of: opened...opened, &owner) }
        owner.compare(for: 200)
        #expect(Set(owner.faults.map(\.value)) == [9])
    }

    /// Each note has a breach from before those that wait already.
    @Test func noBreachBeforeAStepGivesWayToOthers() {
        var owner = FaultBench(for: 0)
        owner.hear(4)
        owner.offset -= 36_000
        owner.wait(60)
        owner.hear(4)
        for count in 1...Int64(8) {
            let ago = -30_000 + count * 1_000
            owner.store(Double(10 + count), ago: ago)
            owner.store(4, ago: ago - 100)
            readNote(of: owner.time(ago: ago)...owner.time(ago: ago - 100), &owner)
        }
        owner.compare(for: 600)
        #expect(Set(owner.faults.map(\.value)) == Set((11...18).map(Double.init)))
    }

    private func readNote(of span: ClosedRange<Instant>, _ owner: inout FaultBench) {
        guard let times = OvertakenReadings.times(within: span, of: series, in: owner.slot, owner.models) else {
            return
        }
        let points = owner.stored.filter { times.contains($0.time) }
        OvertakenReadings.take(points, of: series, into: &owner.slot, owner.models, at: owner.time())
    }
}
