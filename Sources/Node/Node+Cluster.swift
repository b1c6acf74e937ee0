import Core
import Distributed
import Pipeline
package import Ports
import Synchronization
import Telemetry

/// Cluster status, as reported by this node.
extension Node {
    package func cluster() async -> ClusterView {
        await askStatuses()
        let view = flock?.view
        let ring = ring.withLock { $0 }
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

    /// The names of the members that have not left of their own accord, this node's included.
    package var memberNames: [String] {
        [settings.name] + (flock?.view.storeUsers ?? [])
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

    package func ledgerOfFlock() async -> FlockLedger {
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
        let peers = peers
        let owners = peers.owners
        let answers = await peers.ask(owners, within: Self.peerTimeout) { owner in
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
        let known = statuses.withLock { $0 }
        let own = ClusterView.Member(
            name: settings.name, address: settings.gossipAddress, http: settings.httpAddress,
            status: isLeaving ? .left : .alive, incarnation: owner.incarnation, ringShare: ring.share(of: owner),
            devices: await scoring.whenLocal { $0.devicesCount } ?? 0, version: settings.version, since: startedAt)
        let others = (view?.all ?? []).map { member in
            let owner = Owner(name: member.name, incarnation: member.id.incarnation)
            return ClusterView.Member(
                name: member.name, address: "\(member.id.address)", http: member.metadata.httpAddress,
                status: ClusterView.Member.Status(member.status), incarnation: member.id.incarnation,
                ringShare: ring.share(of: owner), devices: member.status.isPresent ? known[owner]?.devices ?? 0 : 0,
                version: member.metadata.version, since: view?.since[member.name] ?? startedAt)
        }
        return ([own] + others).sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    }

    private var isLeaving: Bool {
        state.withLock { if case .draining = $0 { true } else { false } }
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
