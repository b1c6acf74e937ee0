import Core
import Ports
import Simulation
import Synchronization
import Telemetry
import Testing
import Upkeep

/// Single pruner runs and the conditions that block deletion. `PruneWorld` checks invariants across many runs.
@Suite struct PrunerTests {
    /// A fake cluster that returns a preset report.
    private final class SetFlock: PrunedFlock {
        let told = Mutex(FleetReport(members: [SetFlock.member()]))

        static func member(
            _ name: String = "n0", _ state: FleetReport.Member.State = .alive(backlog: 0)
        ) -> FleetReport.Member { FleetReport.Member(name: name, incarnation: 1, state: state) }

        func report() async -> FleetReport { told.withLock { $0 } }
        func settle(_ report: FleetReport) async -> [String] { [] }
        func forget(_ tombstones: [Tombstone]) async {}
        func lines(ofDeleting device: DeviceID) -> [JournalEntry] { [] }
        func set(_ members: [FleetReport.Member], orphaned: UInt64? = 0) {
            told.withLock { $0 = FleetReport(members: members, orphaned: orphaned) }
        }
    }

    private struct Bench {
        let store = MemoryStore()
        let flock = SetFlock()
        var pruner: Pruner

        init(_ silent: Int, of count: Int, retention: Int64? = nil, rules: PruneRules? = nil) async throws {
            let token = try await store.elect("n0")
            store.content.withLock { content in
                content.pruning.virtualTime = Instant(microseconds: 1_000_000_000)
                for number in 0..<count {
                    let heard = Instant(microseconds: number < silent ? 900_000_000 : 1_000_000_000)
                    content.pruning.devices[DeviceID(unchecked: "d\(number)")] = .init(lastHeard: heard, readings: 1)
                }
            }
            let rules =
                rules
                ?? PruneRules(
                    period: 1_000_000, inactiveAfter: 10_000_000, deleteAfter: 20_000_000, retention: retention)
            pruner = Pruner(rules, store, flock, token) { true }
        }

        /// Runs the pruner some seconds later, after the `live` devices have reported.
        mutating func run(hearing live: Range<Int> = 0..<0, after seconds: Int64 = 1) async throws -> Pruner.Outcome {
            store.content.withLock { content in
                content.pruning.virtualTime = content.pruning.virtualTime.advanced(byMicroseconds: seconds * 1_000_000)
                for number in live { content.pruning.hear(DeviceID(unchecked: "d\(number)")) }
            }
            return try await pruner.run()
        }

        var ticksCount: Int { store.content.withLock { $0.pruning.ticks.count } }
    }

    private static func waiting(_ outcome: Pruner.Outcome) -> Waiting? {
        if case .waited(let waiting) = outcome { waiting } else { nil }
    }

    @Test func aStoreThatCannotSayWhatIsOrphanedStopsTheRun() async throws {
        var bench = try await Bench(0, of: 4)
        bench.flock.set([SetFlock.member()], orphaned: nil)
        let waiting = try #require(Self.waiting(try await bench.run(hearing: 0..<4)))
        #expect(waiting.reason.contains("the store cannot say") && waiting.approval.ifAny == nil)
        #expect(bench.ticksCount == 0)
        bench.flock.set([SetFlock.member()])
        #expect(try await bench.run(hearing: 0..<4) == .done(PruneCounts()))
    }

    /// After a full outage devices have had no time to report, so the pruner waits without asking for approval.
    @Test func aFreshStartAsksForNoApproval() async throws {
        var bench = try await Bench(3, of: 4)
        for _ in 0..<10 {
            let waiting = try #require(Self.waiting(try await bench.run(hearing: 3..<4)))
            #expect(waiting.reason.hasPrefix("the flock has just begun to listen") && waiting.approval.ifAny == nil)
            #expect(try await bench.store.approve() == nil)
        }
        let waiting = try #require(Self.waiting(try await bench.run(hearing: 3..<4)))
        #expect(waiting.reason.hasPrefix("more than half of the devices fell silent"))
        #expect(try await bench.store.approve() == waiting)
    }

