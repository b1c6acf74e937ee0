import Telemetry

/// Recognises the copies that a broker may send of one message, one for each matching filter (MQTT 5, 3.3.4).
struct CopyWatch: Sendable {
    private struct Seen {
        let content: UInt64
        var subscriptions: [Int]
    }

    /// Copies arrive together, so few messages lie between them.
    static let recentMax = 8

    private var recent: [Seen] = []

    /// - Parameter content: a hash of topic and payload.
    mutating func isCopy(_ content: UInt64, for subscriptions: [Int]) -> Bool {
        if let index = recent.lastIndex(where: { $0.content == content }),
            !subscriptions.contains(where: recent[index].subscriptions.contains)
        {
            recent[index].subscriptions += subscriptions
            return true
        }
        if recent.count == Self.recentMax { recent.removeFirst() }
        recent.append(Seen(content: content, subscriptions: subscriptions))
        return false
    }
}
