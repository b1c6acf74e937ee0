import Telemetry

/// A topic filter with the wildcards `+` (one level) and `#` (all remaining levels, or none).
package struct TopicFilter: Hashable, Sendable {
    package let text: String
    private let levels: [Substring]

    package init(_ text: String) {
        self.text = text
        levels = Self.levels(of: text)
    }

    /// Splits at bytes, because a combining mark after a slash would hide it from `String.split`.
    package static func levels(of topic: String) -> [Substring] {
        topic.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map(Substring.init)
    }

    /// Whether this filter matches a topic, or every topic that another filter matches.
    package func covers(_ other: [Substring]) -> Bool {
        // A leading wildcard does not match the broker's own topics.
        if other.first?.utf8.first == UInt8(ascii: "$"), levels[0] == "+" || levels[0] == "#" { return false }
        for (index, level) in levels.enumerated() {
            if level == "#" { return true }
            guard index < other.count, other[index] != "#", level == "+" || level == other[index] else { return false }
        }
        return levels.count == other.count
    }

    package func covers(_ other: TopicFilter) -> Bool { covers(other.levels) }

    /// Whether some topic may match both filters.
    package func overlaps(_ other: TopicFilter) -> Bool {
        for (own, theirs) in zip(levels, other.levels) {
            if own == "#" || theirs == "#" { return true }
            guard own == "+" || theirs == "+" || own == theirs else { return false }
        }
        let (fewer, more) = levels.count < other.levels.count ? (levels, other.levels) : (other.levels, levels)
        return fewer.count == more.count || more[fewer.count] == "#"
    }
}

/// A filter that the session subscribes to with QoS 1.
package struct Subscription: Hashable, Sendable {
    package let filter: TopicFilter
    /// The filter as the broker sees it, with the prefix of a shared subscription.
    package let text: String
    /// Whether the broker should repeat its retained messages on every connection.
    package let wantsRetained: Bool

    /// - Parameter group: the group of a shared subscription, or nil.
    package init(_ filter: String, wantsRetained: Bool = false, group: String? = nil) {
        self.filter = TopicFilter(filter)
        self.wantsRetained = wantsRetained
        text = group.map { "$share/\($0)/\(filter)" } ?? filter
    }

    /// The MQTT 5 subscription identifier, 1 to 2²⁸−1. It is the same on every node.
    var identifier: Int { Int(FNV1a.hash(text) % 0x0FFF_FFFF) + 1 }
}
