package import Ports
package import Telemetry

/// What a node knows of its peers' sites, logs and copies.
package struct Neighbours: Sendable {
    /// A member as gossip shows it.
    package struct Sighting: Hashable, Sendable {
        package let owner: Owner
        package let status: MemberStatus
        /// Whether it answers calls. A member that has left does so for a few seconds.
        package let isCallable: Bool
        /// Stands for its machine until it has told its site.
        package let host: String

        package init(_ owner: Owner, status: MemberStatus, isCallable: Bool, host: String) {
            (self.owner, self.status, self.isCallable, self.host) = (owner, status, isCallable, host)
        }
    }

    private var members: [Sighting] = []
    /// The newest of each name.
    private var news: [String: CopyNews] = [:]
    /// The last notices of own logs whose process is gone, until `takeFarewells` is called.
    private var farewells: [LogNotice] = []

    package init() {}

    package mutating func see(_ sightings: [Sighting]) {
        let (all, callable) = (Set(sightings.map(\.owner)), Set(sightings.filter(\.isCallable).map(\.owner)))
        let names = Set(all.map(\.name))
        for member in members where member.isCallable && !callable.contains(member.owner) {
            farewells += news(of: member.owner)?.logs.filter(\.isOwn) ?? []
        }
        // News can be quicker than gossip, so that of a name which was never seen stays.
        for member in members where !names.contains(member.owner.name) { news[member.owner.name] = nil }
        members = sightings
    }

    package mutating func hear(_ heard: CopyNews) {
        let known = news[heard.sender.name]
        guard known.map({ $0.sender <= heard.sender }) ?? (news.count < MembershipLimits().membersMax) else { return }
        if let known, known.sender != heard.sender { farewells += known.logs.filter(\.isOwn) }
        news[heard.sender.name] = heard
    }

    /// The logs whose process has gone since the last call, unless a member stores them as its own again.
    package mutating func takeFarewells() -> [LogNotice] {
        guard !farewells.isEmpty else { return [] }
        let served = replacedLogs.union(callableNews.flatMap(\.logs).filter(\.isOwn).map(\.source.log))
        return exchange(&farewells, with: []).filter { !served.contains($0.source.log) }
    }

    private func news(of owner: Owner) -> CopyNews? { news[owner.name].flatMap { $0.sender == owner ? $0 : nil } }

    private var callableNews: [CopyNews] { members.filter(\.isCallable).compactMap { news(of: $0.owner) } }

    /// The members to send news to.
    package var audience: [Owner] { members.filter(\.isCallable).map(\.owner) }

    /// Whether every member that runs has said which copies it has.
    package var isComplete: Bool {
        members.allSatisfy { !$0.status.isPresent || news(of: $0.owner) != nil }
    }

    package var peers: [KeeperChoice.Peer] {
        members.map {
            KeeperChoice.Peer($0.owner, site: news[$0.owner.name]?.site ?? Site(machine: $0.host), status: $0.status)
        }
    }

    /// The arguments of `KeeperCore.tick`. A suspect does not count as running, because a takeover does no harm.
    /// - Parameter isLeaving: A node that leaves cannot rely on another that does.
    package func notices(isLeaving: Bool) -> (running: [LogNotice], past: [LogNotice]) {
        var (running, past): ([LogNotice], [LogNotice]) = ([], [])
        for member in members {
            let isRunning = member.status == .alive || member.status == .left && member.isCallable && !isLeaving
            if isRunning {
                running += news(of: member.owner)?.logs ?? []
            } else {
                past += news(of: member.owner)?.logs ?? []
            }
        }
        return (running, past)
    }

    /// The logs that a member has continued under a new id.
    package var replacedLogs: Set<LogID> { Set(callableNews.flatMap(\.logs).compactMap(\.source.replaces)) }

    /// The ends of the copies on the members that run.
    package var copies: [LogID: LogPosition] {
        callableNews.reduce(into: [:]) { $0.merge($1.copies, uniquingKeysWith: max) }
    }

    package func singleCopy(of owner: Owner) -> UInt64 { news(of: owner)?.singleCopy ?? 0 }
}
