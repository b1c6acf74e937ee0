package import Core
import Platform
package import Ports
import Telemetry

/// What the keeper exchanges with the other nodes, and what follows from it.
extension Keeper {
    func hear(_ news: CopyNews) { neighbours.hear(news) }

    package func takeFarewells() -> [LogNotice] { neighbours.takeFarewells() }

    package func takeDamaged() -> [String] { exchange(&damaged, with: []) }

    /// Takes the members' state, and passes it on to the takeovers.
    /// - Returns: The keepers for the node's own log.
    package func steer(among members: [Neighbours.Sighting], _ ring: Ring) async -> KeeperChoice {
        neighbours.see(members)
        missesPeersUntil = missesPeersUntil.flatMap { members.isEmpty && clock.moment < $0 ? $0 : nil }
        let isHandingOver = leftAt.map { clock.moment.microseconds(since: $0) >= settings.limits.copies.handOverAfter }
        let choice = KeeperChoice(
            settings.copies, for: settings.name, at: settings.site, among: neighbours.peers,
            isHandingOver: isHandingOver ?? false, missesPeers: missesPeersUntil != nil)
        hasWantedCopies = hasWantedCopies || choice.isWanted
        // A takeover may have readings to judge.
        guard !ring.owners.isEmpty else { return choice }
        tick()
        for (number, ingest) in takeovers {
            if await ingest.core.ring != ring { await ingest.step(.ring(ring)) }
            if await ingest.notice == nil, !DataFolder.isFolder(ingest.log.folder.log) { core.vanished(number) }
            if core.maySpread(number, now: clock.moment) { await ingest.step(.keepers(choice)) }
        }
        return choice
    }

    package func leave() {
        leftAt = leftAt ?? clock.moment
        core.isLeaving = true
    }

    /// The news of this node, without its own log.
    package func news(from owner: Owner) async -> CopyNews {
        var news = CopyNews(from: owner, site: settings.site)
        news.copies = core.ends
        for (_, ingest) in takeovers.sorted(by: { $0.key < $1.key }) {
            guard let notice = await ingest.notice else { continue }
            news.logs.append(notice)
            news.copies[notice.source.log] = max(notice.end, news.copies[notice.source.log] ?? .start)
        }
        return news
    }

    /// The readings that takeovers have yet to store; nil once no copy holds any.
    package func pending() async -> UInt64? {
        guard core.isTakingOver || core.holdsUnstored else { return nil }
        var count: UInt64 = 0
        for ingest in takeovers.values { count += await ingest.ledger.pending }
        return count
    }
}
