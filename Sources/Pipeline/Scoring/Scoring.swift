package import Core
import CoreMetrics
package import Detection
package import Distributed
package import Logging
package import Platform
package import Ports
package import Telemetry
package import Transport

/// The scoring role: drives the `SlotCore`s of this node's slots and answers queries about their state.
///
/// It is a distributed actor, so an origin calls it the same way locally and remotely. `score` never calls a peer, so
/// two nodes cannot deadlock.
package distributed actor Scoring {
    package typealias ActorSystem = ClusterActorSystem

    var slots = SlotTable()
    package var models: ModelRegistry
    let store: any ReadingStore & SilenceStore & FaultStore & ModelStore
    let clock: SystemClock
    let logger: Logger
    var trainAgainAt = Moment(microseconds: .min)
    var waits = CallWaits()
    /// The revision of the store's models that are loaded here.
    package internal(set) var modelsRevision: UInt64?
    /// Signals the node to run `trainReady`. Repeated signals are coalesced.
    package let trainingOrders: AsyncStream<Void>
    package let trainingWakes: AsyncStream<Void>.Continuation
    var loading = StateLoading()
    /// Signals the node to run `StateLoading`. Repeated signals are coalesced.
    package let warmOrders: AsyncStream<Void>
    let warmWakes: AsyncStream<Void>.Continuation
    /// Slots that are to be pulled or offered; wakes the node to run `handOver`.
    var handOver = HandOver()
    package let handOverOrders: AsyncStream<Void>
    let handOverWakes: AsyncStream<Void>.Continuation
    var openWaiters: [CheckedContinuation<Void, Never>] = []
    var isStopped = false
    var pending: [SlotCore.Ticket: PendingCall] = [:]
    private var ticketsCount: UInt64 = 0
    var rota = SlotRota()
    var saving = StateSaving()
    var isFlushing = false
    var flushWaiters: [CheckedContinuation<Void, Never>] = []
    /// The store's deletion count at the last check, and the earliest time of the next.
    var deletionsKnown: Int64?
    /// The devices that the store has shown as retired, and when to look whether one is back.
    var retired: (devices: Set<DeviceID>, dueAt: Moment) = ([], Moment(microseconds: .min))
    var deletionsDueAt = Moment(microseconds: .min)
    /// How many times slot state has arrived from other owners.
    var giftsCount: UInt64 = 0
    /// Devices silent for more microseconds than this are omitted from `latest`.
    let inactiveAfter: Int64
    /// Whether devices send to this node. If not, silences are not reported.
    let listens: Bool
    /// Hidden devices that an operator restored, and when.
    var shown = ShownDevices()
    var feed = LiveFeed()
    var silences = SilenceLog()
    package var faults = FaultLog()
    package internal(set) var names = NameCatalogue()
    package var deriving = Deriving()
    var lookout = Lookout()
    var cues = CueWatch()
    var families = PeerWatch(.family)
    var labelled = PeerWatch(.labelled)
    /// Increases with every event that may change the result of `latest`.
    private(set) var changes: UInt64 = 1
    /// The rows of the active devices and those of all, in that order, while clients ask for them.
    var fleetRows: [FleetRows?] = [nil, nil]

    /// Maximum number of rows per flush.
    package static let flushRowsMax = 20_000

    package init(
        store: any ReadingStore & SilenceStore & FaultStore & ModelStore, clock: SystemClock,
        wallClock: LocalClock = .utc, acceptAfter: Duration? = nil, inactiveAfter: Duration, listens: Bool = true,
        logger: Logger,
        actorSystem: ClusterActorSystem
    ) {
        self.actorSystem = actorSystem
        self.inactiveAfter = inactiveAfter.microseconds
        self.listens = listens
        self.store = store
        self.clock = clock
        self.logger = logger
        models = ModelRegistry()
        models.clock = wallClock
        models.acceptAfter = acceptAfter?.microseconds
        (trainingOrders, trainingWakes) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        (warmOrders, warmWakes) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        (handOverOrders, handOverWakes) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Scores a call's readings, each only once even if the call is retried.
    ///
    /// A reading after its metric's training set waits for the first model, while other calls go on.
    package distributed func score(_ call: ScoreCall) async throws -> ScoreReply {
        if !call.history.isEmpty { try await prepare(forHistory: call) }
        return ScoreReply(try await names.formulas.isEmpty ? judge(call) : Deriving.score(call, on: self))
    }

    func judge(_ call: ScoreCall) async throws -> ScoreAnswer {
        Metronome.stir()
        var call = call
        call.arrivedAt = clock.instant
        CueRounds.take(call, on: self)
        ticketsCount &+= 1
        let ticket = SlotCore.Ticket(ticketsCount)
        defer { pending[ticket] = nil }
        var verdicts = VerdictBatch(reserving: call.count)
        var judged: [ScoreCall.Part] = []
        judged.reserveCapacity(call.parts.count)
        var isPending = false
        var places = call.parts.indices  // A slice of the parts crashes the optimiser of Swift 6.3.
        var (rest, now): (ScoreCall.Part?, Moment) = (nil, clock.moment)
        while let next = rest.take() ?? places.popFirst().map({ slots.approach(part: $0, of: call) }) {
            if !isPending, scoreIfOpen(call, next, now, into: &verdicts) {
                let (done, left) = next.split(after: verdicts.count - next.readings.lowerBound)
                if !done.readings.isEmpty { judged.append(done) }
                guard !left.readings.isEmpty else { continue }
                rest = left
                try await waitForModels(of: call)
                now = clock.moment
                continue
            }
            for effect in handle(.score(ticket, call, next), in: next.slot) {
                switch effect {
                // A cold slot can open at once.
                case .reply(ticket, _, let given) where !isPending:
                    for verdict in given { verdicts.append(verdict) }
                    judged.append(next)
                // Slots that this call woke continue to warm up.
                case .refuse(ticket, _): throw ScoringError.overloaded(next.slot)
                case .moved(ticket, _, _) where !isPending:
                    isPending = true
                    pending[ticket] = PendingCall(call, judged, verdicts)
                    perform(effect)
                default: perform(effect)
                }
            }
            // Slow path for slots that are warming up: assemble the reply part by part from here on.
            if !isPending, verdicts.count < next.readings.upperBound {
                isPending = true
                pending[ticket] = PendingCall(call, judged, verdicts)
            }
        }
        let answer = isPending ? try await answer(to: ticket) : ScoreAnswer(verdicts: verdicts)
        NodeMetrics.count(answer.verdicts)
        let told = lookout.settle(call) { slot(of: $0) }
        if feed.isWatched(clock.moment), answer.moved.isEmpty { feed.note(call, answer.verdicts, but: told) }
        if !models.awaited.isEmpty { trainingWakes.yield() }
        // The next call of an import may go to another owner, which must find this one's models in the store.
        if !call.history.isEmpty { try await waitForModels(of: call) }
        return answer
    }

    private func scoreIfOpen(
        _ call: ScoreCall, _ part: ScoreCall.Part, _ now: Moment, into verdicts: inout VerdictBatch
    ) -> Bool {
        let index = Int(part.slot.number)
        guard
            let ended = slots[index].scoreIfOpen(
                call, part, now: now, models: &models, awaitsModels: waits.mayWait(call),
                reply: { verdicts.append($0) })
        else { return false }
        noteChange(in: index)
        for end in ended { hearAgain(end) }
        if slots[index].hasFaults { noticeFaults(in: index) }
        return true
    }

    /// Call this after anything that may change a slot's rows in `latest`.
    func noteChange(in slot: Int) {
        changes &+= 1
        for kind in fleetRows.indices { fleetRows[kind]?.invalidate(slot: slot) }
    }

    /// A model gives its metric's rows their expected ranges.
    func activate(_ model: Model, for metric: Metric) {
        models.activate(model, for: metric)
        (fleetRows, saving.hasNewRules) = ([nil, nil], true)
    }

    func handle(_ event: SlotCore.Event, in slot: Slot) -> [SlotCore.Effect] {
        noteChange(in: Int(slot.number))
        return slots[Int(slot.number)].handle(event, now: clock.moment, models: &models)
    }
}

package enum ScoringError: Error, Hashable, Sendable {
    case overloaded(Slot)
    case stopped
}

extension NodeMetrics {
    fileprivate static func count(_ verdicts: VerdictBatch) {
        Self.scored.increment(by: verdicts.count)
        let anomalies = verdicts.results.count { $0 == .anomaly }
        if anomalies > 0 { Self.anomalies.increment(by: anomalies) }
    }
}
