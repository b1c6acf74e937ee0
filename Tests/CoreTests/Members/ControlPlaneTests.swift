import Core
import Ports
import Telemetry
import Testing

struct ControlPlaneTests {
    static let start = Moment(microseconds: 0)

    static func id(_ name: String) -> MemberID {
        MemberID(name: name, address: MemberAddress(host: name, port: 1), incarnation: 5)
    }

    static func plane(_ name: String = "a") -> ControlPlane {
        ControlPlane(MembershipCore(id: id(name), flock: 7, seed: 1))
    }

    static func owners(_ effects: [ControlPlane.Effect]) -> [[String]] {
        effects.compactMap { if case .ownersChanged(let owners) = $0 { owners.map(\.name) } else { nil } }
    }

    /// Exchanges messages between two planes until none are left, and returns their other effects.
    static func talk(
        _ first: inout ControlPlane, _ second: inout ControlPlane, _ effects: [ControlPlane.Effect], now: Moment
    ) -> [ControlPlane.Effect] {
        var others: [ControlPlane.Effect] = []
        var queue = effects
        for _ in 0..<100 where !queue.isEmpty {
            guard case .send(let message, let address) = queue.removeFirst() else { continue }
            var next: [ControlPlane.Effect] = []
            let from = message.sender.address
            if address.host == first.membership.me.name {
                next = first.handle(.received(message, from: from), now: now)
            }
            if address.host == second.membership.me.name {
                next = second.handle(.received(message, from: from), now: now)
            }
            others += next
            queue += next
        }
        return others
    }

    @Test func aNodeThatIsNotToldToJoinOwnsAllAtTheFirstTick() {
        var plane = Self.plane()
        #expect(Self.owners(plane.handle(.started(seeds: [], isToldToJoin: false), now: Self.start)).isEmpty)
        #expect(Self.owners(plane.handle(.tick, now: Self.start)) == [["a"]])
        #expect(Self.owners(plane.handle(.tick, now: Self.start)).isEmpty, "told once")
    }

    @Test func aNodeThatFindsNoPeerRunsAloneAfterTheTimeout() {
        var plane = Self.plane()
        _ = plane.handle(.started(seeds: [Self.id("b").address], isToldToJoin: true), now: Self.start)
        let almost = Moment(microseconds: plane.limits.joinTimeout - 1)
        #expect(Self.owners(plane.handle(.tick, now: almost)).isEmpty)
        let effects = plane.handle(.tick, now: almost.advanced(byMicroseconds: 1))
        #expect(effects.contains(.joinEnded(.alone)))
        #expect(Self.owners(effects) == [["a"]])
    }

    /// A seed name may not resolve yet, or may resolve to this node itself.
    @Test(arguments: [[], ["a"]]) func aNodeWithoutSeedsIsReadySoon(_ names: [String]) {
        var plane = Self.plane("a")
        _ = plane.handle(.started(seeds: names.map { Self.id($0).address }, isToldToJoin: true), now: Self.start)
        let end = Moment(microseconds: plane.limits.noSeedsTimeout)
        #expect(Self.owners(plane.handle(.tick, now: end.advanced(byMicroseconds: -1))).isEmpty)
        #expect(Self.owners(plane.handle(.tick, now: end)) == [["a"]])
    }

    /// A stale DNS answer may have omitted the other nodes.
    @Test func aNodeThatWentOnAloneLooksForOthersAgainSoon() {
        var plane = Self.plane("a")
        _ = plane.handle(.started(seeds: [], isToldToJoin: true), now: Self.start)
        let end = Moment(microseconds: plane.limits.noSeedsTimeout)
        #expect(plane.handle(.tick, now: end).contains(.joinEnded(.alone)))
        var looksCount = 0
        for second in 1...30 {
            let effects = plane.handle(.tick, now: end.advanced(byMicroseconds: Int64(second) * 1_000_000))
            if effects.contains(.resolveSeeds) { looksCount += 1 }
        }
        #expect((5...7).contains(looksCount))
    }

    /// Seeds are resolved again to find nodes that start at the same time. Then the full join timeout applies.
    @Test func aNewlyResolvedSeedIsWaitedFor() {
        var plane = Self.plane("a")
        _ = plane.handle(.started(seeds: [], isToldToJoin: true), now: Self.start)
        let look = Moment(microseconds: plane.limits.lonelyResolveInterval)
        #expect(plane.handle(.tick, now: look).contains(.resolveSeeds))
        _ = plane.handle(.seedsResolved([Self.id("b").address]), now: look)
        #expect(plane.silentSeeds == [Self.id("b").address])
        let almost = Moment(microseconds: plane.limits.joinTimeout - 1)
        #expect(Self.owners(plane.handle(.tick, now: almost)).isEmpty)
        #expect(Self.owners(plane.handle(.tick, now: almost.advanced(byMicroseconds: 1))) == [["a"]])
        #expect(plane.silentSeeds.isEmpty)
    }

    // MARK: Another cluster key

    @Test func aNodeWaitsWhileThoseItIsToJoinHaveAnotherKey() {
        var plane = Self.plane("a")
        let other = Self.id("b").address
        _ = plane.handle(.started(seeds: [other], isToldToJoin: true), now: Self.start)
        let second: Int64 = 1_000_000
        var told: [ControlPlane.Effect] = []
        for time in 1...60 {
            let now = Moment(microseconds: Int64(time) * second)
            told += plane.handle(.shutOut(by: other), now: now) + plane.handle(.tick, now: now)
        }
        #expect(told.filter { $0 == .shutOut(by: other) }.count == 1, "told once")
        #expect(Self.owners(told).isEmpty, "it is not there alone")
        // The seed is gone, or now has the right key and does not reply.
        let end = Moment(microseconds: 60 * second + plane.limits.shutOutMemory)
        #expect(Self.owners(plane.handle(.tick, now: end)) == [["a"]])
        // Once the node is serving, a key mismatch no longer stops it.
        #expect(plane.handle(.shutOut(by: other), now: end).isEmpty)
        #expect(plane.join == .alone && plane.owners?.map(\.name) == ["a"])
    }

