package import Core
package import Logging
package import Platform
package import Ports
package import Synchronization
package import Telemetry
package import Transport

/// This node's control plane: drives `ControlPlane` with the gossip socket and the node's clock.
///
/// It makes no decisions. Other roles read its state from a snapshot, so the data plane never waits for it.
package actor Flock {
    package struct Settings: Sendable {
        /// This node's name, advertised address and incarnation.
        package var me: MemberID
        package var metadata: MemberMetadata
        /// The `--join` addresses. They are re-resolved for as long as the node runs.
        package var seeds: [Seed]

        package init(me: MemberID, metadata: MemberMetadata, seeds: [Seed]) {
            self.me = me
            self.metadata = metadata
            self.seeds = seeds
        }
    }

    /// A host and port. A host name stands for all its addresses.
    package typealias Seed = MemberAddress

    let settings: Settings
    private let transport: GossipTransport
    let system: ClusterActorSystem
    private let clock: SystemClock
    let logger: Logger
    private var plane: ControlPlane?
    /// The check that comes before `plane`, and what `plane` will start with.
    private var entry: (check: NameCheck, flock: FlockID, seeds: [MemberAddress])?
    nonisolated let state: Mutex<FlockView>
    /// Ring updates. Only the newest is buffered.
    package nonisolated let rings: AsyncStream<Ring>
    private let ringsInput: AsyncStream<Ring>.Continuation
    private var ring = Ring([])
    private let lookUps: AsyncStream<Void>
    private let lookUpsInput: AsyncStream<Void>.Continuation
    private var ticksCount = 0
    private var hasLeft = false
    private var leaveWaiters: [CheckedContinuation<Void, Never>] = []
    /// Why this node must stop: another process has its name, or the flock runs 0.1 or 0.2.
    package nonisolated let failure = Mutex<String?>(nil)
    /// Yields when `failure` is set.
    package nonisolated let failures: AsyncStream<Void>
    private let failuresInput: AsyncStream<Void>.Continuation
    /// What is preventing this node from joining, if anything.
    package nonisolated let obstacle = Mutex<String?>(nil)
    /// The last seed that was heard with another cluster key, and when.
    package nonisolated let strangeSeed = Mutex<(address: MemberAddress, at: Moment)?>(nil)

    /// How often the control plane's deadlines are checked.
    static let tickPeriod = Duration.milliseconds(100)
    /// How often silent seeds are probed for a cluster key mismatch and members for their release, and how many at a time.
    static let knockPeriod = Duration.seconds(1)
    static let knocksMax = 8
    /// Ticks between checks for members that the membership table has dropped.
    static let ticksPerLook = 1_000
    /// How long a member that left can still be called to hand over its slots, in microseconds.
    static let leaverKept: Int64 = 5_000_000

    package init(
        settings: Settings, transport: GossipTransport, system: ClusterActorSystem, clock: SystemClock, logger: Logger
    ) {
        self.settings = settings
        self.transport = transport
        self.system = system
        self.clock = clock
        self.logger = logger
        state = Mutex(FlockView(me: Member(id: settings.me, revision: 0, status: .alive, metadata: settings.metadata)))
        (rings, ringsInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        (failures, failuresInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        (lookUps, lookUpsInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Runs until cancelled. All control plane I/O runs in child tasks.
    ///
    /// - Parameter id: the cluster id. Until a store supplies one, this is not called and the node owns all slots.
    package func run(as id: FlockID) async {
        await withDiscardingTaskGroup { group in
            let seeds = await transport.resolve(settings.seeds)
            system.setFlock(id)
            transport.watch(seeds)
            entry = (NameCheck(me: settings.me, flock: id.high, seeds: seeds.shuffled(), now: clock.moment), id, seeds)
            askForName()
            group.addTask { await self.tick() }
            group.addTask { await self.receive() }
            group.addTask { await self.lookUp() }
            group.addTask { await self.knock() }
            group.addTask { await self.checkReleases() }
        }
        end()
    }

    private func askForName() {
        if let letters = entry?.check.tick(clock.moment), !letters.isEmpty { transport.send(letters) }
        enter()
    }

    private func enter() {
        guard let (check, id, seeds) = entry, check.state != .asking else { return }
        entry = nil
        if case .taken(let other) = check.state { stayOut(for: other) } else { start(id, seeds) }
    }

    private func start(_ id: FlockID, _ seeds: [MemberAddress]) {
        var random = SystemRandomNumberGenerator()
        plane = ControlPlane(
            MembershipCore(id: settings.me, flock: id.high, metadata: settings.metadata, seed: random.next()))
        logger.info(
            "gossip", metadata: ["me": "\(settings.me)", "flock": "\(id)", "seeds": "\(seeds.map(\.description))"])
        step(.started(seeds: seeds, isToldToJoin: !settings.seeds.isEmpty))
    }

    /// Whether there is nobody to probe or to join.
    private var isAlone: Bool { plane != nil && settings.seeds.isEmpty && state.withLock { $0.members.isEmpty } }

    private func tick() async {
        while await Metronome.pause(for: Self.tickPeriod, mayRest: isAlone) {
            askForName()
            guard plane != nil else { continue }
            for address in transport.takeUnopened() {
                strangeSeed.withLock { $0 = (address, clock.moment) }
                step(.shutOut(by: address))
            }
            step(.tick)
            forgetLeavers()
        }
    }

    private func receive() async {
        for await (message, address) in transport.messages {
            guard !state.withLock({ $0.isExpelled(message.sender) }) else { continue }
            step(.received(message, from: address))
            entry?.check.receive(message, from: address, clock.moment)
            enter()
        }
    }

    private func lookUp() async {
        for await _ in lookUps {
            let seeds = await transport.resolve(settings.seeds)
            transport.watch(seeds)
            step(.seedsResolved(seeds))
        }
    }

    /// Probes silent seeds over TCP, which reports a key mismatch. Datagrams with the wrong key are dropped silently,
    /// and the seed may not know this node's address yet.
    private func knock() async {
        while isJoining, await Metronome.pause(for: Self.knockPeriod) {
            let system = system
            let seeds = (plane?.silentSeeds ?? []).shuffled().prefix(Self.knocksMax)
            await withTaskGroup { group in
                for seed in seeds {
                    group.addTask { await system.knock(host: seed.host, port: seed.port) == nil ? nil : seed }
                }
                for await seed in group { if let seed { step(.shutOut(by: seed)) } }
            }
        }
    }

    private var isJoining: Bool { if case .joining = plane?.join { true } else { entry != nil } }

    /// Announces that this node is leaving. Returns once that has spread, or immediately if there are no peers.
    package func leave() async {
        entry = nil
        guard plane != nil, !hasLeft, !view.present.isEmpty, failure.withLock({ $0 }) == nil else { return }
        step(.leave)
        guard !hasLeft else { return }
        await withCheckedContinuation { leaveWaiters.append($0) }
    }

    /// Resumes all waiting callers and finishes the streams.
    package func end() {
        hasLeft = true
        resumeLeaveWaiters()
        ringsInput.finish()
        lookUpsInput.finish()
    }

    func fail(_ reason: String) {
        failure.withLock { $0 = reason }
        resumeLeaveWaiters()
        failuresInput.yield()
    }

    private func resumeLeaveWaiters() {
        for waiter in leaveWaiters { waiter.resume() }
        leaveWaiters = []
    }

    /// A snapshot of the current cluster state.
    package nonisolated var view: FlockView { state.withLock { $0 } }

    // MARK: Driving the core

    func step(_ event: ControlPlane.Event) {
        guard var effects = plane?.handle(event, now: clock.moment) else { return }
        let letters = effects.compactMap { effect in
            if case .send(let message, let address) = effect { (message, address) } else { nil }
        }
        if !letters.isEmpty { transport.send(letters) }
        effects.removeAll { if case .send = $0 { true } else { false } }
        for effect in effects { perform(effect) }
    }

    private func perform(_ effect: ControlPlane.Effect) {
        switch effect {
        case .send: break  // `step` sends these as one batch
        case .memberChanged(let member): note(member)
        case .ownersChanged(let owners):
            ring = Ring(owners, asIn: ring)
            state.withLock { $0.ring = ring }
            logger.info("ring", metadata: ["members": "\(owners.count)", "digest": "\(ring.digestText)"])
            ringsInput.yield(ring)
        case .resolveSeeds: lookUpsInput.yield()
        case .joinEnded(let join): joinEnded(join)
        case .shutOut(let address): nameObstacle(at: address)
        case .strangerHeard(let flock, let address): nameStranger(flock, at: address)
        case .superseded(let other): giveWay(to: other)
        case .left: end()
        }
    }

    private func note(_ member: Member) {
        let (now, moment) = (clock.instant, clock.moment)
        let isNew = state.withLock { $0.note(member, at: now, moment) }
        if isNew {
            logger.notice(
                "a member is \(member.status.name)",
                metadata: ["member": "\(member.name)", "address": "\(member.id.address)"])
        }
        tellPeers()
    }

    private func forgetLeavers() {
        let now = clock.moment
        if state.withLock({ $0.forgetLeavers(before: now.advanced(byMicroseconds: -Self.leaverKept)) }) { tellPeers() }
        ticksCount += 1
        guard ticksCount % Self.ticksPerLook == 0, let table = plane?.membership else { return }
        state.withLock { $0.forgetGone { table.member($0) != nil } }
    }

    private func tellPeers() {
        system.setPeers(view.peers.map { Peer($0.id) })
    }

    private func joinEnded(_ join: ControlPlane.Join) {
        obstacle.withLock { $0 = nil }
        if join == .joined {
            logger.notice("joined the flock", metadata: ["members": "\(view.present.count)"])
        } else {
            logger.warning("no seed answered; this node runs alone and keeps trying to join")
        }
    }
}

extension MemberStatus {
    package var name: String {
        switch self {
        case .alive: "alive"
        case .suspect: "suspect"
        case .dead: "dead"
        case .left: "left"
        }
    }
}

extension Ring {
    package var digestText: String { String(digest, radix: 16) }
}
