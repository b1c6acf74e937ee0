import Telemetry

/// The session of one edge node: its devices, the order of its messages, and when to ask it for a rebirth.
struct SparkplugEdge: Sendable {
    /// For how long a skipped `seq` may still come, in microseconds.
    static let reorderTimeout: Int64 = 5_000_000
    /// The pause between two requests for a rebirth doubles from the first to the second, in microseconds.
    private static let rebirthPauses: ClosedRange<Int64> = 30_000_000...960_000_000
    /// For how long the devices count as alive while a request for a rebirth has no answer, in microseconds.
    private static let rebirthPatience: Int64 = 60_000_000
    /// For how long after a birth the will of the connection before may still come, in microseconds.
    private static let staleWillTime: Int64 = 300_000_000

    /// By their ids. The edge node is among them.
    var devices: [DeviceID: SparkplugDevice] = [:]
    /// The `bdSeq` of the last birth, and that of the session before.
    var session: UInt64?
    private var formerSession: UInt64?
    private var bornAt: Moment?
    /// Whether the reader has checked the state since it last began to listen.
    var isResumed = true
    var wantsRebirth = false
    private var nextSeq: UInt8?
    private var skipped: Set<UInt8> = []
    /// When the first and the last of `skipped` were found missing.
    private var gap: (first: Moment, last: Moment)?
    private var asked: (at: Moment, pause: Int64)?
    private var unansweredSince: Moment?
    /// Whether a message has shown that the edge node lives, since the last reason to doubt it.
    var isHeard = false

    mutating func begin(session new: UInt64?, _ now: Moment) {
        bornAt = now
        if new != session { formerSession = session }
        (devices, session, isResumed, wantsRebirth) = ([:], new, true, false)
        restartOrder()
    }

    mutating func restartOrder() { (nextSeq, skipped, gap, unansweredSince, isHeard) = (nil, [], nil, nil, false) }

    mutating func note(seq: UInt8?, _ now: Moment) {
        (unansweredSince, isHeard) = (nil, true)
        guard let seq else { return }
        guard skipped.remove(seq) == nil else { return gap = skipped.isEmpty ? nil : gap }
        // Some senders never count, and a broker may repeat a message.
        guard let expected = exchange(&nextSeq, with: seq &+ 1), seq != expected, seq != expected &- 1 else { return }
        skipped.formUnion((0..<seq &- expected).map { expected &+ $0 })
        gap = (gap?.first ?? now, now)
    }

    /// - Returns: Whether a gap has just proved to be a loss.
    mutating func closeGap(_ now: Moment) -> Bool {
        guard let (first, last) = gap, now.microseconds(since: first) >= Self.reorderTimeout else { return false }
        (skipped, gap, wantsRebirth) = ([], nil, true)
        for id in Array(devices.keys) { devices[id]?.forget(before: last, now) }
        return true
    }

    enum Death { case current, stale, unclear }

    /// A broker may publish the will of an old connection soon after the birth of the new one. Any other wrong `bdSeq` is
    /// that of a birth which was missed, or of a sender that counts wrongly.
    func judge(death: UInt64?, _ now: Moment) -> Death {
        guard let death, let session, death != session else { return .current }
        let isOfThePast = death == formerSession || Int8(truncatingIfNeeded: death &- session) < 0
        return isOfThePast && bornAt.map({ now.microseconds(since: $0) < Self.staleWillTime }) == true
            ? .stale : .unclear
    }

    mutating func isUnanswered(_ now: Moment) -> Bool {
        guard let since = unansweredSince, now.microseconds(since: since) >= Self.rebirthPatience else { return false }
        unansweredSince = nil
        return true
    }

    /// - Returns: Whether to ask for a rebirth now.
    mutating func askForRebirth(_ now: Moment) -> Bool {
        let waited = asked.map { now.microseconds(since: $0.at) } ?? .max
        guard wantsRebirth, waited >= asked?.pause ?? 0 else { return false }
        let pauses = Self.rebirthPauses
        asked = (
            now, waited > 2 * pauses.upperBound ? pauses.lowerBound : min(2 * (asked?.pause ?? 0), pauses.upperBound)
        )
        // An edge node that is heard may just not know the command.
        if !isHeard { unansweredSince = unansweredSince ?? now }
        return true
    }
}
