import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry
import Transport
import Upkeep

/// Cluster status, as reported by this node.
struct FlockStatus: StatusService {
    let settings: Node.Settings
    let standing: Standing
    let store: any Store
    let storeGuard: StoreGuard?
    let log: IngestLog
    let ingest: Ingest
    let scoring: Scoring
    let peers: Peers
    let keeper: Keeper
    let copies: Copies
    let farewells: LeaveNotices
    let rejected: Rejected
    let schedulers: SchedulerHolder
    let neighbourhood: Node.Networking?
    private let clock = SystemClock()
    /// Each peer's last reported status.
    private let statuses = Shared<[Owner: NodeStatus]>([:])
    /// The pruner job's state, as last read from the store.
    private let lastJob = Shared<JobRow?>(nil)

    var unreadiness: String? { standing.unreadiness }

    func cluster() async -> ClusterView {
        await askStatuses()
        let view = peers.flock?.view
        let ring = standing.ring
        var ledger = await ownLedger()
        let gone = await ledgerOfDepartedNodes().ledger
        ledger.count(departed: gone, rolledBack: storeGuard?.lost ?? 0)
        // A locked store still serves reads, so check that it accepts writes too.
        let takesWrites = await ingest.isStoreReachable
        return ClusterView(
            node: settings.name, members: await members(view, ring), ring: RingView(ring), pruner: await pruner(),
            store: store.kind, isStoreReachable: store.isReachable && takesWrites,
            storeTroubles: store.troubles, ledger: ledger)
    }

    /// The pruner's leader, according to the nodes' last known statuses.
    var leader: (token: FencingToken, name: String)? {
        var leaders = statuses.withLock { $0.compactMap { owner, status in status.token.map { ($0, owner.name) } } }
        if let token = schedulers.token { leaders.append((token, settings.name)) }
        return leaders.max { $0.0 < $1.0 }
    }

    /// The pruner's row, as it was last read if the store is away.
    func knownJob() async -> JobRow? {
        if let job = try? await store.job() { lastJob.withLock { $0 = job } }
        return lastJob.withLock { $0 }
    }

    /// The pruner's status. The last run's result comes from the store.
    private func pruner() async -> ClusterView.Pruner {
        let leader = leader
        let job = await knownJob()
        return ClusterView.Pruner(
            leader: leader?.name, fencingToken: leader?.token.number, lastRun: job?.lastRun, lastResult: job?.lastResult
        )
    }

    func ledgerOfFlock() async -> FlockLedger {
        let missing = await askStatuses()
        var (sum, age) = (await ownLedger(), await ingest.backlog())
        let gone = await ledgerOfDepartedNodes().ledger
        sum.count(departed: gone, rolledBack: storeGuard?.lost ?? 0)
        let (silent, neighbours) = (Set(missing), await keeper.neighbours)
        for owner in peers.owners where !silent.contains(owner) {
            if let peer = statuses.withLock({ $0[owner] }) { (sum, age) = (sum + peer.ledger, max(age, peer.backlog)) }
            sum.singleCopy &+= neighbours.singleCopy(of: owner)
        }
        return FlockLedger(sum: sum, missing: missing.map(\.name), gone: gone, backlog: age)
    }

    private func ownLedger() async -> Ledger {
        var ledger = await ingest.ledger
        ledger.rejected = rejected.count
        return ledger
    }

    /// Refreshes all peers' statuses. Returns those that did not answer, which keep their previous status.
    @discardableResult
    func askStatuses() async -> [Owner] {
        let owners = peers.owners
        let answers = await peers.ask(owners, within: Peers.timeout) { owner in
            try await peers.overview(of: owner).status()
        }
        keep(answers.given)
        return answers.missing
    }

    /// Caches statuses and drops those of former peers, whose logs then count as having no node.
    func keep(_ given: [(owner: Owner, answer: NodeStatus)]) {
        let owners = peers.owners
        statuses.withLock { statuses in
            statuses = statuses.filter { owners.contains($0.key) }
            for (owner, status) in given { statuses[owner] = status }
        }
    }

