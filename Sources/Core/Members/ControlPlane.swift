package import Ports
package import Telemetry

/// The control plane's state machine: membership, and the slot owners derived from it.
///
/// It has no clock, socket or randomness of its own. One actor drives it on a node, as does a simulated network of a
/// thousand nodes.
///
/// ## How to drive it
///
/// Send `started`, then `tick` about ten times a second and each message as it arrives. Perform the effects in order.
/// Answer `resolveSeeds` with `seedsResolved` at any later time.
///
/// ## Guarantees
///
/// 1. **Equal tables give equal rings.** The owners are the present members, including this node unless it is leaving,
///    and `Ring(owners)` is the same function everywhere.
/// 2. **No ring before joining.** A joining node reports no owners until its table matches another member's or
///    `ControlPlaneLimits.joinTimeout` expires. Its readings wait until then.
/// 3. **Not ready with the wrong key.** A node that found no members keeps waiting while a seed uses a different
///    cluster key. Alone, it would report an empty fleet. So does a group of nodes that is no larger than the number of
///    such seeds.
/// 4. **Changes are batched.** Owners change at most once per tick.
package struct ControlPlane: Hashable, Sendable {
    package let limits: ControlPlaneLimits
    package private(set) var membership: MembershipCore
    /// The owners last reported; nil before the first report.
    package private(set) var owners: [Owner]?
    package private(set) var join = Join.waiting
    /// `MembershipCore.changesCount` when the owners were last worked out.
    private var lookedAt: UInt64?
    private var nextResolveAt = Moment(microseconds: .min)
    private var startedAt = Moment(microseconds: .min)
    /// The resolved `--join` addresses, excluding this node's own.
    private var seeds: [MemberAddress] = []
    /// When each seed was last seen using a different cluster key.
    private var shutOutAt: [MemberAddress: Moment] = [:]
    /// Other clusters seen so far, so that each is reported once.
    private var strangers: Set<UInt64> = []

    package init(_ membership: MembershipCore, limits: ControlPlaneLimits = ControlPlaneLimits()) {
        self.limits = limits
        self.membership = membership
    }

    package mutating func handle(_ event: Event, now: Moment) -> [Effect] {
        var effects: [Effect] = []
        switch event {
        case .started(let seeds, let isToldToJoin):
            startedAt = now
            join = isToldToJoin ? .joining(until: now) : .alone
            learn(seeds)
            nextResolveAt = now.advanced(byMicroseconds: resolvePause)
            step(.started(seeds: seeds), now, &effects)
        case .seedsResolved(let seeds):
            learn(seeds)
            step(.seedsResolved(seeds), now, &effects)
        case .shutOut(let address): shutOut(by: address, now, &effects)
        case .received(let message, let from):
            noteStranger(message, from: from, &effects)
            step(.received(message, from: from), now, &effects)
            noteJoin(message, now, &effects)
        case .metadataChanged(let metadata): step(.metadataChanged(metadata), now, &effects)
        case .expel(let id): step(.expel(id), now, &effects)
        case .leave: step(.leave, now, &effects)
        case .tick:
            step(.tick, now, &effects)
            resolve(now, &effects)
            loseJoinPatience(now, &effects)
            tellOwners(&effects)
        }
        return effects
    }

    private mutating func step(_ event: MembershipCore.Event, _ now: Moment, _ effects: inout [Effect]) {
        for effect in membership.handle(event, now: now) {
            switch effect {
            case .send(let message, let address): effects.append(.send(message, to: address))
            case .memberChanged(let member): effects.append(.memberChanged(member))
            case .superseded(let id): effects.append(.superseded(by: id))
            case .left: effects.append(.left)
            }
        }
    }

    // MARK: Joining

    /// Completes the join when another member's digest matches ours, since this node then knows all its members.
    private mutating func noteJoin(_ message: Message, _ now: Moment, _ effects: inout [Effect]) {
        guard message.flock == membership.flock, message.sender.name != membership.me.name,
            message.digest == membership.digest, membership.presentCount > 1
        else { return }
        let isAsking = now < startedAt.advanced(byMicroseconds: limits.keysAskedWithin)
        guard (isAsking ? silentSeeds.count : shutOutCount(now)) < membership.presentCount else { return }
        endJoin(.joined, &effects)
    }

    private func shutOutCount(_ now: Moment) -> Int {
        shutOutAt.values.count { now < $0.advanced(byMicroseconds: limits.shutOutMemory) }
    }

    private mutating func loseJoinPatience(_ now: Moment, _ effects: inout [Effect]) {
        guard case .joining(let until) = join, now >= until else { return }
        guard shutOutCount(now) == 0 else { return }
        endJoin(.alone, &effects)
    }

    /// Updates the seeds and the join deadline, since names may resolve to new nodes during the join.
    private mutating func learn(_ addresses: [MemberAddress]) {
        seeds = addresses.filter { $0 != membership.me.id.address }
        guard case .joining = join else { return }
        let patience = seeds.isEmpty ? limits.noSeedsTimeout : limits.joinTimeout
        join = .joining(until: startedAt.advanced(byMicroseconds: patience))
    }

    /// The seeds to check for a cluster key mismatch, while this node joins: those that are no members.
    package var silentSeeds: [MemberAddress] {
        guard case .joining = join else { return [] }
        let known = Set(membership.members.map(\.id.address))
        return seeds.filter { !known.contains($0) }
    }

    private mutating func shutOut(by address: MemberAddress, _ now: Moment, _ effects: inout [Effect]) {
        guard case .joining = join, seeds.contains(address) else { return }
        if shutOutAt.isEmpty { effects.append(.shutOut(by: address)) }
        shutOutAt = shutOutAt.filter { seeds.contains($0.key) }
        shutOutAt[address] = now
    }

    private mutating func endJoin(_ state: Join, _ effects: inout [Effect]) {
        guard join != state, join != .joined else { return }
        join = state
        effects.append(.joinEnded(state))
        tellOwners(&effects)
    }

    private mutating func noteStranger(_ message: Message, from: MemberAddress, _ effects: inout [Effect]) {
        guard message.flock != membership.flock, strangers.count < limits.strangersMax,
            strangers.insert(message.flock).inserted
        else { return }
        effects.append(.strangerHeard(flock: message.flock, at: from))
    }

    private mutating func resolve(_ now: Moment, _ effects: inout [Effect]) {
        guard now >= nextResolveAt, join != .waiting else { return }
        nextResolveAt = now.advanced(byMicroseconds: resolvePause)
        effects.append(.resolveSeeds)
    }

    private var resolvePause: Int64 {
        guard seeds.isEmpty else { return limits.resolveInterval }
        return if case .joining = join { limits.lonelyResolveInterval } else { limits.aloneResolveInterval }
    }

    // MARK: Owners

    private mutating func tellOwners(_ effects: inout [Effect]) {
        switch join {
        case .waiting, .joining: return
        case .alone, .joined: break
        }
        guard membership.changesCount != lookedAt else { return }
        lookedAt = membership.changesCount
        let next = currentOwners
        guard next != owners else { return }
        owners = next
        effects.append(.ownersChanged(next))
    }

    private var currentOwners: [Owner] {
        membership.members.filter(\.status.isPresent)
            .map { Owner(name: $0.name, incarnation: $0.id.incarnation) }.sorted()
    }
}

