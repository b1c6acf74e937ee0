import Core
import Detection
import Distributed
import Logging
import Pipeline
import Plant
import Platform
import Ports
import ServiceLifecycle
import Telemetry
import Transport

/// Startup prepares the store (continuing if it is unreachable), joins the cluster, warms up the slots and replays the
/// log. Shutdown notifies the cluster, hands over the slots, and stores accepted readings if the store answers in time.
struct Lifecycle {
    let settings: Node.Settings
    let standing: Standing
    let store: any Store
    let ingest: Ingest
    let scoring: Scoring
    let keeper: Keeper
    let flock: Flock?
    let neighbourhood: Node.Networking?
    let plantKeeper: PlantKeeper
    let localCopy: LocalCopy?
    let schedulers: SchedulerHolder
    let board: CareBoard
    let caretaker: Caretaker
    let copies: Copies
    let leaveCourier: LeaveCourier
    let deliveries: Deliveries
    let logger: Logger
    private let clock = SystemClock()
    /// Delivers the cluster id once, from disk or from the store.
    private let flockIDs = AsyncStream<FlockID>.makeStream(bufferingPolicy: .bufferingOldest(1))

    /// Retry interval for preparing a store that was unreachable at startup.
    private static let preparePeriod = Duration.seconds(1)
    /// How long shutdown waits for the store. Unstored readings stay in the log.
    private static let drainTimeout = Duration.seconds(3)
    /// How long a leaver waits for its slots to be taken over once everything is stored.
    private static let handOverTimeout = Duration.milliseconds(1_500)
    /// How long a joining node with no saved cluster id waits for the store or a peer to supply one.
    private static let flockPatience = Duration.seconds(10)

    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await begin() }
            group.addTask { await runFlock() }
            group.addTask { await followRings() }
            if await mustStop() { await stop() }
        }
    }

    private func begin() async {
        await plantKeeper.begin()
        await deliveries.readLinkKey()
        if let faults = await localCopy?.readFaults() { await scoring.whenLocal { $0.faults.note(faults) } }
        await copies.open()
        standing.note(stage: "asking the store")
        var flock = await prepareStore()
        let isPrepared = flock != nil
        flock = flock ?? neighbourhood?.file.flock
        // A store that has opened will most likely give the plant at a later try.
        let isWorthWaiting = isPrepared ? !plantKeeper.names.isKnown : neighbourhood?.seeds.isEmpty == false
        if isWorthWaiting { flock = await waitForPlant(of: flock) }
        if isPrepared { await HeldReadings(of: ingest).storeInherited() }
        if let flock {
            await belong(to: flock)
            standing.note(stage: "joining the flock")
        }
        if neighbourhood == nil || flock == nil, await adopt(Ring([standing.owner])) { await open() }
        if !isPrepared { await prepareStoreLater() }
    }

    /// Waits for the plant and for the cluster id, which joining requires. If no peer has them, a lone node is better than none.
    private func waitForPlant(of known: FlockID?) async -> FlockID? {
        standing.note(stage: "waiting for the store or a peer to give this node its limits and its flock")
        let end = clock.moment.advanced(byMicroseconds: Self.flockPatience.microseconds)
        var flock = known
        repeat {
            let outcome = await plantKeeper.askPeers()
            if case .taken(let theirs) = outcome { flock = flock ?? theirs }
            if flock == nil || !plantKeeper.names.isKnown { flock = await prepareStore() ?? flock }
            if (flock != nil && plantKeeper.names.isKnown) || (outcome == .nobodyHasOne && clock.moment >= end) {
                break
            }
        } while await Metronome.pause(for: Self.preparePeriod)
        return flock
    }

    /// Retries preparing a store that was unreachable at startup. Accepting and scoring do not wait for it.
    private func prepareStoreLater() async {
        while await Metronome.pause(for: Self.preparePeriod) {
            guard let flock = await prepareStore() else {
                if standing.knownFlock == nil, let theirs = await plantKeeper.courier.flock {
                    await belong(to: theirs)
                }
                continue
            }
            await belong(to: flock)
            return
        }
    }

    private func belong(to flock: FlockID) async {
        remember(flock)
        await plantKeeper.courier.belong(to: flock)
        standing.belong(to: flock)
        flockIDs.continuation.yield(flock)
    }

    /// - Returns: the cluster id; nil if the store was unavailable.
    private func prepareStore() async -> FlockID? {
        do {
            let flock = try await store.prepare()
            try? await plantKeeper.book.sync()
            let models = try await store.models()
            await scoring.whenLocal { $0.load(models, serving: models.map(\.version)) }
            noteIfReplaced(by: flock)
            try await deliveries.takeLinkKey()
            await caretaker.askStore()
            remember(flock)
            return flock
        } catch {
            return nil
        }
    }

    private func noteIfReplaced(by flock: FlockID) {
        guard let old = neighbourhood?.file.flock, old != flock else { return }
        logger.warning(
            "the store has changed: this node will join the new store's flock at its next start",
            metadata: ["before": "\(old)", "now": "\(flock)"])
        board.noteLoss(
            in: .store,
            "The store of node \(settings.name) is empty or another one than before, so the earlier history is missing. "
                + "Unless you meant this, stop the nodes and run 'starling restore' with a backup")
    }

    private func remember(_ flock: FlockID) {
        guard let file = neighbourhood?.file, file.flock != flock else { return }
        do { try file.remember(flock) } catch {
            logger.warning(
                "cannot save the flock id, which this node needs to start while the store is down",
                metadata: ["reason": "\(error)"])
        }
    }

    // MARK: The flock

    /// Starts gossip once the cluster id is known.
    private func runFlock() async {
        guard let flock else { return }
        for await id in flockIDs.stream {
            await flock.run(as: id)
            return
        }
    }

    private func followRings() async {
        guard let flock else { return }
        await withDiscardingTaskGroup { group in
            for await next in flock.rings {
                // A leaving node with no peers keeps all slots until it exits.
                let isFirst = await adopt(next.owners.isEmpty ? Ring([standing.owner]) : next)
                if isFirst { group.addTask { await self.open() } }
            }
        }
    }

    /// Passes a ring to scoring and then to ingest, so that this node's own calls find their slots.
    /// - Returns: true for the first ring, after which the caller must call `open`.
    private func adopt(_ next: Ring) async -> Bool {
        Metronome.stir()
        let isFirst = standing.adopt(next)
        await scoring.whenLocal { $0.adopt(next, as: standing.owner) }
        if !isFirst { await adoptInIngest() }
        return isFirst
    }

    /// Passes the newest ring to ingest, regardless of the order of concurrent calls.
    private func adoptInIngest() async {
        await ingest.adopt { self.standing.ring }
        await copies.steer()
    }

    /// Warms up the slots and recovers the log, then reports the node as ready.
    private func open() async {
        standing.note(stage: "warming up the devices' states")
        await scoring.whenLocal { await $0.waitUntilOpen() }
        await adoptInIngest()
        standing.note(stage: "reading the ingest log")
        await ingest.waitUntilRunning()
        standing.becomeReady()
        if standing.isReady {
            logger.notice("ready", metadata: ["node": "\(settings.name)", "http": "\(settings.httpAddress)"])
        }
    }

    // MARK: Shutdown

    /// Waits for a shutdown, or for a `MembershipConflict`. Returns false if it is cancelled first.
    private func mustStop() async -> Bool {
        await withTaskGroup { group in
            group.addTask { (try? await gracefulShutdown()) != nil }
            if let flock { group.addTask { await flock.failures.contains { _ in true } } }
            defer { group.cancelAll() }
            return await group.next() ?? false
        }
    }

    /// Stops accepting, leaves the flock, stores what was accepted if the store answers in time, and ends `Node.run`.
    private func stop() async {
        standing.leave()
        await keeper.leave()
        await withTaskGroup { group in
            group.addTask { await self.leaveAndDrain() }
            group.addTask {
                try? await Task.sleep(for: Self.drainTimeout)
                await self.ingest.stopWaiting()
            }
            group.addTask { await leaveCourier.sendLeaveNotices() }
            await group.next()
            group.cancelAll()
        }
        let pending = await ingest.ledger.pending
        if pending > 0 {
            logger.warning(
                "stopped before everything was stored; the rest is in the ingest log, and in a peer's copy if it has one",
                metadata: ["pending": "\(pending)"])
        } else {
            // Flush only after a full drain: an unresponsive store would use up the shutdown grace period.
            await scoring.whenLocal { await $0.flush() }
        }
        await ingest.stop()
        await scoring.whenLocal { $0.stop() }
    }

    /// Peers pull the slots while the backlog is stored. In-flight readings are scored by the current owner.
    private func leaveAndDrain() async {
        async let left: Void = flock?.leave() ?? ()
        async let released: Void = schedulers.scheduler?.leave() ?? ()
        await ingest.drain()
        _ = await (left, released)
        await copies.waitForTakeovers()
        await waitForHandOver()
        await ingest.drain()  // The slots have derived readings until they left.
    }

    private func waitForHandOver() async {
        guard let flock, !flock.view.present.isEmpty else { return }
        let end = clock.moment.advanced(byMicroseconds: Self.handOverTimeout.microseconds)
        while clock.moment < end, await scoring.whenLocal({ $0.hasStates }) == true {
            guard (try? await Task.sleep(for: Self.handOverLook)) != nil else { return }
        }
    }

    static let handOverLook = Duration.milliseconds(20)
}
