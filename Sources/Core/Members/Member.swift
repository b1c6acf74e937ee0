import Telemetry

/// Where a member's datagrams go. The core compares addresses; only the transport reads them.
package struct MemberAddress: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let host: String
    package let port: UInt16

    package init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    package static func < (lhs: MemberAddress, rhs: MemberAddress) -> Bool {
        lhs.host == rhs.host ? lhs.port < rhs.port : lhs.host.utf8.lexicographicallyPrecedes(rhs.host.utf8)
    }

    package var description: String { "\(host):\(port)" }
}

/// Identifies one process run of a member. The table is keyed by name, and the later run wins.
package struct MemberID: Hashable, Sendable, CustomStringConvertible {
    package let name: String
    package let address: MemberAddress
    /// Larger at every start of the process, so that a restart is a new member of the same name.
    package let incarnation: UInt64

    package init(name: String, address: MemberAddress, incarnation: UInt64) {
        self.name = name
        self.address = address
        self.incarnation = incarnation
    }

    /// Whether this run is later than `other`. The address breaks ties, identically on every node.
    package func isLaterLife(than other: MemberID) -> Bool {
        incarnation == other.incarnation ? address > other.address : incarnation > other.incarnation
    }

    package var description: String { "\(name)#\(incarnation)@\(address)" }
}

/// A member's believed status. Within one revision, a higher raw value overrides a lower one.
package enum MemberStatus: UInt8, Hashable, Sendable, CaseIterable {
    /// → suspect, left; or dead, if the suspicion timed out on another node
    case alive = 0
    /// Did not answer; has time to refute. → alive of a later revision, dead, left
    case suspect = 1
    /// Did not refute in time. → alive of a later revision, left; forgotten after a day
    case dead = 2
    /// Announced that it is leaving, or was expelled. Final for this incarnation.
    case left = 3

    /// Whether the member is alive or suspect, and therefore in the ring.
    package var isPresent: Bool { self == .alive || self == .suspect }
}

/// The metadata that a member advertises.
package struct MemberMetadata: Hashable, Sendable {
    package var httpAddress: String
    package var version: String
    /// The load, in thousandths of the node's capacity.
    package var load: UInt16

    package init(httpAddress: String = "", version: String = "", load: UInt16 = 0) {
        self.httpAddress = httpAddress
        self.version = version
        self.load = load
    }
}

/// One row of the membership table.
package struct Member: Hashable, Sendable {
    package let id: MemberID
    /// A counter that the member raises within its incarnation to refute a suspicion or publish new metadata (the
    /// "incarnation" of Das, Gupta, Motivala 2002).
    package var revision: UInt64
    package var status: MemberStatus
    package var metadata: MemberMetadata

    package init(id: MemberID, revision: UInt64, status: MemberStatus, metadata: MemberMetadata = MemberMetadata()) {
        self.id = id
        self.revision = revision
        self.status = status
        self.metadata = metadata
    }

    package var name: String { id.name }

    /// Whether this row replaces `other`, a row with the same name. This is a total order, so all tables converge
    /// however rows are reordered or duplicated.
    package func supersedes(_ other: Member) -> Bool {
        if id != other.id { return id.isLaterLife(than: other.id) }
        if (status == .left) != (other.status == .left) { return status == .left }
        if revision != other.revision { return revision > other.revision }
        return status.rawValue > other.status.rawValue
    }

    /// This row's contribution to a digest. Zero for departed members, which nodes drop at different times.
    var digest: UInt64 {
        guard status.isPresent else { return 0 }
        var hash = Self.point(of: name)
        for word in [
            id.incarnation, Self.point(of: id.address.host), UInt64(id.address.port), revision, UInt64(status.rawValue),
        ] {
            hash = SeededGenerator.mixed(hash &+ 0x9E37_79B9_7F4A_7C15 ^ word)
        }
        return hash
    }

    /// A name's position on the observer ring: a stable hash, the same on every node.
    static func point(of name: String) -> UInt64 {
        SeededGenerator.mixed(FNV1a.hash(name))
    }
}
