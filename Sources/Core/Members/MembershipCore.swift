package import Telemetry

/// Cluster membership: SWIM (Das, Gupta, Motivala 2002) with Lifeguard (Dadgar, Phillips, Currey 2018).
///
/// It is deterministic, with no clock, socket or randomness of its own. The node drives it, as does a simulated network
/// that searches for schedules that violate the guarantees below.
///
/// ## How to drive it
///
/// Send `started`, then `tick` about ten times a second and each message as it arrives. Send outgoing messages in
/// order. They may be lost, delayed, duplicated or reordered; a full buffer counts as a loss.
///
/// ## Guarantees
///
/// 1. **Rows are monotonic.** A row is replaced only by one that `supersedes` it, so message order does not matter.
///    Only a member raises its own revision, which is how it refutes a suspicion.
/// 2. **Suspicion precedes death.** A silent member is first suspected, and learns that from the next ping to reach it.
///    Five observers probe it immediately; the more confirm, the less time it has to refute.
/// 3. **Local health comes first.** Missing acks and nacks, refuted suspicions and stalls lengthen this node's
///    timeouts. A stall never expires a timeout that began before it.
/// 4. **Tables converge.** Every message carries a digest of the sender's table. On a mismatch, both sides immediately
///    pull the differing parts. A member dead in a pulled table is only suspected, so that it can refute.
/// 5. **Partitions heal.** Dead members and seeds are pinged indefinitely at a low rate. Peers are asked about the dead
///    just as often, because digests cover only present members and a leave is gossiped only once.
/// 6. **The later process wins.** Of two processes with one name, the later one is the member. The other gets
///    `superseded` and stops sending.
package struct MembershipCore: Hashable, Sendable {
    package let limits: MembershipLimits
    package let flock: UInt64
    /// This node's own row.
    package internal(set) var me: Member
    package internal(set) var phase = Phase.waiting
    package internal(set) var counts = Counts()

    // The table: rows in arrival order, each name's row index, and the row indices in ring order.
    var rows: [Row] = []
    var places: [String: Int] = [:]
    var ring: [Int] = []
    /// The row indices of suspected members.
    var suspects: [Int] = []
    package internal(set) var partDigests = [UInt64](repeating: 0, count: MembershipLimits.partsCount)
    /// The digest of all present members, including this node. Equal digests mean equal tables.
    package internal(set) var digest: UInt64 = 0
    package internal(set) var presentCount = 1
    /// Increases whenever a row changes, so an unchanged count means unchanged `members`.
    package internal(set) var changesCount: UInt64 = 0
    let myPoint: UInt64
    let myPart: Int

    // Probing.
    var random: SeededGenerator
    var probes: [Probe] = []
    var relays: [Relay] = []
    var numbersCount: UInt64
    var probesCount: UInt64 = 0
    /// Whether to probe the successor on the next tick, because the previous one was just suspected.
    var isSuccessorDue = false
    var round: [Int] = []
    var nextProbeAt = Moment(microseconds: .min)
    var nextGoneProbeAt = Moment(microseconds: .min)
    var lastSeedProbeAt = Moment(microseconds: 0)
    var nextForgetAt = Moment(microseconds: .min)
    var seeds: [MemberAddress] = []
    var lastTick: Moment?
    /// The local health multiplier of Lifeguard, less one: 0 is healthy.
    package internal(set) var health = 0

    // Gossip.
    var news = RumorQueue()
    var nextGossipAt = Moment(microseconds: .min)
    var nextPullAt = Moment(microseconds: .min)
    var nextStrangerAnswersAt = Moment(microseconds: .min)
    var strangerAnswersLeft = 0

    /// - Parameters:
    ///   - id: its incarnation must be larger than at every earlier start under this name.
    ///   - seed: the random seed; different on every node.
    package init(
        id: MemberID, flock: UInt64, metadata: MemberMetadata = MemberMetadata(), seed: UInt64,
        limits: MembershipLimits = MembershipLimits()
    ) {
        self.limits = limits
        self.flock = flock
        me = Member(id: id, revision: 0, status: .alive, metadata: metadata)
        myPoint = Member.point(of: id.name)
        myPart = Self.part(of: myPoint)
        random = SeededGenerator(seed: seed)
        // Start at a random number, so that acks for a previous process at this address do not match.
        numbersCount = UInt64(random.draw(below: Self.firstNumbersCount))
        digest = me.digest
        partDigests[myPart] = digest
    }

    package mutating func handle(_ event: Event, now: Moment) -> [Effect] {
        var effects: [Effect] = []
        switch event {
        case .started(let addresses):
            guard phase == .waiting else { break }
            phase = .running
            nextProbeAt = now.advanced(byMicroseconds: draw(limits.probeInterval))
            nextGoneProbeAt = now.advanced(byMicroseconds: draw(limits.goneProbeInterval))
            lastSeedProbeAt = now.advanced(byMicroseconds: -limits.joinInterval)
            announceMyself()
            resolve(addresses, now)
            probeSeeds(now, &effects)
        case .seedsResolved(let addresses): resolve(addresses, now)
        case .received(let message, let from): receive(message, from: from, now, &effects)
        case .metadataChanged(let metadata):
            guard metadata != me.metadata, me.status == .alive else { break }
            me.metadata = metadata
            reviseMyself(above: me.revision)
        case .expel(let id):
            guard phase.speaks, id.name != me.name, var row = member(id.name), row.id == id else { break }
            row.status = .left
            take(Rumor(row), now, &effects)
        case .leave: leave(now, &effects)
        case .tick: tick(now, &effects)
        }
        if phase.speaks { gossip(now, &effects) }
        return effects
    }

    private mutating func tick(_ now: Moment, _ effects: inout [Effect]) {
        guard phase.speaks else { return }
        detectStall(now)
        lastTick = now
        if case .leaving(let until) = phase, now >= until {
            phase = .left
            effects.append(.left)
            return
        }
        moveProbes(now, &effects)
        moveRelays(now, &effects)
        endSuspicions(now, &effects)
        guard phase == .running else { return }
        remindSuspects(now, &effects)
        probeNext(now, &effects)
        probeGone(now, &effects)
        probeSeeds(now, &effects)
        forgetOld(now)
    }

    private mutating func leave(_ now: Moment, _ effects: inout [Effect]) {
        guard phase == .running else { return }
        phase = .leaving(until: now.advanced(byMicroseconds: limits.leaveLinger))
        changeMyself { $0.status = .left }
        announceMyself()
        // Leaving happens only once, so notify members directly instead of waiting for gossip.
        for member in drawMembers(limits.leaveTellsMax, except: nil, { $0.isPresent }) {
            send(.gossip, to: member.address, about: nil, introduces: true, &effects)
        }
    }

    private mutating func resolve(_ addresses: [MemberAddress], _ now: Moment) {
        seeds = Array(Set(addresses).subtracting([me.id.address]).sorted().prefix(limits.seedsMax))
    }

    mutating func draw(_ bound: Int64) -> Int64 {
        Int64(random.draw(below: Int(max(1, bound))))
    }
}

