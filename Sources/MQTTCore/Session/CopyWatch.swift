import Telemetry

/// Recognises the copies that a broker may send of one message, one for each matching filter (MQTT 5, 3.3.4).
struct CopyWatch: Sendable {
    private struct Seen {
        let content: UInt64
        var time: Moment
        var subscriptions: [Int]
        var count = 1
    }

    /// Copies arrive together, so few messages lie between them.
    private static let recentMax = 8
    /// Without subscription identifiers, an equal message within this time counts as a copy, in microseconds.
    private static let apartMax: Int64 = 200_000

    private var recent: [Seen] = []

    /// Leaves out a time in which the node did not read, as while its log was full. That can fall between two copies.
    mutating func skip(_ microseconds: Int64) {
        for index in recent.indices { recent[index].time = recent[index].time.advanced(byMicroseconds: microseconds) }
    }

    /// - Parameters:
    ///   - content: a hash of topic and payload.
    ///   - filters: counts the filters that match the topic.
    mutating func isCopy(_ content: UInt64, for subscriptions: [Int], at now: Moment, filters: () -> Int) -> Bool {
        if let index = recent.lastIndex(where: { $0.content == content }) {
            let first = recent[index]
            let isCopy =
                subscriptions.isEmpty
                ? now <= first.time.advanced(byMicroseconds: Self.apartMax) && first.count < filters()
                : !subscriptions.contains(where: first.subscriptions.contains)
            if isCopy {
                recent[index].subscriptions += subscriptions
                recent[index].count += 1
                return true
            }
        }
        if recent.count == Self.recentMax { recent.removeFirst() }
        recent.append(Seen(content: content, time: now, subscriptions: subscriptions))
        return false
    }
}
