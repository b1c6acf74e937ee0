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

    /// After so many rounds without an answer, the node asks other peers too, and the objection lapses if it can.
    private static let silentRoundsMax = (preferred: 5, kept: 30)

    private let isFile: Bool
    private var askedAt: [String: Moment] = [:]
    private var objections: [String: (count: Int, silentRounds: Int)] = [:]

    /// - Parameter isFile: A copied file stays a copy while the peer is away. Of two primaries, the one that is left is the store.
    package init(isFile: Bool) { self.isFile = isFile }

    /// Begins a round. Call it about once a second while the node's own store answers.
    /// - Returns: the peer to ask now, if any.
    package mutating func next(among peers: [String], now: Moment) -> String? {
        objections = objections.mapValues { (count: $0.count, silentRounds: $0.silentRounds + 1) }
        if !isFile { objections = objections.filter { $0.value.silentRounds <= Self.silentRoundsMax.kept } }
        let present = Set(peers)
        askedAt = askedAt.filter { present.contains($0.key) && now.microseconds(since: $0.value) < Self.askEvery }
        let last = askedAt.max { $0.value < $1.value }?.key ?? ""
        let rest = peers.filter { $0 > last } + peers
        let objector = peers.first { objections[$0]?.silentRounds ?? .max <= Self.silentRoundsMax.preferred }
        guard let peer = objector ?? rest.first(where: { askedAt[$0] == nil }) else { return nil }
        askedAt[peer] = now
        return peer
    }

    package mutating func hear(_ peer: String, objects: Bool) {
        objections[peer] = objects ? (min((objections[peer]?.count ?? 0) + 1, Self.objectionsMin), 0) : nil
    }

    package func trouble(of node: String) -> Trouble? {
        objections.filter { $0.value.count >= Self.objectionsMin }.keys.min().map { peer in
            let advice: Wording =
                isFile
                ? "Restart it with the same --store as the others; several machines need PostgreSQL. "
                    + "If node \(peer) is gone for good, a restart is enough"
                : "If a failover has left two primaries, stop the old one, and the node goes on by itself. "
                    + "Otherwise give all nodes the same --store"
            return Trouble(
                .store, of: "copy " + Trouble.subject(naming: node), .high, haltsWork: true,
                "Node \(node) uses a copy of the store of node \(peer), so each would hold a part of the history. "
                    + "It shows no history, and its readings wait on its disk. "
                    + advice)
        }
    }

    /// - Parameter view: what `node` has read after `asker` had read its `mark`.
    package static func objects(_ node: String, to mark: StoreMark, of asker: String, _ view: StoreView) -> Bool {
        guard let own = view.marks[node], (view.marks[asker]?.count ?? 0) < mark.count else { return false }
        return (own.since, node) < (mark.since, asker)
    }
}