extension ControlPlane {
    package enum Event: Hashable, Sendable {
        /// - `isToldToJoin`: whether seeds were configured, even if they do not resolve yet.
        case started(seeds: [MemberAddress], isToldToJoin: Bool)
        case seedsResolved([MemberAddress])
        case received(Message, from: MemberAddress)
        /// The node at this address uses a different cluster key.
        case shutOut(by: MemberAddress)
        case metadataChanged(MemberMetadata)
        case expel(MemberID)
        case leave
        case tick
    }

    package enum Effect: Hashable, Sendable {
        case send(Message, to: MemberAddress)
        case memberChanged(Member)
        /// The new owners, sorted. Use `Ring(owners)` from now on.
        case ownersChanged([Owner])
        /// Look the seeds' names up again; answered by `seedsResolved`.
        case resolveSeeds
        /// `joined`, or `alone` if no member answered in time. `alone` may later become `joined`.
        case joinEnded(Join)
        /// A seed uses a different cluster key, and this node waits while it does. Emitted once.
        case shutOut(by: MemberAddress)
        /// A node of another cluster sent a message. Emitted once per cluster.
        case strangerHeard(flock: UInt64, at: MemberAddress)
        /// A later process has this node's name.
        case superseded(by: MemberID)
        /// The leave announcement has spread; the process may exit.
        case left
    }

    package enum Join: Hashable, Sendable {
        /// Not started. → joining, alone
        case waiting
        /// → joined, alone
        case joining(until: Moment)
        /// No other node was configured or found. → joined
        case alone
        case joined
    }
}

/// All timeouts and limits of the control plane. Times are in microseconds.
package struct ControlPlaneLimits: Hashable, Sendable {
    /// How long a joining node waits for the cluster before continuing alone.
    package var joinTimeout: Int64 = 10_000_000
    /// The join timeout if the seeds resolve to no other node. A cluster's first node should start quickly, and nodes
    /// that start with it soon appear in DNS.
    package var noSeedsTimeout: Int64 = 2_000_000
    package var lonelyResolveInterval: Int64 = 500_000
    /// How often a node that continued alone resolves its seeds. DNS caches answers for seconds, so nodes that started
    /// together may each serve alone until one finds another.
    package var aloneResolveInterval: Int64 = 5_000_000
    /// How long a key mismatch is remembered. A probed seed repeats it every second, and a node that has this one as a
    /// seed every five (`MembershipLimits.seedProbeInterval`).
    package var shutOutMemory: Int64 = 12_000_000
    /// How long members that are fewer than the silent seeds wait for those seeds to show their keys.
    package var keysAskedWithin: Int64 = 2_500_000
    /// How often the seeds' names are resolved again.
    package var resolveInterval: Int64 = 30_000_000
    /// Maximum number of other clusters remembered, so that each is reported once.
    package var strangersMax = 64

    package init() {}
}