    private func members(_ view: FlockView?, _ ring: Ring) async -> [ClusterView.Member] {
        let (known, owner) = (statuses.withLock { $0 }, standing.owner)
        let own = ClusterView.Member(
            name: settings.name, address: settings.gossipAddress, http: settings.httpAddress,
            status: standing.isLeaving ? .left : .alive, incarnation: owner.incarnation,
            ringShare: ring.share(of: owner),
            devices: await scoring.whenLocal { $0.devicesCount } ?? 0, version: settings.version,
            since: standing.startedAt)
        let others = (view?.all ?? []).map { member in
            let owner = Owner(name: member.name, incarnation: member.id.incarnation)
            return ClusterView.Member(
                name: member.name, address: "\(member.id.address)", http: member.metadata.httpAddress,
                status: ClusterView.Member.Status(member.status), incarnation: member.id.incarnation,
                ringShare: ring.share(of: owner), devices: member.status.isPresent ? known[owner]?.devices ?? 0 : 0,
                version: member.metadata.version, since: view?.since[member.name] ?? standing.startedAt)
        }
        return ([own] + others).sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    }

    /// The cluster's device count, as far as peers have reported it.
    func devicesOfFlock() async -> Int {
        await askStatuses()
        let owners = Set(peers.owners)
        let others = statuses.withLock { statuses in
            statuses.reduce(0) { $0 + (owners.contains($1.key) ? $1.value.devices : 0) }
        }
        return others + (await scoring.whenLocal { $0.devicesCount } ?? 0)
    }

    /// The combined ledger of all logs without a live node, from cached checkpoints if the store is unreachable. A peer
    /// that has not answered yet is matched to its log by name.
    func ledgerOfDepartedNodes() async -> (ledger: Ledger, isFresh: Bool) {
        // Look at the copies first: one is dropped only after its checkpoint has moved.
        let neighbours = await keeper.neighbours
        var safe = await copies.ownNews().copies.merging(neighbours.copies, uniquingKeysWith: max)
        let fresh = try? await store.checkpoints()
        if fresh == nil { safe.merge(farewells.words.map { ($0.log, $0.position) }, uniquingKeysWith: max) }
        let known = statuses.withLock { $0 }
        let logs = Set(known.values.map(\.log)).union([await ingest.logID])
        let unknown = Set(peers.owners.filter { known[$0] == nil }.map(\.name))
        let rows = farewells.complete(fresh).filter { !logs.contains($0.log) && !unknown.contains($0.node) }
        let (isSure, hasWantedCopies) = (unreadiness == nil && neighbours.isComplete, await keeper.hasWantedCopies)
        let view = peers.flock?.view
        let ledger = Ledger(departed: rows, safe: safe) { name in
            guard isSure else { return false }
            if name == settings.name || view?.members[name]?.status.isPresent == true { return true }
            // On one machine, the disk of a stopped node is still there.
            let absence = clock.instant.microseconds(since: view?.since[name] ?? standing.startedAt)
            return hasWantedCopies && absence >= settings.limits.copies.lostAfter
        }
        return (ledger, fresh != nil)
    }

    func vitals() async -> NodeVitals {
        NodeVitals(
            logBytes: log.neededBytes, logLimitBytes: log.limitBytes, pendingFor: await pendingFor(),
            refusedDatagrams: neighbourhood.map { refusals($0.transport.counts) } ?? [:])
    }

    /// The backlog's age. For readings from an earlier process run, the uptime serves as a lower bound.
    private func pendingFor() async -> Int64 {
        guard await ingest.ledger.pending > 0 else { return 0 }
        let age = await ingest.backlog()
        return age == .max ? max(0, clock.instant.microseconds(since: standing.startedAt)) : age
    }

    private func refusals(_ counts: GossipCounts) -> [String: UInt64] {
        DatagramRefusal.allCases.reduce(into: [:]) { refused, reason in
            refused[reason.rawValue] = UInt64(clamping: counts.refused[reason] ?? 0)
        }
    }
}

extension RingView {
    fileprivate init(_ ring: Ring) {
        self.init(
            slots: Slot.count, digest: ring.digestText, members: ring.owners.map(\.name), owners: ring.table)
    }
}

extension ClusterView.Member.Status {
    init(_ status: MemberStatus) {
        switch status {
        case .alive: self = .alive
        case .suspect: self = .suspect
        case .dead: self = .dead
        case .left: self = .left
        }
    }
}
