import Core
import CoreMetrics
package import Logging
import Pipeline
import Platform
package import Ports
import Synchronization
package import Telemetry
package import Upkeep

/// The scheduler role: competes for the pruner's lease and runs the pruner while holding it.
///
/// It drives `LeaseCore`. All I/O runs in child tasks of `run`, which report back with events. The lease decides which
/// node tries to prune; the store's fencing token decides whose writes succeed (docs/develop/decisions/0015).
package actor Scheduler {
    package struct Settings: Sendable {
        /// This node's name, displayed as the leader's.
        package var holder: String
        package var rules: PruneRules
        package var limits: LeaseLimits

        package init(holder: String, rules: PruneRules, limits: LeaseLimits) {
            self.holder = holder
            self.rules = rules
            self.limits = limits
        }
    }

    enum Order: Sendable {
        case ask(LeaseRequest)
        case lead(term: UInt64)
    }

    let settings: Settings
    let store: any PruneStore
    let flock: any PrunedFlock
    let logger: Logger
    private let keeper: any LeaseKeeper
    private let now: @Sendable () -> Moment
    /// Additional work for the leader after each run.
    let afterRun: @Sendable () async -> Void
    private var core: LeaseCore
    private let orders: AsyncStream<Order>
    private let ordersInput: AsyncStream<Order>.Continuation
    private var leaveWaiters: [CheckedContinuation<Void, Never>] = []
    private var hasLeft = false
    /// The lease backend's most recent error.
    private var lastFailure: LeaseKeeperError?
    private nonisolated let leading = Mutex<FencingToken?>(nil)
    private nonisolated let trouble = Mutex<String?>(nil)
    /// The number of consecutive terms cut short because the store fenced this node.
    var refusedTerms = 0
    /// Whether the store is failing, so that this is logged once.
    var isStoreStuck = false
    /// Why the last run was blocked, so that this is logged once.
    var waitsFor: String?

    /// The longest a leader sleeps before rechecking its leadership, in microseconds.
    static let lookPeriod: Int64 = 250_000
    /// At rest, a wait of so many microseconds may end a second late.
    static let restingMin: Int64 = 10_000_000
    /// The delay after a failed run, in microseconds.
    static let retryPause: Int64 = 1_000_000
    /// Time spent removing pruned devices' readings after a run, in microseconds. Flushes remove the rest.
    static let sweepAfterRun: Int64 = 2_000_000
    /// Consecutive fenced terms before warning about mismatched leases. Each further term doubles the delay before
    /// requesting a token, up to `refusedPauseMax` microseconds.
    package static let refusedTermsTold = 3
    static let refusedPauseMax: Int64 = 64_000_000
    /// A term that lasts this long counts as uncontested.
    static let peacefulTerm = Duration.seconds(300)
    /// Consecutive failed runs before stepping down, since another node may be able to reach the store.
    static let failuresMax = 5

    /// - Parameters:
    ///   - life: identifies this process run. Random at every start, like `seed`.
    ///   - now: a monotonic clock that includes system sleep.
    package init(
        settings: Settings, keeper: any LeaseKeeper, store: any PruneStore, flock: any PrunedFlock, life: WriterID,
        seed: UInt64, now: @escaping @Sendable () -> Moment, logger: Logger,
        afterRun: @escaping @Sendable () async -> Void = {}
    ) {
        self.settings = settings
        self.keeper = keeper
        self.store = store
        self.flock = flock
        self.now = now
        self.afterRun = afterRun
        self.logger = logger
        core = LeaseCore(life: life, seed: seed, limits: settings.limits)
        (orders, ordersInput) = AsyncStream.makeStream()
    }

    /// The newest token of this node while it leads; nil while it does not.
    package nonisolated var token: FencingToken? { leading.withLock { $0 } }

    /// The lease backend's current error; nil while it answers.
    package nonisolated var keeperTrouble: String? { trouble.withLock { $0 } }

    /// Runs until it has left or is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.tickAlways() }
            step(.started)
            for await order in orders {
                switch order {
                case .ask(let request): group.addTask { await self.ask(request) }
                case .lead(let term): group.addTask { await self.lead(in: term) }
                }
            }
            group.cancelAll()
        }
        end()
        await keeper.close()
    }

    private func tickAlways() async {
        let limits = settings.limits
        while await Metronome.pause(for: .microseconds(limits.tickInterval), mayRest: token != nil && limits.mayRest) {
            step(.tick)
        }
    }

    private func ask(_ request: LeaseRequest) async {
        do throws(LeaseKeeperError) {
            step(.answered(request.number, try await keeper.perform(request)))
        } catch {
            lastFailure = error
            step(.failed(request.number))
        }
    }

    /// Releases the lease and stops competing for it. Returns when the release has succeeded or failed.
    package func leave() async {
        step(.leave)
        guard !hasLeft else { return }
        await withCheckedContinuation { leaveWaiters.append($0) }
    }

    /// Resumes all waiting callers and finishes the streams.
    private func end() {
        hasLeft = true
        leading.withLock { $0 = nil }
        ordersInput.finish()
        for waiter in leaveWaiters { waiter.resume() }
        leaveWaiters = []
    }

    // MARK: Driving the core

    func step(_ event: LeaseCore.Event) {
        for effect in core.handle(event, now: now()) {
            switch effect {
            case .ask(let request): ordersInput.yield(.ask(request))
            case .elected(let term): ordersInput.yield(.lead(term: term.number))
            case .ended(let reason): stopLeading(because: reason)
            case .keeperChanged(let answers): note(keeperAnswers: answers)
            case .left: end()
            }
        }
    }

    func mayAct(in term: UInt64) -> Bool { core.mayAct(inTerm: term, now: now()) }

    /// - Returns: false if the term is over already.
    func startLeading(with token: FencingToken, in term: UInt64) -> Bool {
        guard mayAct(in: term) else { return false }
        leading.withLock { $0 = token }
        NodeMetrics.leads.record(1)
        logger.notice("this node leads the pruner", metadata: ["fencing_token": "\(token)"])
        return true
    }

    private func stopLeading(because reason: LeaseCore.End) {
        guard
            let token = leading.withLock({ leading in
                defer { leading = nil }
                return leading
            })
        else { return }
        NodeMetrics.leads.record(0)
        logger.notice(
            "this node no longer leads the pruner",
            metadata: ["fencing_token": "\(token)", "reason": "\(reason.words)"])
    }

    private func note(keeperAnswers: Bool) {
        guard !keeperAnswers else {
            trouble.withLock { $0 = nil }
            return logger.notice("the pruner's lease backend answers again")
        }
        let reason = lastFailure?.description ?? "no answer in time"
        trouble.withLock { $0 = reason }
        logger.warning(
            """
            the pruner's lease backend does not answer: nothing is pruned until it does; everything else keeps \
            running
            """,
            metadata: ["reason": "\(reason)"])
    }
}

extension LeaseCore.End {
    var words: String {
        switch self {
        case .ranOut: "the lease could not be renewed in time"
        case .taken: "the lease expired or another node holds it"
        case .steppedDown: "it stepped down"
        case .left: "it stops"
        }
    }
}
