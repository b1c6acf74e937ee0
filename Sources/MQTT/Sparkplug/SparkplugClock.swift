import Formats
import Telemetry

/// Measures the clock of one edge node, and gives its messages times by the node's clock. Spans are in microseconds.
///
/// A message was sent after the one before it, and before it arrived. Its stamp says more only while the clock is known:
/// one stamp cannot tell a change of the clock from a delay.
struct SparkplugClock: Sendable {
    /// What the messages have shown about `lead`.
    private enum Trust: String {
        case measured, unproven, disproved
    }

    /// What one message suggests about the clock by which those before it got their times.
    enum Finding { case fits, unclear, changed }

    /// Messages seem late by `amount`. Either they are, or the clock has changed.
    private struct Lag {
        let amount: Int64
        let since: Instant
        /// The lag that began with a jump, until the following messages catch up as those of a queue do.
        let jump: Int64?
        /// Whether the lag had already been steady once before `since`.
        var hasRecurred = false
    }

    /// A clock that is off by no more than this counts as right.
    static let tolerance: Int64 = 5_000_000
    /// A message whose time is less certain than this gets none.
    static let doubtMax: Int64 = 30_000_000
    /// A lag is the clock's once it has stayed within `jitter` for one of these times.
    private static let steady: (afterJump: Int64, otherwise: Int64) = (3_000_000, 60_000_000)
    private static let jitter: Int64 = 1_000_000
    /// No steady delay is taken to be longer. A clock that is further behind was never set.
    private static let delayMax: Int64 = 86_400_000_000

    /// How far the clock was ahead when it was last measured.
    private(set) var lead: Int64?
    /// The greatest lead since the clock was last right or reset. A delay can only lower the lead.
    private var peak: Int64 = 0
    /// The sender's time of its last message.
    private(set) var last: Instant?
    /// The time of the last message whose stamp was believed. No later message was sent before it.
    private(set) var earliest: Instant?
    private var trust = Trust.unproven
    private var lag: Lag?
    /// Whether messages were lost since the last stamp that was believed. They may have shown the clock going back.
    private var hasMissed = false
    /// When the last message came whose stamp was believed although it had waited. A clock that has gone forward
    /// meanwhile makes the messages behind it look fresh.
    private var delayedAt: Instant?

    init() {}

    var isMeasured: Bool { trust == .measured }

    /// Whether the clock has changed by an amount that is not known yet.
    var hasChanged: Bool { trust == .disproved }

    /// Whether the last stamp does not fit the time at which its message came.
    private var isUnsettled: Bool { hasChanged || lag != nil }

    /// Whether the present lag may be a change of the clock.
    private var isInDoubt: Bool { lag.map { $0.jump != nil || hasMissed } ?? false }

    /// Whether times are corrected, or seem wrong.
    var isSuspect: Bool { lead ?? 0 != 0 || isUnsettled }

    /// Whether the last message is known to have waited on its way, so that more may follow.
    var isCatchingUp: Bool { lag != nil && lag?.jump == nil }

    /// The steady delay that would give the same stamps as the measured clock, if it exceeds `doubtMax`.
    var possibleDelay: Int64? {
        guard let lead else { return nil }
        return [-lead, peak - lead].filter { $0 > Self.doubtMax && $0 <= Self.delayMax }.max()
    }

    /// The node's time for one of the sender's.
    func corrected(_ time: Instant) -> Instant { Instant(microseconds: time.microseconds - (lead ?? 0)) }

    /// Call this for the messages in the order of `seq`.
    /// - Returns: When the message was sent; nil if that cannot be known.
    mutating func time(of message: SparkplugMessage) -> Instant? {
        let (receivedAt, isBrief) = (message.receivedAt, message.backlog?.length ?? 0 <= Self.doubtMax)
        guard let sent = message.sent else { return isBrief ? receivedAt : nil }
        let wentBack = exchange(&last, with: sent).map { $0.microseconds(since: sent) > Self.tolerance } ?? false
        let own = corrected(sent)
        let late = receivedAt.microseconds(since: own)
        // The arrival stands for the time if the message before or a known clock says nearly the same. A sender whose
        // clock was never measured has nothing else to go by.
        let seemsPrompt =
            earliest.map { receivedAt.microseconds(since: $0) <= Self.doubtMax } == true
            || lag == nil && isBrief && (lead == nil ? !wentBack : isMeasured && abs(late) <= Self.doubtMax)
        let isPrompt = seemsPrompt && delayedAt.map { abs(receivedAt.microseconds(since: $0)) <= Self.doubtMax } != true
        if wentBack || late < -Self.tolerance || own < ReadingParser.earliestTime { trust = .disproved }
        let isBelieved =
            message.backlog.map { fits(own, late: late, into: $0) }
            ?? measure(sent, receivedAt: receivedAt, isPrompt: isPrompt)
        guard isBelieved else { return hasChanged && isPrompt ? receivedAt : nil }
        (earliest, hasMissed) = (corrected(sent), false)
        if isCatchingUp || !isBrief && late > Self.tolerance { delayedAt = receivedAt }
        return earliest
    }

