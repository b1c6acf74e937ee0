import Formats
import Telemetry

/// Tells the present session of an edge node from those that have ended. Spans are in microseconds.
struct SparkplugSession: Sendable {
    /// For how long after a birth the will of the connection before may still come.
    private static let staleWillTime: Int64 = 300_000_000
    /// By how much the stamp of an edge node's birth can precede the death that has overtaken it.
    private static let overtakingMax: Int64 = 10_000_000

    /// The `bdSeq` of the last birth, and that of the session before.
    private(set) var number: UInt64?
    private var former: UInt64?
    private var begunAt: Moment?
    /// The last death and the newest stamp up to it, until a message shows that the edge node lives.
    private var death: (receivedAt: Instant, number: UInt64?, stamp: Instant?)?

    init(number: UInt64? = nil) { self.number = number }

    var hasBegun: Bool { begunAt != nil }

    mutating func begin(_ new: UInt64?, _ now: Moment) {
        if new != number { former = number }
        (number, begunAt) = (new, now)
    }

    /// A broker may publish the will of an old connection soon after the birth of the new one.
    func isStale(will: UInt64?, _ now: Moment) -> Bool {
        guard let will, let number, let begunAt, will != number else { return false }
        let isOfThePast = will == former || Int8(truncatingIfNeeded: will &- number) < 0
        return isOfThePast && now.microseconds(since: begunAt) < Self.staleWillTime
    }

    /// Whether the message is a birth whose `bdSeq` comes before that of the present session.
    func isStale(birth: SparkplugMessage, _ now: Moment) -> Bool {
        birth.beginsSession && isStale(will: birth.session, now)
    }

    /// - Parameter last: The sender's time of the last message that was read.
    mutating func end(with will: SparkplugMessage, last: Instant?) {
        death = (will.receivedAt, will.session, [will.sent, last].compactMap(\.self).max())
    }

    /// Whether the last death may have overtaken the message. A will has no `seq`, and may be stamped when its connection
    /// begins, so only a new birth or a clearly later time rules that out.
    mutating func mayHaveEnded(after message: SparkplugMessage, at time: Instant?) -> Bool {
        guard let death else { return false }
        if message.beginsSession {
            // Some senders give all their sessions the same `bdSeq`.
            let age = message.sent.flatMap { death.stamp?.microseconds(since: $0) } ?? 0
            if message.session == death.number, (1...Self.overtakingMax).contains(age) { return true }
        } else if time?.microseconds(since: death.receivedAt) ?? 0 <= SparkplugClock.doubtMax {
            return true
        }
        self.death = nil
        return false
    }

    // MARK: In the store

    var deathTree: JSONTree? {
        guard let death else { return nil }
        return [
            "received": .whole(death.receivedAt.microseconds), "bdSeq": .whole(death.number),
            "stamp": .whole(death.stamp?.microseconds),
        ]
    }

    mutating func adopt(death tree: JSONTree?) {
        death = tree?["received"]?.instant.map { ($0, tree?["bdSeq"]?.bits, tree?["stamp"]?.instant) }
    }
}
