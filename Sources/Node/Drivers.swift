import Core
import Distributed
import Logging
package import Pipeline
import Platform
import Ports
import Telemetry
import Transport

/// The drivers and boards that a node's roles share. `Node` gives each role those that it needs.
package struct Drivers: Sendable {
    package let standing: Standing
    package let board: CareBoard
    package let keeper: Keeper
    package let storeGuard: StoreGuard?
    package let audience: NodeAudience
    let plantKeeper: PlantKeeper
    let ingest: Ingest
    let scoring: Scoring
    let peers: Peers
    let desk: AlarmDesk
    let localCopy: LocalCopy?
    let duties: SourceDuties
    let errands: Errands
    let fills: StoreFallback
    /// Stores which devices have reported, for the pruner. It gives false if that failed.
    let settle: @Sendable () async -> Bool
    let sourceBoard = SourceBoard()
    let situation = SituationBoard()
    let schedulers = SchedulerHolder()
    let farewells = LeaveNotices()
    let rejected = Rejected(clock: SystemClock())
    /// The actor system does not keep its actors alive.
    private let overview: Overview

    init(
        _ settings: Node.Settings, log: IngestLog, store: any Store, incarnation: UInt64,
        neighbourhood: Node.Networking?, telling: AlertSending, steadyWithin: Int64, logger: Logger
    ) {
        let clock = SystemClock()
        let system = neighbourhood?.system ?? ClusterActorSystem(node: settings.name, incarnation: incarnation)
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
            copying: Ingest.Copying(settings.copies, among: peers),
            storeGuard: storeGuard, scoring: peers.scoring)
        (self.peers, self.scoring, self.ingest) = (peers, scoring, ingest)
        keeper = Keeper(settings: (settings.name, settings.site, settings.copies, settings.limits), beside: ingest)
        localCopy = settings.dataDirectory.map { LocalCopy(folder: $0, logger: logger) }
        desk = AlarmDesk(store: store, folder: settings.dataDirectory, peers: peers, logger: logger)
        plantKeeper = PlantKeeper(
            settings, store: store.plant, roles: (ingest, scoring), peers: peers, neighbourhood, logger: logger)
        (audience, fills) = (NodeAudience(telling, on: settings, plant: plantKeeper), StoreFallback(store))
        let owner = Owner(name: settings.name, incarnation: incarnation)
        duties = SourceDuties(on: owner, among: peers, logger: logger)
        errands = Errands(telling, on: owner, among: peers, board: sourceBoard, logger: logger)
        standing = Standing(of: owner, ingest: ingest, flock: flock)
        board = CareBoard(node: settings.name)
        settle = { await scoring.whenLocal { await $0.settle(steadyWithin: steadyWithin) } ?? false }
        overview = system.start(Peers.Role.overview) {
            [sourceBoard, board, keeper, storeGuard, plantKeeper, desk, rejected, schedulers, farewells, settle] in
            Overview(
                actorSystem: system, rejected: rejected, sources: sourceBoard, care: board, keeper: keeper,
                storeGuard: storeGuard, give: { await plantKeeper.courier.answer($0) },
                trade: { try await desk.courier.answer($0) }
            ) {
                var ledger = await ingest.ledger
                ledger.rejected = rejected.count
                return NodeStatus(
                    log: await ingest.logID, ledger: ledger,
                    devices: await scoring.whenLocal { $0.devicesCount } ?? 0, backlog: await ingest.backlog(),
                    refuses: await ingest.refuses(within: PruningRole.refusalsKept), token: schedulers.token)
            } settle: {
                await settle()
            } hear: {
                farewells.hear($0)
            }
        }
    }
}
