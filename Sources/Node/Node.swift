package import Core
import CoreMetrics
import Detection
import Distributed
package import Logging
package import Pipeline
import Platform
package import Ports
import ServiceLifecycle
import Synchronization
package import Telemetry
package import Transport

/// One node: composes the roles and serves clients.
///
/// Startup prepares the store (continuing if it is unreachable), joins the cluster, warms up the slots and replays the
/// log. Shutdown notifies the cluster, hands over the slots, stores accepted readings if the store answers in time, and
/// closes the log.
package final class Node: Service {
    package struct Settings: Sendable {
        package var name: String
        package var httpAddress: String
        package var gossipAddress: String
        package var version: String
        package var inactiveAfter: Duration
        package var limits = IngestLimits()
        /// Whether devices send to this node. If not, silences are not reported.
        package var listens = true
        /// The local time that defines days and weeks.
        package var wallClock = LocalClock.utc
        /// How long until a steady low-priority alarm is accepted as normal; nil means never.
        package var acceptAfter: Duration?
        /// Where the node keeps its copy of the plant; nil for nowhere.
        package var dataDirectory: String?
        /// Reads the document in which 0.3 kept its copy of the set-up.
        package var setupFacts: @Sendable (String) -> [Fact]? = { _ in nil }
        /// The file of an embedded store, and the name of the machine, whose disks and nodes belong together.
        package var storeFile: String?
        package var machine = "this machine"
        package var copies = CopyPolicy.one
        package var site = Site(machine: "")

        package init(
            name: String, httpAddress: String, gossipAddress: String, version: String, inactiveAfter: Duration
        ) {
            self.name = name
            self.httpAddress = httpAddress
            self.gossipAddress = gossipAddress
            self.version = version
            self.inactiveAfter = inactiveAfter
        }
    }

    /// The bound sockets and seeds for reaching other nodes. Without them a node is a single-node cluster.
    package struct Networking: Sendable {
        package var transport: GossipTransport
        /// The actor system, already listening.
        package var system: ClusterActorSystem
        /// This node's advertised address.
        package var address: MemberAddress
        package var seeds: [Flock.Seed]
        /// Where the flock's id is kept for a start without the store.
        package var file: FlockFile

        package init(
            transport: GossipTransport, system: ClusterActorSystem, address: MemberAddress, seeds: [Flock.Seed],
            file: FlockFile
        ) {
            self.transport = transport
            self.system = system
            self.address = address
            self.seeds = seeds
            self.file = file
        }
    }

    /// Retry interval for preparing a store that was unreachable at startup.
    package static let preparePeriod = Duration.seconds(1)
    /// How often `latest` is flushed to the store.
    package static let flushPeriod = Duration.seconds(2)
    /// How often new faults are stored.
    package static let faultsPeriod = Duration.milliseconds(250)
    /// How often slot deadlines are checked. This plus `SlotCore.warmUpTimeout` must fit in a call's deadline.
    package static let scoringTickPeriod = Duration.milliseconds(100)
    /// How often failed model registrations are retried and the store is polled for other nodes' models.
    package static let trainPeriod = Duration.seconds(1)
    /// How long shutdown waits for the store. Unstored readings stay in the log.
    package static let drainTimeout = Duration.seconds(3)
    /// How long a leaver waits for its slots to be taken over once everything is stored.
    package static let handOverTimeout = Duration.milliseconds(1_500)
    /// How long a joining node with no saved cluster id waits for the store or a peer to supply one.
    package static let flockPatience = Duration.seconds(10)

    /// The number of anomalous readings that `/anomalies` reads per requested episode.
    package static let anomalyRowsPerEpisode = 50
    package static let anomalyRowsMax = 50_000
    /// How long `DELETE` removes readings before it leaves the rest to flushes, in microseconds.
    static let sweepOnDelete: Int64 = 30_000_000

    let settings: Settings
    let store: any Store
    let scheduling: Scheduling?
    let telling: AlertSending
    let schedulers: SchedulerHolder
    let log: IngestLog
    let clock: SystemClock
    let receipts: ReceiptClock
    let logger: Logger
    let owner: Owner
    let startedAt: Instant
    let ingest: Ingest
    let keeper: Keeper
    package let storeGuard: StoreGuard?
    let scoring: Scoring
    let overview: Overview
    let peers: Peers
    let flock: Flock?
    let neighbourhood: Networking?
    let live = LiveHub()
    /// Fleet incidents to publish in the next live batch.
    let incidentNews = Mutex<[AnomalyEpisode]>([])
    let fills: StoreFallback
    let latestCache = Mutex(LatestCache())
    package let plantKeeper: PlantKeeper
    package let audience: NodeAudience
    /// The key that signs the links in messages.
    let linkKey = Mutex<String?>(nil)
    let desk: AlarmDesk
    let localCopy: LocalCopy?
    let rejected: Rejected
    let sourceBoard = SourceBoard()
    let duties: SourceDuties
    let errands: Errands
    let care: CareBoard
    let farewells: LeaveNotices
    let state = Mutex(State.starting("starting"))
    /// The ring that the roles last adopted.
    let ring: Mutex<Ring>
    /// Each peer's last reported status.
    let statuses = Mutex<[Owner: NodeStatus]>([:])
    let registrar: Registrar
    /// The pruner job's state, as last read from the store.
    let lastJob = Mutex<JobRow?>(nil)
    /// The cluster id, once known.
    let flockID = Mutex<FlockID?>(nil)
    /// Delivers the cluster id once, from disk or from the store.
    let flockIDs: AsyncStream<FlockID>
    let flockIDsInput: AsyncStream<FlockID>.Continuation

    enum State {
        case starting(String)
        case ready
        case draining
    }

    /// - Parameter incarnation: larger at every start of the process.
    package init(
        settings: Settings, log: IngestLog, store: any Store, incarnation: UInt64,
        neighbourhood: Networking? = nil, scheduling: Scheduling? = nil, telling: AlertSending = AlertSending(),
        logger: Logger
    ) {
        let clock = SystemClock()
        let system =
            neighbourhood?.system ?? ClusterActorSystem(node: settings.name, incarnation: incarnation)
        let flock = neighbourhood.map { neighbourhood in
            Flock(
                settings: Flock.Settings(
                    me: MemberID(name: settings.name, address: neighbourhood.address, incarnation: incarnation),
                    metadata: MemberMetadata(httpAddress: settings.httpAddress, version: settings.version),
                    seeds: neighbourhood.seeds),
                transport: neighbourhood.transport, system: system, clock: clock, logger: logger)
        }
        let peers = Peers(system: system, flock: flock)
        let scoring = system.start(Peers.Role.scoring) {
            Scoring(
                store: store, clock: clock, wallClock: settings.wallClock, acceptAfter: settings.acceptAfter,
                inactiveAfter: settings.inactiveAfter,
                listens: settings.listens, logger: logger, actorSystem: system)
        }
        storeGuard = settings.storeGuard(store, log, logger)
        let ingest = Ingest(
            log: log, store: store, node: settings.name, limits: settings.limits, clock: clock, logger: logger,
            reserveFile: settings.reserveFile, copying: Ingest.Copying(settings.copies, among: peers),
            storeGuard: storeGuard, scoring: peers.scoring)
        (self.settings, self.store, self.scheduling, self.telling) = (settings, store, scheduling, telling)
        (self.log, self.clock, self.logger) = (log, clock, logger)
        (self.peers, self.flock, self.neighbourhood) = (peers, flock, neighbourhood)
        (self.scoring, self.ingest) = (scoring, ingest)
        keeper = Keeper(settings: (settings.name, settings.site, settings.copies, settings.limits), beside: ingest)
        localCopy = settings.dataDirectory.map { LocalCopy(folder: $0, logger: logger) }
        desk = AlarmDesk(store: store, folder: settings.dataDirectory, peers: peers, logger: logger)
        plantKeeper = PlantKeeper(
            settings, store: store.plant, roles: (ingest, scoring), peers: peers, neighbourhood, logger: logger)
        (audience, fills) = (NodeAudience(telling, plant: plantKeeper), StoreFallback(store))
        registrar = Registrar(store: store, now: { clock.instant }, logger: logger)
        owner = Owner(name: settings.name, incarnation: incarnation)
        duties = SourceDuties(on: owner, among: peers, logger: logger)
        errands = Errands(telling, on: owner, among: peers, board: sourceBoard, logger: logger)
        receipts = ReceiptClock(clock: clock)
        ring = Mutex(Ring([]))
        startedAt = clock.instant
        (flockIDs, flockIDsInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(1))
        let rejected = Rejected(clock: clock)
        self.rejected = rejected
        let (schedulers, farewells) = (SchedulerHolder(), LeaveNotices())
        (self.schedulers, self.farewells) = (schedulers, farewells)
        care = CareBoard(node: settings.name)
        overview = system.start(Peers.Role.overview) { [sourceBoard, care, keeper, storeGuard, plantKeeper, desk] in
            Overview(
                actorSystem: system, rejected: rejected, sources: sourceBoard, care: care, keeper: keeper,
                storeGuard: storeGuard, give: { await plantKeeper.courier.answer($0) },
                trade: { try await desk.courier.answer($0) }
            ) {
                var ledger = await ingest.ledger
                ledger.rejected = rejected.count
                return NodeStatus(
                    log: await ingest.logID, ledger: ledger,
                    devices: await scoring.whenLocal { $0.devicesCount } ?? 0, backlog: await ingest.backlog(),
                    refuses: await ingest.refuses(within: Self.refusalsKept), token: schedulers.token)
            } settle: {
                await scoring.whenLocal { await $0.settle() } ?? false
            } hear: {
                farewells.hear($0)
            }
        }
    }

    /// Runs the roles until the group that it belongs to shuts down. Returns when the log is closed.
    package func run() async throws {
        await peers.system.register(Scoring.self, as: Peers.Role.scoring)
        await peers.system.register(Overview.self, as: Peers.Role.overview)
        await withTaskGroup { group in
            group.addTask { await self.begin() }
            group.addTask { await self.runFlock() }
            group.addTask { await self.followRings() }
            group.addTask { await self.runScoring() }
            group.addTask { await self.publishLive() }
            group.addTask { await self.runScheduler() }
            group.addTask { await self.runAlerts() }
            group.addTask { await self.desk.run(self.storeGuard) }
            group.addTask { await self.runCare() }
            group.addTask { await self.duties.run(on: self.sourceBoard) }
            group.addTask { await self.watchIncidents() }
            group.addTask { await self.plantKeeper.run() }
            group.addTask { await self.fills.run() }
            group.addTask { await self.storeLeaveNotices() }
            group.addTask { await self.runCopies() }
            group.addTask {
                if await self.mustStop() { await self.stop() }
            }
            await ingest.run()
            group.cancelAll()
        }
        await errands.close()
        await neighbourhood?.system.shutdown()
        await neighbourhood?.transport.close()
        await log.close()
        await store.close()
        if let reason = flock?.failure.withLock({ $0 }) { throw MembershipConflict(description: reason) }
    }

    /// Waits for a shutdown, or for a `MembershipConflict`. Returns false if it is cancelled first.
    private func mustStop() async -> Bool {
        await withTaskGroup { group in
            group.addTask { (try? await gracefulShutdown()) != nil }
            if let flock { group.addTask { await flock.failures.contains { _ in true } } }
            defer { group.cancelAll() }
            return await group.next() ?? false
        }
    }
}