    @Test func unknownPeersDoNotDelayReadiness() {
        var plane = Self.plane("a")
        _ = plane.handle(.started(seeds: [Self.id("b").address], isToldToJoin: true), now: Self.start)
        for time in stride(from: Int64(0), to: plane.limits.joinTimeout, by: 100_000) {
            for stranger in ["a", "c"] {
                let effects = plane.handle(.shutOut(by: Self.id(stranger).address), now: Moment(microseconds: time))
                #expect(effects.isEmpty)
            }
        }
        let end = Moment(microseconds: plane.limits.joinTimeout)
        #expect(Self.owners(plane.handle(.tick, now: end)) == [["a"]])
    }

    /// A seed with a different key is ignored once the node has joined the cluster.
    @Test func aJoinedNodeIgnoresKeyMismatches() {
        var first = Self.plane("a")
        var second = Self.plane("b")
        let seeds = [Self.id("a").address, Self.id("c").address]
        var effects = first.handle(.started(seeds: [], isToldToJoin: false), now: Self.start)
        effects += second.handle(.started(seeds: seeds, isToldToJoin: true), now: Self.start)
        _ = Self.talk(&first, &second, effects, now: Self.start)
        for step in 1...30 {
            let now = Moment(microseconds: Int64(step) * 100_000)
            _ = second.handle(.shutOut(by: Self.id("c").address), now: now)
            _ = Self.talk(&first, &second, first.handle(.tick, now: now) + second.handle(.tick, now: now), now: now)
        }
        #expect(second.join == .joined && second.owners?.map(\.name) == ["a", "b"])
    }

    @Test(arguments: [(2, true), (3, true), (3, false)])
    func twoNodesFormNoFlockBesideAsManyWithAnotherKey(others: Int, haveAnotherKey: Bool) {
        var (first, second) = (Self.plane("a"), Self.plane("b"))
        let strangers = (0..<others).map { Self.id("other-\($0)").address }
        let started = ControlPlane.Event.started(
            seeds: [Self.id("a").address, Self.id("b").address] + strangers, isToldToJoin: true)
        _ = Self.talk(
            &first, &second, first.handle(started, now: Self.start) + second.handle(started, now: Self.start),
            now: Self.start)
        for step in 1...(haveAnotherKey ? 600 : 50) {
            let now = Moment(microseconds: Int64(step) * 100_000)
            if haveAnotherKey, step.isMultiple(of: 10) {
                for seed in first.silentSeeds { _ = first.handle(.shutOut(by: seed), now: now) }
                for seed in second.silentSeeds { _ = second.handle(.shutOut(by: seed), now: now) }
            }
            _ = Self.talk(&first, &second, first.handle(.tick, now: now) + second.handle(.tick, now: now), now: now)
        }
        #expect(first.membership.presentCount == 2)
        #expect([first, second].map(\.owners?.count) == (haveAnotherKey ? [nil, nil] : [2, 2]))
    }

    @Test func twoNodesJoinAndAgreeOnTheOwners() {
        var first = Self.plane("a")
        var second = Self.plane("b")
        var effects = first.handle(.started(seeds: [], isToldToJoin: false), now: Self.start)
        effects += second.handle(.started(seeds: [Self.id("a").address], isToldToJoin: true), now: Self.start)
        var told = Self.talk(&first, &second, effects, now: Self.start)
        for step in 1...30 {
            let now = Moment(microseconds: Int64(step) * 100_000)
            let more = first.handle(.tick, now: now) + second.handle(.tick, now: now)
            told += more + Self.talk(&first, &second, more, now: now)
        }
        #expect(second.join == .joined)
        #expect(first.owners == second.owners)
        #expect(first.owners?.map(\.name) == ["a", "b"])
        #expect(told.contains(.joinEnded(.joined)))
    }

    @Test func anotherFlockIsNamedOnce() {
        var plane = Self.plane()
        _ = plane.handle(.started(seeds: [], isToldToJoin: false), now: Self.start)
        let message = Message(flock: 8, sender: Self.id("b"), digest: 0, body: .gossip, rumors: [])
        let address = Self.id("b").address
        #expect(
            plane.handle(.received(message, from: address), now: Self.start) == [.strangerHeard(flock: 8, at: address)])
        #expect(plane.handle(.received(message, from: address), now: Self.start).isEmpty)
    }

    @Test func theNamesOfTheSeedsAreLookedUpForEver() {
        var plane = Self.plane()
        _ = plane.handle(.started(seeds: [], isToldToJoin: true), now: Self.start)
        for round in 1...3 {
            let now = Moment(microseconds: Int64(round) * plane.limits.resolveInterval)
            #expect(plane.handle(.tick, now: now).contains(.resolveSeeds))
        }
    }

    @Test func aLeaverIsNoOwner() {
        var plane = Self.plane()
        _ = plane.handle(.started(seeds: [], isToldToJoin: false), now: Self.start)
        _ = plane.handle(.tick, now: Self.start)
        _ = plane.handle(.leave, now: Self.start)
        #expect(Self.owners(plane.handle(.tick, now: Self.start)) == [[]])
    }
}
