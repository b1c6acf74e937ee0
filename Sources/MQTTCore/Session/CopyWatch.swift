import Telemetry

/// Recognises the copies that a broker may send of one message, one for each matching filter (MQTT 5, 3.3.4).
///
/// Without subscription identifiers, a copy looks like a repeated value. Many brokers send no copies, so the watch
/// learns this one's habit from the messages that several filters match.
struct CopyWatch: Sendable {
    private struct Seen {
        let content: UInt64
        var time: Moment
        var subscriptions: [Int]
        var count = 1
        /// Whether several filters match it, and it has yet to show if the broker sends copies.
        var isProbe: Bool
    }

    /// Copies arrive together, so few messages lie between them.
    private static let recentMax = 8
    /// Without subscription identifiers, an equal message within this time can be a copy, in microseconds.
    private static let apartMax: Int64 = 200_000
    /// Matching all filters takes time, so only so many messages are examined in each `apartMax`.
    private static let examinedMax = 64
    /// After a message that came alone, so many must come with a copy before equal ones count as copies again.
    private static let proofsCount = 8

    private var recent: [Seen] = []
    /// Below 0 the broker seems to send no copies, and above 0 it has sent some.
    private var evidence = 0
    private var examined = (count: 0, until: Moment(microseconds: .min))

    /// Leaves out a time in which the node did not read, as while its log was full. That can fall between two copies.
    mutating func skip(_ microseconds: Int64) {
        guard evidence > 0 else { return }
        for index in recent.indices { recent[index].time = recent[index].time.advanced(byMicroseconds: microseconds) }
    }

    /// A connection can break between two copies, so a message that is alone by then proves nothing.
    mutating func noteClosing() {
        for index in recent.indices { recent[index].isProbe = false }
    }

    /// - Parameters:
    ///   - content: a hash of topic and payload.
    ///   - isLive: false for a retained or redelivered message, whose copies need not come with it.
    ///   - filters: counts the filters that match the topic.
    mutating func isCopy(_ content: UInt64, for subscriptions: [Int], isLive: Bool, at now: Moment, filters: () -> Int)
        -> Bool
    {
        for index in recent.indices where recent[index].isProbe && !isNear(recent[index], now) {
            (recent[index].isProbe, evidence) = (false, -Self.proofsCount)
        }
        let equal = recent.lastIndex { $0.content == content }
        if let equal, case let first = recent[equal],
            subscriptions.isEmpty
                ? isNear(first, now) && first.count < filters()
                : !subscriptions.contains(where: first.subscriptions.contains)
        {
            let isCopy = !subscriptions.isEmpty || evidence >= 0
            if exchange(&recent[equal].isProbe, with: false) { evidence = min(evidence + 1, 1) }
            recent[equal].subscriptions += subscriptions
            recent[equal].count += 1
            return isCopy
        }
        if recent.count == Self.recentMax, recent.removeFirst().isProbe { evidence = -Self.proofsCount }
        // A run of one value forms pairs on any broker, so only a new value proves something.
        let isProbe = subscriptions.isEmpty && isLive && equal == nil && mayExamine(at: now) && filters() > 1
        recent.append(Seen(content: content, time: now, subscriptions: subscriptions, isProbe: isProbe))
        return false
    }

    private func isNear(_ seen: Seen, _ now: Moment) -> Bool {
        now <= seen.time.advanced(byMicroseconds: Self.apartMax)
    }

    private mutating func mayExamine(at now: Moment) -> Bool {
        if examined.until <= now { examined = (0, now.advanced(byMicroseconds: Self.apartMax)) }
        examined.count += 1
        return examined.count <= Self.examinedMax
    }
}
