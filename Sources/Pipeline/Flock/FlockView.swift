package import Core
package import Ports
package import Telemetry

/// A snapshot of this node's view of the cluster.
package struct FlockView: Sendable {
    package let me: Member
    /// The most recently adopted ring; initially empty.
    package var ring = Ring([])
    /// The other members, by name.
    package private(set) var members: [String: Member] = [:]
    /// When each member's status or identity last changed, by this node's clock.
    package private(set) var since: [String: Instant] = [:]
    /// Members that left recently and are still handing over their slots.
    private var leavers: [String: Moment] = [:]
    /// The processes that were refused for their release, each until its node starts again.
    private var expelled: [String: MemberID] = [:]

    package init(me: Member) {
        self.me = me
    }

    /// - Returns: true if the member is new, or its status or identity changed.
    mutating func note(_ member: Member, at now: Instant, _ moment: Moment) -> Bool {
        let old = members[member.name]
        members[member.name] = member
        if !isExpelled(member.id) { expelled[member.name] = nil }
        leavers[member.name] = member.status == .left ? moment : nil
        guard old?.status != member.status || old?.id != member.id else { return false }
        since[member.name] = now
        return true
    }

    mutating func noteExpelled(_ id: MemberID) { if members[id.name]?.id == id { expelled[id.name] = id } }

    func isExpelled(_ id: MemberID) -> Bool { expelled[id.name] == id }

    /// The other nodes that may still use the store: those that have not left of their own accord.
    package var storeUsers: [String] { all.filter { $0.status != .left }.map(\.name) + expelled.keys.sorted() }

    /// - Returns: true if any leaver was removed.
    mutating func forgetLeavers(before time: Moment) -> Bool {
        let count = leavers.count
        leavers = leavers.filter { $0.value > time }
        return leavers.count != count
    }

    /// Removes members that the membership table has dropped, which it does a day after they are gone.
    mutating func forgetGone(but isKnown: (String) -> Bool) {
        for name in members.keys where members[name]?.status.isPresent == false && !isKnown(name) {
            members[name] = nil
            since[name] = nil
        }
    }

    /// The other alive or suspect members, sorted by name.
    package var present: [Member] {
        members.values.filter(\.status.isPresent).sorted { $0.name < $1.name }
    }

    /// The members that can be called: those present and those still leaving.
    package var peers: [Member] {
        members.values.filter { $0.status.isPresent || leavers[$0.name] != nil }.sorted { $0.name < $1.name }
    }

    /// `peers` as ring owners.
    package var owners: [Owner] {
        peers.map { Owner(name: $0.name, incarnation: $0.id.incarnation) }
    }

    /// All members except this node, sorted by name.
    package var all: [Member] { members.values.sorted { $0.name < $1.name } }
}
