import Telemetry

/// Decides when to ask one edge node for a rebirth.
struct SparkplugRebirths: Sendable {
    /// The pause between two requests doubles from the first to the second, in microseconds.
    private static let pauses: ClosedRange<Int64> = 30_000_000...960_000_000
    /// For how long the devices count as alive while a request has no answer, in microseconds.
    private static let patience: Int64 = 60_000_000

    var isWanted = false
    private var asked: (at: Moment, pause: Int64)?
    private var unansweredSince: Moment?
    /// Whether a message has shown that the edge node lives, since the last reason to doubt it.
    private var isHeard = false
    private var quietSince: Moment?
    /// Whether the edge node has answered a request since its last check.
    private var hasAnswered = false

    /// - Parameter isRebirth: Whether the message is the birth of an edge node that has not died.
    mutating func hear(isRebirth: Bool, _ now: Moment) {
        (unansweredSince, quietSince, isHeard) = (nil, nil, true)
        if isRebirth, let asked, now.microseconds(since: asked.at) < Self.pauses.lowerBound { hasAnswered = true }
    }

    /// True once for each `SparkplugUnproven.waitMax` without a message.
    mutating func hasStayedQuiet(_ now: Moment) -> Bool {
        let isDue = now.microseconds(since: quietSince ?? now) >= SparkplugUnproven.waitMax
        if isDue || quietSince == nil { quietSince = now }
        return isDue
    }

    /// Call this when the reader asks only because the edge node is quiet. The pauses start again, because such checks
    /// must not delay the request after a gap.
    mutating func check(_ now: Moment) {
        (isWanted, asked) = (true, (now, Self.pauses.lowerBound))
        if exchange(&hasAnswered, with: false) { unansweredSince = now }
    }

    /// Call this when the edge node may have died unseen.
    mutating func wantSignOfLife() { (isWanted, unansweredSince, isHeard) = (true, nil, false) }

    mutating func isUnanswered(_ now: Moment) -> Bool {
        guard let since = unansweredSince, now.microseconds(since: since) >= Self.patience else { return false }
        unansweredSince = nil
        return true
    }

    /// - Returns: Whether to ask now.
    mutating func ask(_ now: Moment) -> Bool {
        let waited = asked.map { now.microseconds(since: $0.at) } ?? .max
        guard isWanted, waited >= asked?.pause ?? 0 else { return false }
        let pauses = Self.pauses
        asked = (
            now, waited > 2 * pauses.upperBound ? pauses.lowerBound : min(2 * (asked?.pause ?? 0), pauses.upperBound)
        )
        // An edge node that is heard may just not know the command.
        if !isHeard { unansweredSince = unansweredSince ?? now }
        return true
    }
}
