import Depth
import Ports
import Telemetry
import Testing
import Upkeep

/// Nodes that share one standing duty, in steps of half a second.
private struct DutyFlock {
    struct Member {
        let id: Owner
        /// A node of 0.3 knows only the ring.
        let isOld: Bool
        var duty: StandingDuty
        var isAble = true
        /// Its side of a partition; nil while it is dead.
        var side: Int? = 0
    }

    var members: [Member] = []
    var random: SeededGenerator
    var loss = 0.0
    private var time = Moment(microseconds: 0)
    private var calls: [(from: Int, call: StandingDuty.Call)] = []

    init(seed: UInt64) {
        random = SeededGenerator(seed: seed)
        for index in 0...random.draw(below: 5) { members.append(member(index, incarnation: 0)) }
    }

    private mutating func member(_ index: Int, incarnation: UInt64) -> Member {
        let id = Owner(name: "n\(index)", incarnation: incarnation)
        return Member(id: id, isOld: random.draw(below: 5) == 0, duty: StandingDuty(on: id))
    }

    /// The first is the ring's owner.
    func side(_ side: Int?) -> [Member] { members.filter { side != nil && $0.side == side } }

    var holders: [Owner] {
        members.filter { $0.side != nil && ($0.isOld ? side($0.side)[0].id == $0.id : $0.duty.isHeld(time)) }.map(\.id)
    }

    mutating func disturb() {
        let index = random.draw(below: members.count)
        switch random.draw(below: 7) {
        case 0: members[index].side = nil
        case 1: members[index] = member(index, incarnation: members[index].id.incarnation + 1)
        case 2: members[index].side = members[index].side.map { 1 - $0 }
        case 3: setAll(isAble: false)
        default: members[index].isAble.toggle()
        }
    }

    mutating func setAll(isAble: Bool) { for index in members.indices { members[index].isAble = isAble } }

    /// - Returns: All the sets of holders that there were.
    @discardableResult
    mutating func run(seconds: Int) -> Set<[Owner]> {
        var seen: Set = [holders]
        for _ in 0..<2 * seconds {
            time = time.advanced(byMicroseconds: 500_000)
            for (index, one) in members.enumerated() where !one.isOld {
                let all = side(one.side).map(\.id)
                members[index].duty.follow(owner: all.first)
                let isFailing = one.duty.isHeld(time) && !one.isAble
                calls += members[index].duty.tick(isFailing: isFailing, peers: all.filter { $0 != one.id }, time).map {
                    (index, $0)
                }
            }
            for (from, call) in exchange(&calls, with: []) {
                guard random.drawUnit() >= loss else {
                    calls.append((from, call))
                    continue
                }
                let reply = reply(to: call, of: members[from])
                calls += members[from].duty.take(random.drawUnit() < loss ? nil : reply, to: call, time).map {
                    (from, $0)
                }
            }
            seen.insert(holders)
        }
        return seen
    }

    private mutating func reply(to call: StandingDuty.Call, of sender: Member) -> StandingDuty.Reply? {
        guard let index = members.firstIndex(where: { $0.id == call.node && $0.side == sender.side }) else {
            return nil
        }
        guard !members[index].isOld, members[index].duty.obey(call.order, of: sender.id, time) else { return .declined }
        return members[index].isAble ? .works : .fails
    }
}

@Suite(.tags(.seeded)) struct DutyTests {
    @Test(arguments: Depth.seeds(quick: 10, deep: 2_000))
    func eachSideKeepsOneHolderWhichIsAbleIfAnyIs(seed: UInt64) {
        var flock = DutyFlock(seed: seed)
        for _ in 0..<6 {
            flock.loss = flock.random.drawUnit()
            for _ in 0..<3 {
                flock.disturb()
                flock.run(seconds: flock.random.draw(below: 12))
            }
            flock.loss = 0
            flock.run(seconds: 30)
            let holders = flock.holders
            for side in [flock.side(0), flock.side(1)] where !side.isEmpty {
                let canMove = !side[0].isOld && side.contains { $0.isAble && !$0.isOld }
                #expect(side.filter { holders.contains($0.id) }.map { $0.isAble || !canMove } == [true])
            }
            #expect(flock.run(seconds: 25) == [holders])
        }
    }

    @Test(arguments: Depth.seeds(quick: 10, deep: 2_000))
    func anOutageForAllMovesNothing(seed: UInt64) {
        var flock = DutyFlock(seed: seed)
        flock.members[0].isAble = seed.isMultiple(of: 2)
        flock.run(seconds: 30)
        let holders = flock.holders
        for isAble in [false, true] {
            flock.setAll(isAble: isAble)
            #expect(flock.run(seconds: 1 + flock.random.draw(below: 60)) == [holders])
        }
    }

    /// The holder still waits for its next try when the broker returns.
    @Test func aHolderWhoseProbeWorksKeepsTheDuty() {
        let (me, peer) = (Owner(name: "a", incarnation: 0), Owner(name: "b", incarnation: 0))
        var (duty, probed) = (StandingDuty(on: me), [Owner]())
        duty.follow(owner: me)
        for time in (0..<20).map({ Moment(microseconds: $0 * 1_000_000) }) {
            for call in duty.tick(isFailing: true, peers: [peer], time) {
                probed.append(call.node)
                _ = duty.take(.works, to: call, time)
            }
            #expect(duty.isHeld(time))
        }
        #expect(probed == [peer, me])
    }

    private enum Way: CaseIterable {
        case open, closed, refusing, slow, unknown

        var answer: PostAnswer? {
            switch self {
            case .open: .answered(status: 200, retryAfter: nil)
            case .refusing: .answered(status: 503, retryAfter: nil)
            case .closed, .slow: .unanswered(reason: "")
            case .unknown: nil
            }
        }
    }

    @Test(arguments: Depth.seeds(quick: 10, deep: 2_000))
    func aMessageFindsAnOpenWayAndEachAttemptArrivesAtMostOnce(seed: UInt64) {
        var (random, time) = (SeededGenerator(seed: seed), Moment(microseconds: 0))
        let nodes = (0...random.draw(below: 5)).map { Owner(name: "n\($0)", incarnation: 0) }
        var duty = Duty(owner: nodes[0])
        for _ in 0..<20 {
            var ways = [nodes[0]: Way.allCases[random.draw(below: 4)]]
            for node in nodes.dropFirst() where random.draw(below: 6) > 0 {
                ways[node] = Way.allCases[random.draw(below: 5)]
            }
            duty.follow(nodes.dropFirst().filter { ways[$0] != nil })
            var (holders, used) = (Set([duty.holder]), [Way?]())
            let former = duty.holder
            for _ in 0...2 * nodes.count {
                time = time.advanced(byMicroseconds: Duty.searchPause)
                var errand = Errand(time)
                used = []
                while let node = errand.next(for: duty, time) {
                    used.append(ways[node])
                    if ways[node] == .slow { time = time.advanced(byMicroseconds: 10_000_000) }
                    errand.take(ways[node]?.answer, from: node, for: &duty, time)
                    holders.insert(duty.holder)
                }
                #expect(used.count { $0 != .closed && $0 != .unknown } <= 1)
                #expect((errand.answer == Way.open.answer) == used.contains(.open))
            }
            let stays = ways[former] == .unknown ? holders.isSubset(of: [former, nodes[0]]) : holders == [former]
            #expect(ways.values.contains(.open) ? used == [.open] : stays)
        }
    }
}