    /// A growing backlog must neither move the tick backwards nor be mistaken for a clock change.
    @Test func aBacklogThatGrowsWritesNoTick() async throws {
        var bench = try await Bench(0, of: 4)
        _ = try await bench.run(hearing: 0..<4)
        let before = bench.ticksCount
        bench.flock.set([SetFlock.member("n0", .alive(backlog: 1_500_000))])
        #expect(try await bench.run(hearing: 0..<4) == .done(PruneCounts()))
        #expect(bench.ticksCount == before)
        bench.flock.set([SetFlock.member()])
        #expect(try await bench.run(hearing: 0..<4) == .done(PruneCounts()))
        #expect(bench.ticksCount == before + 1)
    }

    @Test func oldReadingsThatCannotBeDroppedKeepNoSilentDevice() async throws {
        var bench = try await Bench(0, of: 4, retention: 1)
        bench.store.content.withLock { $0.pruning.dropFailure = StoreError(.unavailable, "out of locks") }
        var deleted = 0
        for _ in 0..<60 {
            guard case .done(let counts) = try await bench.run(hearing: 1..<4) else { continue }
            #expect(counts.dropFailure == "out of locks" && counts.description.contains("out of locks"))
            deleted += counts.deleted
        }
        #expect(deleted == 1)
    }

    @Test func retentionGoesOnWhileThePrunerWaits() async throws {
        var bench = try await Bench(3, of: 4, retention: 5_000_000)
        for _ in 0..<3 { #expect(Self.waiting(try await bench.run(hearing: 3..<4)) != nil) }
        let cutOffs = bench.store.content.withLock { $0.pruning.cutOffs }
        #expect(cutOffs.map(\.microseconds) == [996_000_000, 997_000_000, 998_000_000])
    }

    @Test func aClockThatIsAYearAheadDropsNoMoreUnderAnyLeader() async throws {
        var bench = try await Bench(0, of: 4, retention: 5_000_000)
        for seconds: Int64 in [1, 31_536_000, 1] { _ = try await bench.run(hearing: 0..<4, after: seconds) }
        let rules = PruneRules(period: 1_000_000, inactiveAfter: 10_000_000, deleteAfter: nil, retention: 5_000_000)
        bench.pruner = Pruner(rules, bench.store, bench.flock, try await bench.store.elect("n1")) { true }
        _ = try await bench.run(hearing: 0..<4)
        let cutOffs = bench.store.content.withLock { $0.pruning.cutOffs }
        #expect(cutOffs.map { $0.microseconds / 1_000_000 } == [996, 1_003, 1_004, 1_005])
    }

    @Test func aReturningMemberLosesApproval() async throws {
        var bench = try await Bench(0, of: 4)
        let (here, gone) = (SetFlock.member(), SetFlock.member("n1", .dead))
        bench.flock.set([here, gone])
        #expect(Self.waiting(try await bench.run(hearing: 0..<4))?.reason.hasPrefix("n1 is dead") == true)
        #expect(try await bench.store.approve() != nil)
        #expect(try await bench.run(hearing: 0..<4) == .done(PruneCounts()))
        bench.flock.set([here, SetFlock.member("n1")])
        #expect(try await bench.run(hearing: 0..<4) == .done(PruneCounts()))
        #expect(try await bench.store.audit(limit: 1).map(\.decision) == [.revoke])
        bench.flock.set([here, gone])
        #expect(Self.waiting(try await bench.run(hearing: 0..<4))?.reason.hasPrefix("n1 is dead") == true)
    }

    private static let defaults = PruneRules(
        period: 60_000_000, inactiveAfter: 60_000_000, deleteAfter: 604_800_000_000, retention: nil)

    @Test func newDevicesStopThePrunerButNeedNoApprovalForADay() async throws {
        var bench = try await Bench(0, of: 4, rules: Self.defaults)
        for seconds: Int64 in [60, 60, 3_600, 82_800] {
            let waiting = try #require(Self.waiting(try await bench.run(after: seconds)))
            #expect(waiting.approval.ifAny == nil)
        }
        #expect(Self.waiting(try await bench.run(after: 3_600))?.approval.heardThrough != nil)
        #expect(bench.ticksCount == 0)
    }

    @Test func aSlowPlantIsLeftAloneUntilItIsCutOff() async throws {
        var bench = try await Bench(0, of: 4, rules: Self.defaults)
        bench.store.content.withLock { content in
            for device in Array(content.pruning.devices.keys) {
                content.pruning.devices[device]?.usualInterval = 300_000_000
            }
        }
        for _ in 1..<15 { #expect(try await bench.run(after: 60) == .done(PruneCounts())) }
        #expect(Self.waiting(try await bench.run(after: 60))?.approval.heardThrough != nil)
    }
}
