package import Ports
package import Telemetry

/// Chooses the node that reaches something outside the flock (docs/develop/decisions/0070).
///
/// The ring names an owner, which keeps this value and is the first holder. When the holder fails, the other nodes try one
/// after the other. Only a success moves the duty, so it stays in place while no node can do it.
package struct Duty: Hashable, Sendable {
    /// The pause after a search that has found no better node, in microseconds.
    package static let searchPause: Int64 = 20_000_000

    private let owner: Owner
    package private(set) var holder: Owner
    private var peers: [Owner] = []
    /// The nodes that the present search has yet to try.
    private var untried: [Owner] = []
    private var searchAt = Moment(microseconds: .min)

    package init(owner: Owner) { (self.owner, holder) = (owner, owner) }

    /// The node that should try next.
    package var turn: Owner { untried.first ?? holder }

    /// - Parameter peers: The other nodes that the owner can call.
    package mutating func follow(_ peers: [Owner]) {
        self.peers = peers
        untried.removeAll { $0 != owner && !peers.contains($0) }
        if holder != owner, !peers.contains(holder) { give(to: owner) }
    }

    package mutating func noteSuccess(of node: Owner) { if node == holder || node == turn { give(to: node) } }

    package mutating func noteFailure(of node: Owner, _ now: Moment) {
        guard node == turn else { return }
        if untried.isEmpty {
            if searchAt <= now { untried = ([owner] + peers).filter { $0 != holder } }
        } else {
            untried.removeFirst()
            if untried.isEmpty { endSearch(now) }
        }
    }

    /// Passes over a peer that does not answer or does not know the duty.
    package mutating func noteAbsence(of peer: Owner, _ now: Moment) {
        if peer == holder { give(to: owner) } else { noteFailure(of: peer, now) }
    }

    mutating func endSearch(_ now: Moment) {
        (untried, searchAt) = ([], now.advanced(byMicroseconds: Self.searchPause))
    }

    private mutating func give(to node: Owner) { (holder, untried, searchAt) = (node, [], Moment(microseconds: .min)) }
}
