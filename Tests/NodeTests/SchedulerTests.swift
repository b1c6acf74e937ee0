import Core
import Foundation
import Logging
import Node
import Platform
import Ports
import Simulation
import Synchronization
import Telemetry
import Testing
import Upkeep

@Suite(.timeLimit(.minutes(2))) struct SchedulerTests {
    /// An in-memory lease keeper that can simulate outages.
    private final class MemoryKeeper: LeaseKeeper {
        let holder = Mutex<LeaseOwner?>(nil)
        let isAway = Mutex(false)
        let asked = Mutex(0)

        func perform(_ request: LeaseRequest) async throws(LeaseKeeperError) -> LeaseAnswer {
            asked.withLock { $0 += 1 }
            guard !isAway.withLock({ $0 }) else { throw LeaseKeeperError("away") }
            return holder.withLock { holder in
                switch request.operation {
                case .acquire:
                    guard holder == nil else { return .refused }
                    holder = request.owner
                    return .granted
                case .renew: return holder == request.owner ? .granted : .refused
                case .release:
                    guard holder == request.owner else { return .refused }
                    holder = nil
                    return .granted
                }
            }
        }

        func close() async {}
    }

    /// A cluster that is always healthy.
    private struct WellFlock: PrunedFlock {
        func report() async -> FleetReport {
            FleetReport(members: [FleetReport.Member(name: "n0", incarnation: 1, state: .alive(backlog: 0))])
        }
        func settle(_ report: FleetReport) async -> [String] { [] }
        func forget(_ tombstones: [Tombstone]) async {}
        func lines(ofDeleting device: DeviceID) -> [JournalEntry] { [] }
    }

    /// Keeps what was logged.
    private struct Memory: LogHandler {
        final class Lines: Sendable {
            let lines = Mutex<[String]>([])
            func count(_ part: String) -> Int { lines.withLock { $0.count { $0.contains(part) } } }
        }

        let lines: Lines
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.trace
        subscript(metadataKey key: String) -> Logger.MetadataValue? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            lines.lines.withLock { $0.append("\(event.level) \(event.message) \(event.metadata ?? [:])") }
        }
    }

    private struct Setting {
        let keeper: MemoryKeeper
        let store = MemoryStore()
        let lines = Memory.Lines()
        let scheduler: Scheduler

        /// - Parameter now: nil is the machine's clock.
        init(
            _ name: String, ttl: Int64 = 3_000_000, keeper: MemoryKeeper = MemoryKeeper(),
            now: (@Sendable () -> Moment)? = nil
        ) {
            self.keeper = keeper
            let memory = Memory(lines: lines)
            let clock = SystemClock()
            scheduler = Scheduler(
                settings: Scheduler.Settings(
                    holder: name,
                    rules: PruneRules(
                        period: 1_000_000, inactiveAfter: 2_000_000, deleteAfter: nil, retention: nil),
                    limits: LeaseLimits(ttl: ttl)),
                keeper: keeper, store: store, flock: WellFlock(), life: WriterID(7), seed: 7,
                now: now ?? { clock.continuousMoment }, logger: Logger(label: name) { _ in memory })
        }

        /// Polls on a dedicated thread, because spinning tasks would starve the other tests.
        func wait(_ isWanted: @escaping @Sendable () -> Bool) async {
            await withCheckedContinuation { continuation in
                Thread.detachNewThread {
                    while !isWanted() { poll(nil, 0, 5) }
                    continuation.resume()
                }
            }
        }
    }

    /// A clock that advances one second on each `step`.
    private final class VirtualTime: Sendable {
        private let microseconds = Mutex<Int64>(0)
        var now: Moment { Moment(microseconds: microseconds.withLock { $0 }) }
        func step() -> Moment {
            Moment(
                microseconds: microseconds.withLock {
                    $0 += 1_000_000
                    return $0
                })
        }
    }

    /// An outage of ten virtual minutes (2,000 lease periods) logs one line and starts no run.
    @Test func aKeeperThatIsAwayIsOneLine() async throws {
        let time = VirtualTime()
        let stepped = Setting("n0", ttl: 300_000) {
            time.step()
        }
        stepped.keeper.isAway.withLock { $0 = true }
        let run = Task { await stepped.scheduler.run() }
        await stepped.wait { time.now.microseconds > 600_000_000 }
        #expect(stepped.keeper.asked.withLock { $0 } > 100)
        #expect(stepped.lines.count("does not answer: nothing is pruned") == 1)
        #expect(stepped.lines.lines.withLock { $0.count } == 1)
        #expect(stepped.store.content.withLock { $0.pruning.runs }.isEmpty)
        #expect(stepped.scheduler.token == nil)
        #expect(stepped.scheduler.keeperTrouble == "away")
        stepped.keeper.isAway.withLock { $0 = false }
        // On this clock, an answer that a tick overtakes is late, so the trouble may come and go again.
        await stepped.wait { stepped.lines.count("answers again") > 0 && stepped.scheduler.keeperTrouble == nil }
        run.cancel()
        await run.value
    }

    @Test func aLeaderThatIsFencedStepsDownAndSaysSo() async throws {
        // The lease is long enough not to expire on a busy machine.
        let setting = Setting("n0", ttl: 60_000_000)
        let run = Task { await setting.scheduler.run() }
        await setting.wait { setting.scheduler.token == FencingToken(1) }
        await setting.wait { setting.store.content.withLock { $0.pruning.runs }.count == 1 }
        _ = setting.store.content.withLock { $0.pruning.elect("another") }
        // The scheduler's next write is fenced. It reacquires the lease and gets the newest token.
        setting.store.content.withLock {
            $0.pruning.virtualTime = $0.pruning.virtualTime.advanced(byMicroseconds: 2_000_000)
        }
        await setting.wait { setting.scheduler.token == FencingToken(3) }
        #expect(setting.lines.count("refused by the store") == 1)
        run.cancel()
        await run.value
    }

    /// Another node that uses a different lease keeps being elected while this one holds its own.
    @Test func twoLeasesAreToldOnceAndFightEverMoreSeldom() async throws {
        // The lease is long enough not to expire on a busy machine.
        let setting = Setting("n0", ttl: 60_000_000)
        let run = Task { await setting.scheduler.run() }
        for round in 0..<5 {
            await setting.wait { setting.scheduler.token == FencingToken(UInt64(2 * round + 1)) }
            _ = setting.store.content.withLock { $0.pruning.elect("another") }
            setting.store.content.withLock {
                $0.pruning.virtualTime = $0.pruning.virtualTime.advanced(byMicroseconds: 2_000_000)
            }
        }
        await setting.wait { setting.scheduler.token != FencingToken(9) }
        #expect(setting.lines.count("refused by the store") == Scheduler.refusedTermsTold)
        #expect(setting.lines.count("the same --lease") == 1)
        run.cancel()
        await run.value
    }

    /// Runs are scheduled by the store's clock, regardless of which node led before.
    @Test func oneRunAPeriodAcrossTerms() async throws {
        let keeper = MemoryKeeper()
        let setting = Setting("n0", keeper: keeper)
        let run = Task { await setting.scheduler.run() }
        await setting.wait { setting.store.content.withLock { $0.pruning.runs }.count == 1 }
        for round in 2...5 {
            // The lease is revoked, and the next term begins within the same period.
            keeper.holder.withLock { $0 = nil }
            let token = FencingToken(UInt64(round))
            // On a busy machine the lease may also run out, which adds a term.
            await setting.wait { setting.scheduler.token.map { $0 >= token } ?? false }
            #expect(setting.store.content.withLock { $0.pruning.runs }.count == round - 1)
            setting.store.content.withLock {
                $0.pruning.virtualTime = $0.pruning.virtualTime.advanced(byMicroseconds: 1_000_000)
            }
            await setting.wait { setting.store.content.withLock { $0.pruning.runs }.count == round }
        }
        run.cancel()
        await run.value
    }

    @Test func aLeaverReleasesTheLease() async throws {
        let keeper = MemoryKeeper()
        let setting = Setting("n0", keeper: keeper)
        let run = Task { await setting.scheduler.run() }
        await setting.wait { setting.scheduler.token != nil }
        await setting.scheduler.leave()
        #expect(keeper.holder.withLock { $0 } == nil)
        #expect(setting.scheduler.token == nil)
        await run.value
    }

    @Test func aStoreThatIsAwayEndsTheTermForAnother() async throws {
        let setting = Setting("n0")
        setting.store.content.withLock { $0.isAway = true }
        let run = Task { await setting.scheduler.run() }
        await setting.wait { setting.lines.count("a pruner run failed") == 1 }
        setting.store.content.withLock { $0.isAway = false }
        await setting.wait { setting.scheduler.token != nil }
        run.cancel()
        await run.value
    }
}
