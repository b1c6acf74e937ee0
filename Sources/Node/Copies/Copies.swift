package import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry
import Transport

/// Connects the keeper and the node's own log to the flock (docs/develop/decisions/0057).
struct Copies {
    let settings: Node.Settings
    let standing: Standing
    let ingest: Ingest
    let keeper: Keeper
    let peers: Peers
    let farewells: LeaveNotices
    let board: CareBoard
    let neighbourhood: Node.Networking?

    /// How often the node looks at its members, and how often a small flock exchanges news.
    private static let copiesPeriod = Duration.milliseconds(250)
    /// A large flock exchanges news less often: a node sends at most one call in this time, on average.
    private static let newsCallPeriod = Duration.milliseconds(30)
    private static let newsPatience = Duration.seconds(1)

    func run() async {
        // A process that only drains a folder waits for no peer.
        if !settings.listens { await keeper.leave() }
        await withDiscardingTaskGroup { group in
            group.addTask { await self.keeper.run() }
            group.addTask { await self.spreadNews() }
            repeat { await steer() } while await Metronome.pause(for: Self.copiesPeriod, mayRest: true)
        }
    }

    /// Finds what earlier runs have left on disk. Call it before joining the flock.
    func open() async {
        for notice in await keeper.open() { farewells.hear(LeaveNotice(notice)) }
        if let folder = await keeper.unopened.first {
            board.noteLoss(
                in: .copies,
                "Node \(settings.name) cannot open its copy of a peer's readings in \(folder). Check the disk, and remove "
                    + "that folder if the System page shows no orphaned readings")
        }
        await steer()
    }

    func steer() async {
        guard await keeper.memory != nil else { return }
        let ring = standing.ring
        let choice = await keeper.steer(among: peers.flock?.view.sightings ?? [], ring)
        // Until it has joined, a node cannot know that it has no peer on another machine.
        if !ring.owners.isEmpty || !choice.isWanted && !mayFindOtherMachines { await ingest.step(.keepers(choice)) }
        for origin in await keeper.takeDamaged() {
            board.noteLoss(
                in: .copies,
                "The copy of the readings of node \(origin) is damaged on node \(settings.name), so some are lost unless that "
                    + "node returns with its data folder. The System page counts them")
        }
        await noteDepartures()
        guard !ring.owners.isEmpty else { return }
        let departed = farewells.words.sorted { $0.log < $1.log }.compactMap(\.notice)
        await keeper.remember(wantsCopies: choice.isWanted && settings.copies == .auto, departed: departed)
    }

    private func noteDepartures() async {
        // A stored log counts too, because the database's primary may have died with the node.
        for notice in await keeper.takeFarewells() where .start < notice.end { farewells.hear(LeaveNotice(notice)) }
        guard case let words = farewells.words, !words.isEmpty else { return }
        let replaced = await keeper.neighbours.replacedLogs.union(ownNews().logs.compactMap(\.source.replaces))
        for word in words where replaced.contains(word.log) { farewells.forget(word) }
    }

    private var mayFindOtherMachines: Bool {
        neighbourhood?.seeds.contains { !NumericAddress.isLoopback($0.host) } ?? false
    }

    func ownNews() async -> CopyNews {
        var news = await keeper.news(from: standing.owner)
        if let notice = await ingest.notice { news.logs.insert(notice, at: 0) }
        news.singleCopy = await ingest.ledger.singleCopy
        return news
    }

    private func spreadNews() async {
        var told: [Owner: CopyNews] = [:]
        while await Metronome.pause(for: max(Self.copiesPeriod, Self.newsCallPeriod * told.count), mayRest: true) {
            let audience = Set(await keeper.neighbours.audience)
            told = told.filter { audience.contains($0.key) }
            guard !audience.isEmpty else { continue }
            let news = await ownNews()
            let answers = await peers.ask(audience.filter { told[$0] != news }, within: Self.newsPatience) { owner in
                try await peers.overview(of: owner).take(news)
            }
            for (owner, _) in answers.given { told[owner] = news }
        }
    }

    /// Returns when the copies that no staying member has are stored, or when the task is cancelled.
    func waitForTakeovers() async {
        repeat {
            await steer()
            guard await keeper.core.isTakingOver else { return }
        } while (try? await Task.sleep(for: Lifecycle.handOverLook)) != nil
    }
}

extension Site {
    /// Without `--machine`, an address stands for a machine, and all loopback addresses for the same one.
    package static func machine(at host: String) -> String { NumericAddress.isLoopback(host) ? "localhost" : host }
}

extension FlockView {
    fileprivate var sightings: [Neighbours.Sighting] {
        let callable = Set(peers.map(\.name))
        return all.map { member in
            Neighbours.Sighting(
                Owner(name: member.name, incarnation: member.id.incarnation), status: member.status,
                isCallable: callable.contains(member.name), host: Site.machine(at: member.id.address.host))
        }
    }
}
