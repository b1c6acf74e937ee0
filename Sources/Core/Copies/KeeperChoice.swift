package import Ports
import Telemetry

/// The value of `--copies`.
package enum CopyPolicy: String, Hashable, Sendable, CaseIterable {
    case auto
    case one = "1"
    case two = "2"
}

/// Where a node runs.
package struct Site: Hashable, Sendable {
    package let machine: String
    /// Empty if the operator has named none.
    package let zone: String

    package init(machine: String, zone: String = "") {
        (self.machine, self.zone) = (machine, zone)
    }

    /// How unlikely it is that one fault hits both sites: 2 for another zone, 1 for another machine, else 0.
    func distance(to other: Site) -> Int {
        !zone.isEmpty && !other.zone.isEmpty && zone != other.zone ? 2 : machine != other.machine ? 1 : 0
    }
}

/// The peers that may keep a copy of this node's log.
package struct KeeperChoice: Hashable, Sendable {
    /// A member that may become the keeper.
    package struct Peer: Hashable, Sendable {
        package let owner: Owner
        package let site: Site
        package let status: MemberStatus

        package init(_ owner: Owner, site: Site, status: MemberStatus) {
            (self.owner, self.site, self.status) = (owner, site, status)
        }
    }

    /// The best comes first.
    package let candidates: [Owner]
    /// Whether a 202 stands for two copies.
    package let isWanted: Bool

    package init(candidates: [Owner], isWanted: Bool) {
        (self.candidates, self.isWanted) = (candidates, isWanted)
    }

    /// Orders the peers by their distance, and then clockwise on the ring of names. Among equals, each keeps one log.
    /// - Parameters:
    ///   - isHandingOver: Whether this node is leaving with unstored readings. Any peer is then better than none.
    ///   - missesPeers: Whether it had a peer on another machine before its start, and has found no member since.
    package init(
        _ policy: CopyPolicy, for node: String, at site: Site, among peers: [Peer], isHandingOver: Bool,
        missesPeers: Bool = false
    ) {
        let point = Member.point(of: node)
        func rank(_ peer: Peer) -> (Int, UInt64) {
            (-site.distance(to: peer.site), Member.point(of: peer.owner.name) &- point)
        }
        let apart = peers.filter { site.distance(to: $0.site) > 0 }
        let fit = policy == .one ? [] : policy == .two || isHandingOver ? peers : apart
        candidates = fit.filter(\.status.isPresent).sorted { rank($0) < rank($1) }.map(\.owner)
        isWanted = policy == .two || policy == .auto && (missesPeers || apart.contains { $0.status != .left })
    }
}
