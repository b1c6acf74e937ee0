package import Telemetry

/// Finds out whether a running member has this node's name, before this node announces itself and so displaces it.
///
/// It pulls the seeds' tables, and pings any member in them that has the name at another address. Its messages carry no
/// rumor, so no member learns of this node.
package struct NameCheck: Hashable, Sendable {
    package enum State: Hashable, Sendable {
        case asking
        case free
        case taken(by: MemberID)
    }

    package private(set) var state: State
    private let me: MemberID
    private let flock: UInt64
    private let seeds: [MemberAddress]
    private var answered: Set<MemberAddress> = []
    private var namesake: MemberID?
    private var deadline: Moment

    /// How long the seeds and a namesake get to answer, in microseconds. A node that crashed never does.
    private static let seedsPatience: Int64 = 400_000
    private static let namesakePatience: Int64 = 1_000_000
    private static let seedsMax = 8

    package init(me: MemberID, flock: UInt64, seeds: [MemberAddress], now: Moment) {
        self.me = me
        self.flock = flock
        self.seeds = Array(seeds.filter { $0 != me.address }.prefix(Self.seedsMax))
        state = self.seeds.isEmpty ? .free : .asking
        deadline = now.advanced(byMicroseconds: Self.seedsPatience)
    }

    /// Call this at the start, and then about ten times a second.
    /// - Returns: The messages to send.
    package mutating func tick(_ now: Moment) -> [(Message, MemberAddress)] {
        if state == .asking, now >= deadline { state = .free }
        guard state == .asking else { return [] }
        if let namesake { return [(message(.ping(0, target: namesake)), namesake.address)] }
        // A seed answers with its table, and then with a pull of its own.
        let pull = message(.pull(Array(repeating: 0, count: MembershipLimits.partsCount), isAnswer: false))
        return seeds.filter { !answered.contains($0) }.map { (pull, $0) }
    }

    package mutating func receive(_ message: Message, from: MemberAddress, _ now: Moment) {
        guard state == .asking, message.flock == flock else { return }
        if let namesake {
            if message.sender == namesake, message.body == .ack(0) { state = .taken(by: namesake) }
        } else if let row = message.rumors.first(where: isNamesake) {
            (namesake, deadline) = (row.member.id, now.advanced(byMicroseconds: Self.namesakePatience))
        } else if case .pull(_, isAnswer: true) = message.body, seeds.contains(from) {
            answered.insert(from)
            if seeds.allSatisfy(answered.contains) { state = .free }
        }
    }

    private func isNamesake(_ rumor: Rumor) -> Bool {
        rumor.member.name == me.name && rumor.member.id.address != me.address && rumor.member.status.isPresent
    }

    private func message(_ body: Message.Body) -> Message {
        Message(flock: flock, sender: me, digest: 0, body: body, rumors: [])
    }
}
