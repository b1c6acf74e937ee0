package import Ports
package import Telemetry

/// Finds out whether this node writes to a copy of the store that its peers use.
///
/// The node shows each peer its newest mark. A peer objects if its own store lacks that mark and has served it for longer.
package struct StoreSplit: Sendable {
    /// A failover between question and answer causes one objection, but not so many in a row.
    private static let objectionsMin = 3
    /// The least time between two questions to a peer that does not object, in microseconds.
    private static let askEvery: Int64 = 10_000_000

    private var askedAt: [String: Moment] = [:]
    private var objections: [String: Int] = [:]

    package init() {}

    /// The peer to ask now, if any.
    package mutating func next(among peers: [String], now: Moment) -> String? {
        let present = Set(peers)
        askedAt = askedAt.filter { present.contains($0.key) && now.microseconds(since: $0.value) < Self.askEvery }
        let last = askedAt.max { $0.value < $1.value }?.key ?? ""
        let rest = peers.filter { $0 > last } + peers
        guard let peer = peers.first(where: { objections[$0] != nil }) ?? rest.first(where: { askedAt[$0] == nil })
        else { return nil }
        askedAt[peer] = now
        return peer
    }

    /// An objection outlasts the peer's absence, because the history stays split.
    package mutating func hear(_ peer: String, objects: Bool) {
        objections[peer] = objects ? min(objections[peer, default: 0] + 1, Self.objectionsMin) : nil
    }

    package func trouble(of node: String) -> Trouble? {
        objections.filter { $0.value >= Self.objectionsMin }.keys.min().map { peer in
            Trouble(
                .store, of: "copy " + Trouble.subject(naming: node), .high, haltsWork: true,
                "Node \(node) uses a copy of the store of node \(peer), so each would hold a part of the history. "
                    + "It shows no history, and its readings wait on its disk. "
                    + "Restart it with the same --store as the others; several machines need PostgreSQL")
        }
    }

    /// - Parameter view: what `node` has read after `asker` had read its `mark`.
    package static func objects(_ node: String, to mark: StoreMark, of asker: String, _ view: StoreView) -> Bool {
        guard let own = view.marks[node], (view.marks[asker]?.count ?? 0) < mark.count else { return false }
        return (own.since, node) < (mark.since, asker)
    }
}
