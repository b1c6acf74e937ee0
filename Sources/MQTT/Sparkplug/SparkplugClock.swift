import Formats
import Telemetry

/// Measures the clock of one edge node, and gives its messages times by the node's clock. Spans are in microseconds.
struct SparkplugClock: Sendable {
    /// Messages seem late by `amount`. Either they are, or the clock was set back.
    private struct Lag {
        let amount: Int64
        let since: Instant
        /// The lag that began with a jump, until the following messages catch up as those of a queue do.
        let jump: Int64?
    }

    /// A clock that is off by no more than this counts as right.
    static let tolerance: Int64 = 5_000_000
    /// A message whose time is less certain than this gets none.
    static let doubtMax: Int64 = 30_000_000
    /// A lag is the clock's once it has stayed within `jitter` for one of these times.
    private static let steady: (afterJump: Int64, otherwise: Int64) = (3_000_000, 60_000_000)
    private static let jitter: Int64 = 1_000_000

    /// How far the clock is ahead; nil until a message has come outside a backlog.
    private(set) var lead: Int64?
    /// The sender's time of its last message.
    private(set) var last: Instant?
    private var lag: Lag?

    init() {}

    /// Whether times are corrected, or seem late.
    var isSuspect: Bool { lead ?? 0 != 0 || lag != nil }

    /// The node's time for one of the sender's.
    func corrected(_ time: Instant) -> Instant { Instant(microseconds: time.microseconds - (lead ?? 0)) }

    /// Whether the last message is known to have waited on its way, so that more may follow.
    var isCatchingUp: Bool { lag != nil && lag?.jump == nil }

    /// Call this for the messages in the order of `seq`.
    /// - Returns: When the message was sent; nil if that cannot be known.
    mutating func time(of message: SparkplugMessage) -> Instant? {
        let (receivedAt, isBrief) = (message.receivedAt, message.backlog?.length ?? 0 <= Self.doubtMax)
        guard let sent = message.sent else { return isBrief ? receivedAt : nil }
        // A clock that went back explains a late message only if the one before was recent. Else it may be delayed too.
        let isRecent = last.map { receivedAt.microseconds(since: corrected($0)) <= Self.doubtMax } ?? false
        let wentBack = exchange(&last, with: sent).map { $0.microseconds(since: sent) > Self.tolerance } ?? false
        let own = corrected(sent)
        let late = receivedAt.microseconds(since: own)
        let isPossible = !(wentBack && isRecent) && late >= -Self.tolerance && own >= ReadingParser.earliestTime
        if let backlog = message.backlog {
            let fits =
                isPossible && !wentBack
                && backlog.start.microseconds(since: own) <= (isBrief ? Self.tolerance : Self.doubtMax)
            if !fits || lag?.jump != nil { lead = nil }
            guard isBrief else { return lead == nil ? nil : own }
            // An older message may also have been late on its way to the broker.
            return fits ? own : !isPossible ? receivedAt : late > Self.doubtMax ? nil : own
        }
        if abs(late) <= Self.tolerance {
            (lead, lag) = (lead ?? 0, nil)
            return own
        }
        if wentBack, late > Self.doubtMax { lead = nil }
        if isPossible, !isSteady(late, at: receivedAt) { return lag?.jump == nil ? own : nil }
        // A message that follows late ones may be late too, so it cannot measure a clock that has just changed.
        if !isPossible, let old = lag, old.jump != nil || old.amount > Self.doubtMax {
            let new = abs(late - old.amount) <= Self.jitter ? old : Lag(amount: late, since: receivedAt, jump: late)
            lag = new
            if receivedAt.microseconds(since: new.since) < Self.steady.afterJump { return nil }
        }
        let measured = sent.microseconds(since: receivedAt)
        (lead, lag) = (abs(measured) <= Self.tolerance ? 0 : measured, nil)
        return corrected(sent)
    }

    private mutating func isSteady(_ late: Int64, at time: Instant) -> Bool {
        if let lag, abs(late - lag.amount) <= Self.jitter {
            return time.microseconds(since: lag.since)
                >= (lag.jump == nil ? Self.steady.otherwise : Self.steady.afterJump)
        }
        var jump = lag?.jump.flatMap { late > $0 - 2 * Self.tolerance ? $0 : nil }
        if late - (lag?.amount ?? 0) > Self.doubtMax || lead == nil { jump = late }
        // A queue empties without a pause, so a new lag after one may be the clock's.
        if let lag, abs(late - lag.amount) > Self.tolerance, time.microseconds(since: lag.since) > Self.jitter {
            jump = late
        }
        lag = Lag(amount: late, since: time, jump: late > Self.doubtMax ? jump : nil)
        return false
    }

    // MARK: In the store

    var tree: JSONTree {
        ["lead": .whole(lag?.jump == nil ? lead : nil), "last": .whole(last?.microseconds)]
    }

    init(_ tree: JSONTree?) {
        (lead, last) = (tree?["lead"]?.span, tree?["last"]?.instant)
    }
}