extension MembershipCore {
    package enum Event: Hashable, Sendable {
        case started(seeds: [MemberAddress])
        /// The names of the seeds were looked up again.
        case seedsResolved([MemberAddress])
        case received(Message, from: MemberAddress)
        case tick
        case leave
        /// Announces that another process has left, which it cannot refute. Its next run is a new member.
        case expel(MemberID)
        case metadataChanged(MemberMetadata)
    }

    package enum Effect: Hashable, Sendable {
        case send(Message, to: MemberAddress)
        /// Another member's row was added or replaced.
        case memberChanged(Member)
        /// A later process has this node's name: stop, or start again with a larger incarnation.
        case superseded(by: MemberID)
        /// The leave announcement has spread; the process may exit.
        case left
    }

    package enum Phase: Hashable, Sendable {
        /// → running
        case waiting
        /// → leaving, superseded
        case running
        /// Still answers messages. → left
        case leaving(until: Moment)
        case left
        case superseded

        var speaks: Bool {
            switch self {
            case .running, .leaving: true
            case .waiting, .left, .superseded: false
            }
        }
    }

    /// Counters since startup.
    package struct Counts: Hashable, Sendable {
        /// Messages that exceeded a size limit.
        package internal(set) var malformed = 0
        package internal(set) var ofOtherFlocks = 0
        package internal(set) var refutations = 0
        package internal(set) var suspicions = 0
        package internal(set) var standstills = 0
        /// Rows dropped because the table was full.
        package internal(set) var refusedMembers = 0
        /// Pings or ping requests dropped because too many were in flight.
        package internal(set) var refusedProbes = 0
    }

    struct Row: Hashable, Sendable {
        var member: Member
        /// The row's ring position, its table part, and its contribution to the digests.
        let point: UInt64
        let part: Int
        var digest: UInt64
        var suspicion: Suspicion?
        /// When the member died or left.
        var goneSince: Moment?
        /// The number of queued updates about this row.
        var newsCount = 0
    }

    struct Suspicion: Hashable, Sendable {
        let since: Moment
        /// The earliest time the suspect can be declared dead. Local stalls postpone it.
        var earliestEnd: Moment
        /// The first accuser and those that confirmed it, sorted.
        var accusers: [String]
        let confirmationsWanted: Int
        /// When to ping the suspect again.
        var remindAt: Moment
    }

    /// Bounds the first ping number, so that numbers fit in three bytes for a process's first days.
    static let firstNumbersCount = 1 << 20
}
