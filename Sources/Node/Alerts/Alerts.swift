import Alerting
import Core
import CoreMetrics
import Detection
import Logging
import Pipeline
import Plant
import Platform
import Ports
import Synchronization
import Telemetry

/// The alerting role: on one node at a time, detects alerts and notifies the targets.
///
/// It drives `AlertCore`. All I/O runs in child tasks of `run`, which report back with events. The ring determines the
/// sender, so alerting needs no lease (docs/develop/decisions/0019).
actor Alerts {
    private enum Order: Sendable {
        case look(AlertPoll.Request)
        case record(UInt64, AlertChange)
        case post(AlertDelivery)
    }

    /// How often the core's timers and the ring are checked.
    static let tickPeriod = Duration.milliseconds(200)
    /// How often the sender asks all nodes how they are.
    private static let examinePeriod = Duration.seconds(1)
    private static let askPeriod = Duration.seconds(5)
    /// Maximum number of buffered batches of the live feed. Dropped episodes are later found in the store.
    static let heardMax = 64

    private let node: AlertSurroundings
    private let poster: any AlertPoster
    private let logger: Logger
    private(set) var core: AlertCore
    private let orders: AsyncStream<Order>
    private let ordersInput: AsyncStream<Order>.Continuation
    private let heard: AsyncStream<LiveBatch>
    private let heardInput: AsyncStream<LiveBatch>.Continuation
    /// Maximum age of a delivery that is still sent, in microseconds.
    private let deliveriesSent: Int64
    private let wallClock: LocalClock
    /// The store's deletion count when tombstones were last read.
    private var deletionsKnown: Int64?
    private var listener: AlertListener?
    private var log: AlertLog
    /// The courier's `arrivals` when the core last got all of the copy; nil if it needs all again.
    private var recalled: Int?
    private let typing = Impatience()
    private var countedAt: Moment?
    private let counts = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    init(settings: AlertSettings, poster: any AlertPoster, node: AlertSurroundings, seed: UInt64, logger: Logger) {
        self.node = node
        self.poster = poster
        self.logger = logger
        log = AlertLog(logger: logger, poster: poster)
        core = AlertCore(settings: settings, seed: seed)
        (deliveriesSent, wallClock) = (settings.limits.givenUpAfter, settings.clock)
        // Bounded by the core, which has at most one poll, one write and a few posts in flight.
        (orders, ordersInput) = AsyncStream.makeStream()
        (heard, heardInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(Self.heardMax))
    }

    /// Runs until it is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.tickAlways() }
            group.addTask { await self.listen() }
            group.addTask { await self.examineAlways() }
            group.addTask { await self.askOwnersAlways() }
            group.addTask { await self.composeAlways() }
            group.addTask { await self.countDevicesAlways() }
            for await order in orders {
                group.addTask { await self.perform(order) }
            }
            group.cancelAll()
        }
        listener?.stop()
    }

    private func tickAlways() async {
        while await Metronome.pause(for: Self.tickPeriod, mayRest: true) {
            follow(isSender: node.isSender())
            let (audience, live) = (node.audience(), node.live.values)
            if (live.language, live.publicURL ?? "") != (core.settings.language, core.settings.publicURL ?? "") {
                core.settings.language = live.language
                core.settings.publicURL = live.publicURL
            }
            step(audience == core.settings.audience ? .tick : .receivers(audience))
        }
    }

    private func examineAlways() async {
        while await Metronome.pause(for: Self.examinePeriod) {
            if core.settings.flock.isEmpty { core.settings.flock = node.flock() }
            guard core.isSender else { continue }
            let health = await node.health()
            step(.examined(health))
            node.note(health.isWorking && !core.reachesNobody(now: node.clock.moment))
        }
    }

    private func askOwnersAlways() async {
        for round in 0... {
            guard await Metronome.pause(for: Self.askPeriod) else { return }
            guard core.isSender else { continue }
            let (forecasts, isWhole) = await node.forecasts()
            step(.foreseen(forecasts, isWhole: isWhole))
            for kind in PeerGroup.Kind.allCases {
                step(.compared(await node.peerNews(PeerAlarms(kind, core.peerAlarms(of: kind, round: round))), kind))
            }
        }
    }

    private func composeAlways() async {
        var composedAt: [Bulletin: Moment] = [:]
        while await Metronome.pause(for: Self.askPeriod) {
            let (now, due) = (node.clock.moment, Bulletin.due(core.settings, at: node.clock.instant))
            // After the clock went back, a bulletin falls due a second time.
            let pending = Set(core.isSender ? due : [])
            composedAt = composedAt.filter {
                pending.contains($0) && now.microseconds(since: $1) < core.limits.composeEvery
            }
            for one in due where core.isSender && composedAt[one] == nil {
                guard let deliveries = await node.compose(one, core.settings) else { continue }
                composedAt[one] = now
                step(.composed(deliveries))
            }
        }
    }

    private func listen() async {
        for await batch in heard {
            if !batch.turns.isEmpty { step(.turned(batch.turns)) }
            core.note(batch.readings, now: node.clock.moment)
            let episodes = batch.anomalies.filter { $0.kind != .fleet } + batch.lasting
            if !episodes.isEmpty {
                let typed = try? await typing.wait(AlarmDesk.patience) { await self.typed(episodes) }
                step(.heard(typed ?? episodes))
            }
            let ends = core.ends(shownBy: batch.readings, now: node.clock.moment)
            if !ends.isEmpty { step(.heard(ends)) }
        }
    }

    /// Adds the device's metrics to new silences. Skipped while the store is unreachable.
    private func typed(_ episodes: [AnomalyEpisode]) async -> [AnomalyEpisode] {
        let new = Set(episodes.lazy.filter { $0.metrics == nil }.filter(core.isNew).map(\.id))
        guard !new.isEmpty, node.store.isReachable else { return episodes }
        return await node.store.typed(episodes) { new.contains($0.id) }
    }

    /// The deletions and retirements that may affect devices with open alarms; none if there was none since the last call.
    private func removals() async -> ([Tombstone], [DeviceID: Instant]) {
        let slots = Array(Set(core.alarmedDevices.map { Slot(of: $0) }))
        guard !slots.isEmpty, let count = try? await node.store.deletions(), count != deletionsKnown,
            let tombstones = try? await node.store.tombstones(in: slots, limit: AlertPoll.Request.rowsMax),
            let retired = try? await node.store.retiredDevices(limit: AlertPoll.Request.rowsMax)
        else { return ([], [:]) }
        deletionsKnown = count
        return (tombstones, retired)
    }

    /// Subscribes even without targets: readings that a device buffered offline are too old for store polls to find.
    private func follow(isSender: Bool) {
        guard isSender != core.isSender else { return }
        step(.sending(isSender))
        (countedAt, recalled) = (nil, nil)
        AlertMetrics.sends.set(isSender ? 1 : 0)
        logger.info(isSender ? "this node sends alerts" : "this node no longer sends alerts")
        listener?.stop()
        listener = nil
        guard isSender else { return }
        let listener = AlertListener(heardInput)
        self.listener = listener
        node.subscribe(listener)
    }

    // MARK: Driving the core

    var unseenTargets: Set<String> { core.unseenTargets(at: node.clock.instant) }

    func take(reportOf source: some ConditionSource) {
        order(core.handle(reportOf: source, now: node.clock.moment, at: node.clock.instant))
    }

    private func step(_ event: AlertCore.Event) {
        let plant = node.plant.plant
        if plant.isKnown { (core.names, core.valueLimits) = (plant.names, plant.limitIndex.in(node.situation())) }
        order(core.handle(event, now: node.clock.moment, at: node.clock.instant))
    }

    private func order(_ effects: [AlertCore.Effect]) {
        for effect in effects {
            switch effect {
            case .look(let request): ordersInput.yield(.look(request))
            case .record(let number, let change):
                Metronome.stir()
                ordersInput.yield(.record(number, change))
            case .post(let delivery): ordersInput.yield(.post(delivery))
            case .note(let note): log.tell(note)
            }
        }
        AlertMetrics.pending.set(core.pendingCount)
    }

    private func perform(_ order: Order) async {
        switch order {
        case .look(let request):
            if request.isFull { counts.continuation.yield() }
            async let _: Void = recallWhileWaiting(request)
            // A store that has just returned lacks what the sender before has left with its peers.
            if request.isFull, recalled == nil { await node.desk.courier.fetch() }
            let (read, failure) = await look(request, node.desk.both)
            log.tell(ofStore: failure)
            if var read {
                if request.isFull { (read.deleted, read.retired) = await removals() }
                read.conditions = await node.conditions(read.questioned)
                read.activeDevices = core.activeDevices
                step(.looked(read))
            } else {
                await recall(request)
                step(.lookFailed(activeDevices: core.activeDevices))
            }
        case .record(let number, let change):
            do throws(StoreError) {
                let (fresh, failure) = try await node.desk.record(change, at: node.clock.instant)
                log.tell(ofStore: failure)
                if fresh.count + change.known.count < change.deliveries.count { recalled = nil }
                step(.recorded(number, fresh: fresh))
            } catch {
                log.tell(ofStore: error)
                step(.recordFailed(number))
            }
        case .post(var delivery):
            (delivery.body, delivery.others) = (AlertBody.posted(for: delivery, link: node.link), [])
            let answer = await poster.post(delivery, at: node.clock.instant)
            step(.posted(delivery.key, answer))
            // The core's next write may wait for the store, and a successor would meanwhile send the message again.
            if log.isStoreStuck, let sent = core.message(delivery.key), sent.state == .delivered {
                await node.desk.keep(AlertChange(deliveries: [sent]))
            }
        }
    }

    /// Counts active devices. Rate-limited because it queries every node and failed polls repeat often.
    /// It has its own task, because the alarm about stalled scoring must not wait for the scoring role.
    private func countDevicesAlways() async {
        for await _ in counts.stream {
            let now = node.clock.moment
            if let countedAt, now < countedAt.advanced(byMicroseconds: core.limits.lookEvery) { continue }
            countedAt = now
            core.activeDevices = await node.activeDevices()
        }
    }

    private func recallWhileWaiting(_ request: AlertPoll.Request) async {
        while (try? await Task.sleep(for: AlarmDesk.patience)) != nil {
            if node.desk.isWhole { await recall(request) }
        }
    }

    private func recall(_ asked: AlertPoll.Request) async {
        if recalled == nil { await node.desk.courier.fetch() }
        guard !Task.isCancelled else { return }
        var request = asked
        let arrivals = node.desk.courier.arrivals.load(ordering: .relaxed)
        request.isFull = exchange(&recalled, with: arrivals) != arrivals
        if let read = await look(request, node.desk.copy).0 { step(.recalled(read)) }
    }

    private nonisolated func look(_ request: AlertPoll.Request, _ reader: AlarmReader) async -> (
        AlertPoll?, StoreError?
    ) {
        var look = AlertPoll(request)
        do {
            // `AlertLimits.holdBack` counts on a poll having every mute that any node has confirmed.
            try await look.read(
                from: reader, at: node.clock.instant, on: wallClock,
                plant: reader.store == nil ? node.plant.plant : node.plant.freshPlant(),
                targets: (poster.targets + node.audience().removed).map(\.id),
                givenUpAfter: deliveriesSent
            ) { await typed($0) }
        } catch {
            return (nil, error)
        }
        return (look, nil)
    }
}
