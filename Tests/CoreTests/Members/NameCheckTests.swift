import Core
import Telemetry
import Testing

/// A newcomer at the host `new` asks the running member `a`.
@Suite struct NameCheckTests {
    /// - Returns: The outcome, and the ticks that it took.
    private static func check(_ name: String, asking cores: [String: MembershipCore], host: String = "new")
        -> (state: NameCheck.State, ticks: Int)
    {
        var cores = cores
        let me = MemberID(name: name, address: MemberAddress(host: host, port: 1), incarnation: 9)
        var check = NameCheck(me: me, flock: 7, seeds: [LoneCore.id("a").address], now: Moment(microseconds: 0))
        var ticks = 0
        while check.state == .asking, ticks < 100 {
            let now = Moment(microseconds: Int64(ticks) * 100_000)
            ticks += 1
            for (message, to) in check.tick(now) {
                for effect in cores[to.host]?.handle(.received(message, from: me.address), now: now) ?? [] {
                    guard case .send(let answer, _) = effect else {
                        Issue.record("the check changed a member: \(effect)")
                        continue
                    }
                    check.receive(answer, from: to, now)
                }
            }
        }
        return (check.state, ticks)
    }

    private static let seed = LoneCore(knowing: "b").core

    @Test func aNewNameIsFreeAtOnce() {
        #expect(Self.check("c", asking: ["a": Self.seed]) == (.free, 1))
    }

    @Test func aRestartAtTheSameAddressIsFreeAtOnce() {
        #expect(Self.check("b", asking: ["a": Self.seed], host: "b") == (.free, 1))
    }

    @Test(arguments: ["a", "b"]) func theNameOfARunningMemberIsTaken(_ name: String) {
        var other = MembershipCore(id: LoneCore.id("b"), flock: 7, seed: 4)
        _ = other.handle(.started(seeds: []), now: Moment(microseconds: 0))
        #expect(Self.check(name, asking: ["a": Self.seed, "b": other]).state == .taken(by: LoneCore.id(name)))
    }

    @Test func neitherACrashedNamesakeNorASilentSeedHoldsTheStartUpForLong() {
        #expect(Self.check("b", asking: ["a": Self.seed]) == (.free, 11))
        #expect(Self.check("b", asking: [:]) == (.free, 5))
    }
}