    /// Call this when messages are lost. A lag that began before the loss is not put in doubt by it.
    mutating func missMessages() { if lag == nil { hasMissed = true } }

    /// Call this for a message that is out of turn and is not read. A much older stamp may be that of a changed clock.
    mutating func pass(_ message: SparkplugMessage) {
        guard isMeasured, let sent = message.sent, let last else { return }
        if last.microseconds(since: sent) > Self.doubtMax { trust = .unproven }
    }

    /// Call this for a message that comes while others wait for their turn. If it contradicts the clock, so may they.
    mutating func preview(_ message: SparkplugMessage) {
        guard isMeasured, message.backlog == nil, message.isPresent, let sent = message.sent else { return }
        if abs(message.receivedAt.microseconds(since: corrected(sent))) > Self.doubtMax { trust = .unproven }
    }

    /// The time after which the last message was surely sent. A stamp that is in doubt, or that has just measured the
    /// clock, cannot show that its message has come in time.
    /// - Parameter former: The clock before that message.
    /// - Returns: Also whether a doubt begins with it, which concerns the messages behind it too.
    func lastSureTime(after former: Self) -> (time: Instant?, isNewDoubt: Bool) {
        guard isUnsettled || lead ?? 0 != former.lead ?? 0 else { return (earliest, false) }
        return (former.earliest, !former.isUnsettled)
    }

    /// - Parameter former: The clock before the last message.
    func finding(after former: Self) -> Finding {
        if hasChanged || lag?.jump != nil || lead ?? 0 != former.lead ?? 0 { return .changed }
        return lag == nil ? .fits : .unclear
    }

    /// A queued message cannot measure the clock. It can only contradict it.
    private mutating func fits(_ own: Instant, late: Int64, into backlog: SparkplugListening.Absence) -> Bool {
        guard !hasChanged else { return false }
        let isBrief = backlog.length <= Self.doubtMax
        let isWithin = backlog.start.microseconds(since: own) <= (isBrief ? Self.tolerance : Self.doubtMax)
        if !isWithin || isInDoubt { trust = .unproven }
        return isMeasured || isBrief && (isWithin || late <= Self.doubtMax)
    }

    /// - Returns: Whether the corrected stamp is the message's time.
    private mutating func measure(_ sent: Instant, receivedAt: Instant, isPrompt: Bool) -> Bool {
        let (late, offset) = (receivedAt.microseconds(since: corrected(sent)), sent.microseconds(since: receivedAt))
        if abs(late) > Self.tolerance {
            let isRight = abs(offset) <= Self.tolerance
            guard hasChanged && (isPrompt || isRight) || isSteady(late, at: receivedAt) else {
                return !hasChanged && lag?.jump == nil && (!hasMissed || late <= Self.doubtMax)
            }
            lead = isRight ? 0 : offset
            if isRight || !(0...Self.delayMax).contains(peak - offset) { peak = lead ?? 0 }
        }
        (lead, lag, trust) = (lead ?? 0, nil, .measured)
        return true
    }

    private mutating func isSteady(_ late: Int64, at time: Instant) -> Bool {
        if let lag, abs(late - lag.amount) <= Self.jitter {
            let wait = lag.jump == nil ? Self.steady.otherwise : Self.steady.afterJump
            guard time.microseconds(since: lag.since) >= wait else { return false }
            if lead == nil || hasChanged || lag.hasRecurred { return true }
            // Two delays can be equal by chance, so they alone do not overturn a measurement.
            self.lag = Lag(amount: lag.amount, since: time, jump: lag.jump, hasRecurred: true)
            return false
        }
        var jump = lag?.jump.flatMap { late > $0 - 2 * Self.tolerance ? $0 : nil }
        // A delay on top of a jump does not explain that jump when it ends.
        let least = min(jump ?? late, late)
        if late - (lag?.amount ?? 0) > Self.doubtMax || !isMeasured { jump = least }
        // A queue empties without a pause, so a new lag after one may be the clock's.
        if let lag, abs(late - lag.amount) > Self.tolerance, time.microseconds(since: lag.since) > Self.jitter {
            jump = least
        }
        lag = Lag(amount: late, since: time, jump: late > Self.doubtMax || hasChanged ? jump : nil)
        return false
    }

    // MARK: In the store

    var tree: JSONTree {
        [
            "lead": .whole(lead), "last": .whole(last?.microseconds), "earliest": .whole(earliest?.microseconds),
            "trust": .text((isMeasured && isInDoubt ? .unproven : trust).rawValue),
            "delayed": .whole(delayedAt?.microseconds), "peak": .whole(peak),
        ]
    }

    init(_ tree: JSONTree?) {
        (lead, last, earliest) = (tree?["lead"]?.span, tree?["last"]?.instant, tree?["earliest"]?.instant)
        trust = tree?["trust"]?.text.flatMap(Trust.init) ?? .unproven
        (delayedAt, peak) = (tree?["delayed"]?.instant, tree?["peak"]?.span ?? lead ?? 0)
    }
}
