package import Core
import CoreMetrics
package import Logging
package import Platform
package import Ports
import Synchronization
package import Telemetry
import Upkeep

/// The ingest role: drives `IngestCore` with this node's log, the owners and the store.
///
/// It makes no decisions. `step` passes an event to the core and performs the effects: client replies immediately, and
/// I/O (disk, owner, store) in child tasks of `run`, which report back with events.
package actor Ingest {
    var core: IngestCore
    let log: IngestLog
    let store: any ReadingStore
    /// The store, if the core may hold readings back from it.
    let holdingStore: (any HoldingStore)?
    let node: String
    nonisolated let clock: SystemClock
    let logger: Logger
    /// Resolves an owner's actor; throws if it is unreachable.
    let scoring: @Sendable (Owner) throws -> Scoring
    let copying: Copying
    /// Nil for the copy of a peer's log.
    let watch: StoreWatch?
    private var requests: [IngestCore.RequestID: (offer: IngestOffer, answer: @Sendable (AcceptError?) -> Void)] = [:]
    private var requestsCount: UInt64 = 0
    /// Bounded by the core, which has at most one append, read and commit in flight, and one call per owner.
    private let orders: AsyncStream<IngestCore.Effect>
    private let ordersInput: AsyncStream<IngestCore.Effect>.Continuation
    private nonisolated let inbox = Mutex(Inbox())
    private let wakes: AsyncStream<Void>
    private nonisolated let wakesInput: AsyncStream<Void>.Continuation
    private let ticker = IngestTicker()
    private var drainWaiters: [CheckedContinuation<Void, Never>] = []
    private var readyWaiters: [CheckedContinuation<Void, Never>] = []
    private let failed = Mutex<String?>(nil)
    /// A copy of the core's `busyFrom`, in microseconds; `Int64.max` stands for nil.
    private let busyFrom = Atomic<Int64>(.max)
    private let busyRetryAfterSeconds: Int
    /// A copy of the core's `hasKeeper`.
    let hasKeeper = Atomic(false)
    /// Whether `refusal` has refused a request since the last event.
    private let hasRefused = Atomic(false)
    /// Why the store is away; nil while it is not.
    var storeFailure: StoreError?
    /// The checkpoint's position at the last call of `condition`.
    var lookedAt: LogPosition?
    var training = TrainingWatch()
    var ownerWatch = OwnerWatch()
    /// Whether the log has refused an append for lack of room, and no room has been seen since.
    let diskFull = Atomic(false)
    let beforeCommit = Mutex<(@Sendable ([Instant]) async -> Void)?>(nil)
    /// The batches that the log has refused.
    package nonisolated let unlogged: AsyncStream<ReadingBatch>
    private let unloggedInput: AsyncStream<ReadingBatch>.Continuation
    /// When a refused transaction was last logged.
    var storeRefusedAt: Moment?
    var isLogFull = false
    /// Whether retiring the log failed for lack of room, so that this is logged once.
    var isRetirementStuck = false
    var backlogAge = BacklogAge()
    /// Whether the store has been told that it lacks held readings, and when the core last held any.
    var heldThrough: LogPosition?
    var heldAt: Moment?
    private var refusedAt: Moment?
    private var steppedAt: Moment?
    private var isStarted = false
    private var isStopped = false
    /// Whether `drain` should return without waiting.
    private var isImpatient = false

    /// A longer gap between two events, in microseconds, means that the process stood still.
    private static let pauseMax: Int64 = 2_000_000
    /// Maximum size of one log read, in bytes.
    package static let readBytesMax = 1 << 20
    /// Maximum number of refused batches that wait to be judged. Older ones give way.
    private static let unloggedMax = 64

    package init(
        log: IngestLog, store: any ReadingStore, node: String, limits: IngestLimits, clock: SystemClock,
        logger: Logger, copying: Copying = Copying(), storeGuard: StoreGuard? = nil,
        scoring: @escaping @Sendable (Owner) throws -> Scoring
    ) {
        self.log = log
        (self.store, holdingStore) = (store, limits.calmCommitDelay > 0 ? store as? any HoldingStore : nil)
        self.node = node
        self.clock = clock
        self.logger = logger
        self.scoring = scoring
        busyRetryAfterSeconds = limits.busyRetryAfterSeconds
        (self.copying, watch) = (copying, storeGuard?.watch)
        // A copy can be taken over several times, and owners expect the calls of one writer to be numbered in order.
        var random = SystemRandomNumberGenerator()
        core = IngestCore(
            log: log.found, writer: copying.takeover == nil ? log.life : WriterID(using: &random), node: node,
            limits: limits, copies: copying.policy, takeover: copying.takeover)
        (unlogged, unloggedInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(Self.unloggedMax))
        (orders, ordersInput) = AsyncStream.makeStream()
        (wakes, wakesInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Runs until `stop`. All of this role's I/O runs in child tasks.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.ticker.run { await self.tick() } }
            group.addTask { await self.previewAlways() }
            group.addTask { await self.askUnansweringOwners() }
            group.addTask {
                for await _ in self.wakes { await self.takeOffers() }
            }
            step(.tick)
            for await order in orders {
                group.addTask { await self.perform(order) }
            }
            group.cancelAll()
        }
        // Resume waiting callers after cancellation too, or they would hang.
        stop()
    }

    private func tick() -> Bool {
        // Only a commit shows that a store is back.
        if heldThrough != nil, storeFailure != nil || holdingStore?.isAwaited == true { step(.asked) }
        step(.tick)
        lookAtBacklog()
        return !isAtRest
    }

    private var isAtRest: Bool { requests.isEmpty && core.isAtRest }

    /// Returns when the batch is synced to this node's disk, and to a peer's if `--copies` asks for that. The node's own
    /// readings come this way, and their history does not wait for room: what they are derived from has waited.
    package func accept(_ batch: ReadingBatch, verdicts: VerdictBatch? = nil) async throws(AcceptError) {
        guard !isStopped else { throw .draining }
        let refusal = await withCheckedContinuation { continuation in
            step(.offered([enter(batch, verdicts, isPaced: false) { continuation.resume(returning: $0) }]))
        }
        if let refusal { throw refusal }
    }

    private func enter(
        _ batch: ReadingBatch, _ verdicts: VerdictBatch?, isPaced: Bool,
        answer: @escaping @Sendable (AcceptError?) -> Void
    ) -> IngestCore.Offer {
        requestsCount += 1
        let offer = IngestOffer(request: .init(requestsCount), batch: batch, verdicts: verdicts, isPaced: isPaced)
        requests[offer.request] = (offer, answer)
        return offer
    }

    /// Batches queued for this actor, so that one wake-up handles them all.
    private struct Inbox {
        var offers: [(batch: ReadingBatch, answer: @Sendable (AcceptError?) -> Void)] = []
        var isClosed = false
    }

    /// The callback form of `accept`.
    package nonisolated func offer(_ batch: ReadingBatch, answer: @escaping @Sendable (AcceptError?) -> Void) {
        let (isClosed, isFirst) = inbox.withLock { inbox in
            if !inbox.isClosed { inbox.offers.append((batch, answer)) }
            return (inbox.isClosed, inbox.offers.count == 1)
        }
        if isClosed {
            answer(.draining)
        } else if isFirst {
            wakesInput.yield()
        }
    }

    /// Why a batch would be refused now, determined without entering the actor.
    /// - Parameter waited: how long the request has already waited, in microseconds. It counts only while there is a
    ///   queue, so an idle or previously frozen node does not refuse because of it.
    package nonisolated func refusal(waited: Int64) -> AcceptError? {
        let from = busyFrom.load(ordering: .relaxed)
        guard from < .max, clock.moment.microseconds + waited >= from else { return nil }
        return refuseForOverload()
    }

    package nonisolated func refuseForOverload() -> AcceptError {
        hasRefused.store(true, ordering: .relaxed)
        return .overloaded(retryAfterSeconds: busyRetryAfterSeconds)
    }

    private func takeOffers() {
        let offers = inbox.withLock { exchange(&$0.offers, with: []) }
        guard !isStopped else {
            for offer in offers { offer.answer(.draining) }
            return
        }
        if !offers.isEmpty { step(.offered(offers.map { enter($0.batch, nil, isPaced: true, answer: $0.answer) })) }
    }

    /// - Parameter newest: called on the actor, so that concurrent callers cannot restore an older ring.
    package func adopt(_ newest: @Sendable () -> Ring) {
        step(.ring(newest()))
    }

    package func use(_ names: @Sendable () -> NameCatalogue) { core.use(names()) }

    /// Whether this node refuses readings, or did in the last `time` microseconds, so devices may only seem silent.
    package func refuses(within time: Int64) -> Bool {
        guard core.isRunning, !hasRefused.load(ordering: .relaxed) else { return true }
        return refusedAt.map { clock.moment.microseconds - $0.microseconds < time } ?? false
    }

    package var isRunning: Bool { core.isRunning }

    /// Why this node has stopped accepting readings, or nil. Health probes read it without waiting for the actor.
    package nonisolated var failure: String? { failed.withLock { $0 } }
    /// Whether the last transaction succeeded, or none is needed.
    package var isStoreReachable: Bool { storeFailure == nil }

    /// Returns once the log has been recovered and batches are accepted without delay.
    package func waitUntilRunning() async {
        guard !core.isRunning, core.logFailure == nil, !isStopped else { return }
        await withCheckedContinuation { readyWaiters.append($0) }
    }

    /// Stops accepting. Returns when all accepted readings are stored, or when `run` is stopped.
    package func drain() async {
        step(.drain)
        guard !core.isDrained, !isStopped, !isImpatient else { return }
        await withCheckedContinuation { drainWaiters.append($0) }
    }

    /// Lets `drain` return though not everything is stored.
    package func stopWaiting() {
        isImpatient = true
        resume(&drainWaiters)
    }

    /// Ends `run`. What is not stored yet stays in the log for the next start.
    package func stop() {
        isStopped = true
        busyFrom.store(.max, ordering: .relaxed)
        ordersInput.finish()
        wakesInput.finish()
        let offers = inbox.withLock { inbox in
            inbox.isClosed = true
            return exchange(&inbox.offers, with: [])
        }
        for offer in offers { offer.answer(.draining) }
        for request in requests.values { request.answer(.draining) }
        requests = [:]
        resume(&drainWaiters)
        resume(&readyWaiters)
    }

    // MARK: Driving the core

    package func step(_ event: IngestCore.Event) {
        if !exchange(&isStarted, with: true) { step(.started(log.found)) }
        let now = clock.moment
        if now.microseconds(since: exchange(&steppedAt, with: now) ?? now) > Self.pauseMax { core.wokeAt = now }
        for effect in core.handle(event, now: now) {
            switch effect {
            case .acknowledge(let accepted): answer(accepted, nil)
            case .refuse(let refused, let error): answer(refused, error)
            case .trim(let id, let position):
                watch?.saw(id, at: position)
                ordersInput.yield(effect)
            default: ordersInput.yield(effect)
            }
        }
        if !isAtRest { ticker.stir() }
        showHold(now)
        busyFrom.store(core.busyFrom?.microseconds ?? .max, ordering: .relaxed)
        hasKeeper.store(core.hasKeeper, ordering: .relaxed)
        if hasRefused.exchange(false, ordering: .relaxed) { refusedAt = clock.moment }
        if let failure = core.logFailure { failed.withLock { $0 = failure } }
        if core.isRunning || core.logFailure != nil { resume(&readyWaiters) }
        if core.isDrained { resume(&drainWaiters) }
    }

    private func answer(_ answered: [IngestCore.RequestID], _ refusal: AcceptError?) {
        if let refusal, refusal != .draining { refusedAt = clock.moment }
        for id in answered {
            guard let request = requests.removeValue(forKey: id) else { continue }
            request.answer(refusal)
            switch refusal {
            case .diskFull, .logFull, .logFailed, .noCopy:
                if request.offer.verdicts == nil { unloggedInput.yield(request.offer.batch) }
            case nil, .overloaded, .draining, .unfit: break
            }
        }
    }

    private func resume(_ waiters: inout [CheckedContinuation<Void, Never>]) {
        for waiter in exchange(&waiters, with: []) { waiter.resume() }
    }
}
