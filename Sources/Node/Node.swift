package import Core
import Distributed
package import Logging
package import Pipeline
import Plant
import Platform
package import Ports
import Reports
import ServiceLifecycle
import Synchronization
package import Telemetry
package import Transport
import Upkeep

/// Wires and runs the roles of one node. No role knows the node (docs/develop/architecture.md).
package final class Node: Service, SourceNode {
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

    package let intake: any IntakeService
    package let readings: any LatestService
    package let feed: any FeedService
    package let archive: any ArchiveService
    package let records: any JournalService
    package let fleet: any FleetService
    package let pruning: any PruningService
    package let alarmList: any AlarmListService
    package let actions: any ActionService
    package let deliveries: any DeliveryService
    package let catalogue: any NameService
    package let status: any StatusService
    package let care: any CareService
    package let models: any ModelService
    package let brokers: any BrokerService
    package let sources: any SourceDesk
    package let plantKeeper: PlantKeeper
    package let drivers: Drivers
    private let settings: Settings
    private let store: any Store
    private let log: IngestLog
    private let neighbourhood: Networking?
    private let heartbeat: Heartbeat?
    private let logger: Logger
    private let publisher: Publisher
    private let flockStatus: FlockStatus
    private let caretaker: Caretaker
    private let copies: Copies
    private let pruningRole: PruningRole
    private let deliveryRole: Deliveries

    /// - Parameter incarnation: larger at every start of the process.
    package init(
        settings: Settings, log: IngestLog, store: any Store, incarnation: UInt64,
        neighbourhood: Networking? = nil, scheduling: Scheduling? = nil, telling: AlertSending = AlertSending(),
        logger: Logger
    ) {
        (self.settings, self.store, self.log, self.logger) = (settings, store, log, logger)
        drivers = Drivers(
            settings, log: log, store: store, incarnation: incarnation, neighbourhood: neighbourhood, telling: telling,
            steadyWithin: scheduling?.rules.crowdAfter ?? 0, logger: logger)
        (self.neighbourhood, heartbeat, plantKeeper) = (neighbourhood, telling.heartbeat, drivers.plantKeeper)
        let (standing, ingest, scoring) = (drivers.standing, drivers.ingest, drivers.scoring)
        let (peers, desk) = (drivers.peers, drivers.desk)
        let eraser = Eraser(store, drivers.storeGuard)
        let reception = Reception(
            ingest: ingest, rejected: drivers.rejected, scoring: scoring, peers: peers, logger: logger)
        readings = LatestReader(
            standing: standing, scoring: scoring, peers: peers, fills: drivers.fills,
            inactiveAfter: settings.inactiveAfter)
        publisher = Publisher(owner: standing.owner, store: store, scoring: scoring, peers: peers)
        let archive = Archive(store: store, desk: desk, plantKeeper: plantKeeper, localClock: settings.wallClock)
        self.archive = archive
        records = JournalKeeper(
            store: store, eraser: eraser, journalGuard: drivers.storeGuard?.journal, scoring: scoring, peers: peers,
            plantKeeper: plantKeeper, archive: archive, intake: reception)
        deliveryRole = Deliveries(
            standing: standing, store: store, desk: desk, plantKeeper: plantKeeper, telling: telling,
            audience: drivers.audience, errands: drivers.errands, localCopy: drivers.localCopy)
        alarmList = AlarmList(
            store: store, desk: desk, plantKeeper: plantKeeper, deliveries: deliveryRole,
            owners: Comparisons(standing: standing, scoring: scoring, peers: peers, board: drivers.board),
            localClock: settings.wallClock)
        actions = AlarmActions(store: store, desk: desk, plantKeeper: plantKeeper, scoring: scoring, peers: peers)
        copies = Copies(
            settings: settings, standing: standing, ingest: ingest, keeper: drivers.keeper, peers: peers,
            farewells: drivers.farewells, board: drivers.board, neighbourhood: neighbourhood)
        flockStatus = FlockStatus(
            settings: settings, standing: standing, store: store, storeGuard: drivers.storeGuard, log: log,
            ingest: ingest, scoring: scoring, peers: peers, keeper: drivers.keeper, copies: copies,
            farewells: drivers.farewells, rejected: drivers.rejected, schedulers: drivers.schedulers,
            neighbourhood: neighbourhood)
        caretaker = Caretaker(
            settings: settings, standing: standing, board: drivers.board, store: store, storeGuard: drivers.storeGuard,
            log: log, ingest: ingest, peers: peers, plantKeeper: plantKeeper, flockStatus: flockStatus,
            localCopy: drivers.localCopy, scheduling: scheduling, logger: logger)
        let registrar = Registrar(store: store, now: { SystemClock().instant }, logger: logger)
        let modelDesk = ModelDesk(store: store, registrar: registrar, scoring: scoring, logger: logger)
        pruningRole = PruningRole(
            settings: settings, standing: standing, scheduling: scheduling, schedulers: drivers.schedulers,
            store: store, ingest: ingest, scoring: scoring, settleHere: drivers.settle, peers: peers,
            flockStatus: flockStatus, models: modelDesk, plantKeeper: plantKeeper, archive: archive, logger: logger)
        fleet = DeviceDesk(
            store: store, eraser: eraser, journalGuard: drivers.storeGuard?.journal, scoring: scoring, peers: peers,
            plantKeeper: plantKeeper, readings: readings, reception: reception, pruned: pruningRole)
        let sourceRole = SourceRole(
            standing: standing, duties: drivers.duties, sourceBoard: drivers.sourceBoard, peers: peers)
        (intake, feed, deliveries, status, care) = (reception, publisher, deliveryRole, flockStatus, caretaker)
        (models, pruning, catalogue, brokers, sources) = (modelDesk, pruningRole, plantKeeper, sourceRole, sourceRole)
    }

    /// Runs the roles until the group that it belongs to shuts down. Returns when the log is closed.
    package func run() async throws {
        await drivers.peers.system.register(Scoring.self, as: Peers.Role.scoring)
        await drivers.peers.system.register(Overview.self, as: Peers.Role.overview)
        await withDiscardingTaskGroup { group in
            startRoles(in: &group)
            await drivers.ingest.run()
            group.cancelAll()
        }
        await drivers.errands.close()
        await neighbourhood?.system.shutdown()
        await neighbourhood?.transport.close()
        await log.close()
        await store.close()
        if let reason = drivers.peers.flock?.failure.withLock({ $0 }) { throw MembershipConflict(description: reason) }
    }

    /// Also wires the roles that serve no client.
    private func startRoles(in group: inout DiscardingTaskGroup) {
        let drivers = drivers
        let (standing, ingest, scoring) = (drivers.standing, drivers.ingest, drivers.scoring)
        let (peers, desk) = (drivers.peers, drivers.desk)
        let leaveCourier = LeaveCourier(store: store, ingest: ingest, peers: peers, farewells: drivers.farewells)
        let lifecycle = Lifecycle(
            settings: settings, standing: standing, store: store, ingest: ingest, scoring: scoring,
            keeper: drivers.keeper, flock: peers.flock, neighbourhood: neighbourhood, plantKeeper: plantKeeper,
            localCopy: drivers.localCopy, schedulers: drivers.schedulers, board: drivers.board, caretaker: caretaker,
            copies: copies, leaveCourier: leaveCourier, deliveries: deliveryRole, logger: logger)
        let chores = ScoringChores(
            scoring: scoring, ingest: ingest, peers: peers, plantKeeper: plantKeeper, localCopy: drivers.localCopy,
            situation: drivers.situation)
        let deriving = Deriver.Surroundings(
            settings: settings, ingest: ingest, scoring: scoring, peers: peers, plantKeeper: plantKeeper,
            intake: intake, archive: archive, records: records, eraser: Eraser(store, drivers.storeGuard),
            localCopy: drivers.localCopy, store: store)
        let fitter = Fitter(
            standing: standing, store: store, plantKeeper: plantKeeper, fleet: fleet, actions: actions,
            errands: FittingErrands(self))
        let comparisons = Comparisons(standing: standing, scoring: scoring, peers: peers, board: drivers.board)
        let bulletins = BulletinWriter(
            store: store, desk: desk, plantKeeper: plantKeeper, alarmList: alarmList, records: records,
            writer: ReportWriter(self, plant: plantKeeper))
        let alerts = AlertRole(
            standing: standing, store: store, desk: desk, plantKeeper: plantKeeper, audience: drivers.audience,
            errands: drivers.errands, board: drivers.board, care: care, feed: feed, flockStatus: flockStatus,
            comparisons: comparisons, situation: drivers.situation, bulletins: bulletins, deliveries: deliveryRole,
            dues: DueWatch(node: self, standing: standing, plantKeeper: plantKeeper),
            replies: ReplyReader(node: self, standing: standing, telling: deliveryRole.telling, logger: logger),
            logger: logger)
        let protection = ProtectionWatch(
            standing: standing, store: store, desk: desk, plantKeeper: plantKeeper, audience: drivers.audience,
            scoring: scoring, peers: peers, readings: readings)
        let views = ViewKeeper(standing: standing, store: store, plantKeeper: plantKeeper, archive: archive)
        let use = DailyUse(node: self, standing: standing)
        group.addTask { await lifecycle.run() }
        group.addTask { await chores.run() }
        group.addTask { await comparisons.run() }
        group.addTask { await Deriver.run(on: deriving, use, board: drivers.board) }
        group.addTask { await fitter.run() }
        group.addTask { await self.publisher.publishLive() }
        group.addTask { await self.publisher.watchIncidents() }
        group.addTask { await self.pruningRole.run() }
        group.addTask { await alerts.run() }
        group.addTask { await desk.run(drivers.storeGuard) }
        group.addTask { await drivers.duties.run(on: drivers.sourceBoard) }
        group.addTask { await drivers.plantKeeper.run() }
        group.addTask { await drivers.fills.run() }
        group.addTask { await leaveCourier.storeLeaveNotices() }
        group.addTask { await self.copies.run() }
        // A process that only drains a log has no troubles to tell.
        guard settings.listens else { return }
        group.addTask { await self.caretaker.run() }
        group.addTask { await views.run() }
        group.addTask { await protection.run(on: drivers.board) }
        group.addTask {
            await self.heartbeat?.run(standing, board: drivers.board, readings: self.readings, errands: drivers.errands)
        }
    }
}
