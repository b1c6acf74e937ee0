package import Core
package import Transport

/// Recognises nodes of 0.1 and 0.2, which cannot share a flock with this release (docs/develop/decisions/0022).
///
/// Their hellos and their gossip are those of 0.3. Only their calls differ, so silence never counts against a node.
package enum ReleaseCheck {
    /// What 0.1, 0.2 and 0.3 all call themselves.
    package static let ambiguousVersion = "0.1.0"
    /// The number of `Overview.report`, which came with 0.3 and changes nothing.
    static let tellingCall: UInt16 = 7

    /// Call this before the store and the log are opened, so that a refused start changes neither.
    /// - Throws: If a seed runs 0.1 or 0.2.
    package static func check(seeds: [MemberAddress], from system: ClusterActorSystem) async throws {
        let peers = seeds.map { Peer(name: Peer.anyName, incarnation: 0, host: $0.host, port: $0.port) }
        guard let seed = await areSupported(peers, system).first(where: { !$0.value })?.key else { return }
        throw MembershipConflict(description: reasonToStayOut(for: "the seed \(seed.host):\(seed.port)"))
    }

    /// Asks up to `Flock.knocksMax` of the peers. The result has those whose answer tells.
    static func areSupported(_ peers: [Peer], _ system: ClusterActorSystem) async -> [Peer: Bool] {
        await withTaskGroup(of: (Peer, Bool?).self) { group in
            for peer in peers.shuffled().prefix(Flock.knocksMax) {
                group.addTask { (peer, await system.knows(call: tellingCall, of: Peers.Role.overview, at: peer)) }
            }
            var answers: [Peer: Bool] = [:]
            for await (peer, isSupported) in group { answers[peer] = isSupported }
            return answers
        }
    }

    static func reasonToStayOut(for node: String) -> String {
        """
        \(node) runs Starling 0.1 or 0.2, and this release works only beside 0.3 or later. Upgrade all nodes to 0.3 \
        first, or stop those of 0.1 and 0.2 before you start this one
        """
    }
}
