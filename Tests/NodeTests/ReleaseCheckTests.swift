import Core
import Distributed
import Logging
import Platform
import Ports
import Synchronization
import Telemetry
import Testing
import Transport

@testable import Node
@testable import Pipeline

/// Like the overview of 0.1 and 0.2, it lacks call 7.
distributed actor OverviewWithoutReport: WireActor {
    typealias ActorSystem = ClusterActorSystem
    static let wireCalls: [WireCall<OverviewWithoutReport>] = [WireCall(1, "status") { try await $0.status() }]
    distributed func status() {}
}

distributed actor OverviewWithReport: WireActor {
    typealias ActorSystem = ClusterActorSystem
    static let wireCalls: [WireCall<OverviewWithReport>] = [WireCall(7, "report") { try await $0.report() }]
    distributed func report() {}
}

/// A control plane on loopback that looks like a node of some release.
private struct StandIn: Sendable {
    enum Release { case second, third, current, starting }

    let id: MemberID
    let flock: Flock
    let system: ClusterActorSystem
    private let transport: GossipTransport
    private let overview: (any Sendable)?

    private static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    var owners: [String] { flock.view.ring.owners.map(\.name).sorted() }
    var failure: String? { flock.failure.withLock { $0 } }

    static func make(_ name: String, _ release: Release, started: UInt64, seed: StandIn? = nil) async throws -> StandIn
    {
        let version = release == .current ? "0.4.0" : "0.1.0"
        let ports = try await LoopbackPorts.bind(name, incarnation: started, version: version, logger: logger)
        let (system, transport) = (ports.system, ports.transport)
        let id = MemberID(name: name, address: ports.address, incarnation: started)
        let settings = Flock.Settings(
            me: id, metadata: MemberMetadata(version: version), seeds: seed.map { [$0.id.address] } ?? [])
        let flock = Flock(
            settings: settings, transport: transport, system: system, clock: SystemClock(), logger: logger)
        let overview = await serve(release, on: system)
        return StandIn(id: id, flock: flock, system: system, transport: transport, overview: overview)
    }

    private static func serve(_ release: Release, on system: ClusterActorSystem) async -> (any Sendable)? {
        let role = Peers.Role.overview
        switch release {
        case .starting: return nil
        case .second:
            await system.register(OverviewWithoutReport.self, as: role)
            let overview = system.start(role) { OverviewWithoutReport(actorSystem: system) }
            return overview
        case .third, .current:
            await system.register(OverviewWithReport.self, as: role)
            let overview = system.start(role) { OverviewWithReport(actorSystem: system) }
            return overview
        }
    }

    static func run(_ nodes: [StandIn], _ body: () async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for node in nodes {
                group.addTask {
                    await node.flock.run(as: FlockID(high: 1, low: 2))
                    await node.system.shutdown()
                    await node.transport.close()
                    withExtendedLifetime(node.overview) {}
                }
            }
            try await body()
            group.cancelAll()
        }
    }
}

@Suite(.timeLimit(.minutes(2))) struct ReleaseCheckTests {
    @Test func onlyASeedThatLacksTheCallStopsTheStart() async throws {
        let old = try await StandIn.make("old", .second, started: 1)
        let third = try await StandIn.make("third", .third, started: 1)
        let starting = try await StandIn.make("starting", .starting, started: 1)
        let system = ClusterActorSystem(node: "new", incarnation: 0)
        try await StandIn.run([old, third, starting]) {
            try await ReleaseCheck.check(seeds: [third.id.address, starting.id.address], from: system)
            var refusal = ""
            try await until {
                do { try await ReleaseCheck.check(seeds: [third.id.address, old.id.address], from: system) } catch {
                    refusal = "\(error)"
                }
                return !refusal.isEmpty
            }
            #expect(refusal.hasPrefix("the seed \(old.id.address) runs Starling 0.1 or 0.2"))
        }
    }

    @Test func aNodeThatStartsInAnOutdatedFlockLeavesIt() async throws {
        let new = try await StandIn.make("new", .current, started: 2)
        let old = try await StandIn.make("old", .second, started: 1, seed: new)
        try await StandIn.run([old, new]) {
            try await until { new.failure != nil && old.flock.view.members["new"]?.status == .left }
            try await until { old.owners == ["old"] }
            #expect(new.failure == ReleaseCheck.reasonToStayOut(for: "node old at \(old.id.address)"))
            #expect(!new.flock.view.isExpelled(old.id))
        }
    }

    @Test func anOutdatedNodeThatComesLaterIsExpelledAndNoOther() async throws {
        let third = try await StandIn.make("third", .third, started: 1)
        let new = try await StandIn.make("new", .current, started: 2, seed: third)
        let starting = try await StandIn.make("starting", .starting, started: 3, seed: new)
        let old = try await StandIn.make("old", .second, started: 4, seed: new)
        try await StandIn.run([third, new, starting, old]) {
            try await until { new.flock.view.isExpelled(old.id) }
            try await until { [third, new].allSatisfy { $0.owners == ["new", "starting", "third"] } }
            #expect(new.failure == nil)
            #expect(new.flock.view.storeUsers.contains("old"), "the file must keep its rows")
            try await until {
                let answers = await ReleaseCheck.areSupported([Peer(new.id)], old.system)
                #expect(answers.isEmpty)
                return new.system.counters.connectionsRefused["other_protocol"] != nil
            }
        }
    }

    @Test func anExpelledNodeIsWelcomeAfterItsUpgrade() {
        func member(_ name: String, _ incarnation: UInt64) -> Member {
            let id = MemberID(name: name, address: MemberAddress(host: name, port: 1), incarnation: incarnation)
            return Member(id: id, revision: 0, status: .alive)
        }
        let (me, old, upgraded, now) = (member("a", 1), member("b", 2), member("b", 3), Moment(microseconds: 0))
        var core = MembershipCore(id: me.id, flock: 1, seed: 1)
        func hear(_ row: Member) -> MemberStatus? {
            let message = Message(flock: 1, sender: row.id, digest: 0, body: .gossip, rumors: [Rumor(row)])
            _ = core.handle(.received(message, from: row.id.address), now: now)
            return core.member("b")?.status
        }
        _ = core.handle(.started(seeds: []), now: now)
        var statuses = [hear(old)]
        _ = core.handle(.expel(old.id), now: now)
        statuses += [hear(Member(id: old.id, revision: 9, status: .alive)), hear(upgraded)]
        _ = core.handle(.expel(old.id), now: now)
        statuses.append(core.member("b")?.status)
        #expect(statuses == [.alive, .left, .alive, .alive])

        var view = FlockView(me: me)
        _ = view.note(old, at: .epoch, now)
        view.noteExpelled(old.id)
        _ = view.note(upgraded, at: .epoch, now)
        #expect(!view.isExpelled(upgraded.id) && view.storeUsers == ["b"])
    }
}
