package import Ports
package import Telemetry

/// Caches the owners' replies to recent `GET /latest` queries. A repeated query is cheap, because an owner whose state
/// has not changed replies only "unchanged".
package struct LatestCache {
    /// The number of cached queries. Dashboards repeat the same one, and each entry holds a full answer.
    static let queriesMax = 2

    /// One owner's reply.
    package struct Part {
        package let reply: LatestReply
        /// When the reply expires, even without new readings.
        package let validUntil: Moment

        package init(reply: LatestReply, validUntil: Moment) {
            self.reply = reply
            self.validUntil = validUntil
        }
    }

    package struct Entry {
        package var parts: [Owner: Part] = [:]
        /// The merged answer, if the parts cover the whole fleet.
        package var answer: LatestAnswer?

        package init() {}
    }

    /// The most devices that this node has contributed to an answer. The ring gives its peers about as many.
    package var partSize = 0
    private var entries: [(query: LatestQuery, entry: Entry)] = []

    package init() {}

    /// The cached entry, without expired parts.
    package func entry(for query: LatestQuery, now: Moment) -> Entry {
        var entry = entries.first { $0.query == query }?.entry ?? Entry()
        let valid = entry.parts.filter { now < $0.value.validUntil }
        if valid.count < entry.parts.count { entry.answer = nil }
        entry.parts = valid
        return entry
    }

    /// Caches an entry, evicting the least recently used.
    package mutating func keep(_ entry: Entry, for query: LatestQuery) {
        entries.removeAll { $0.query == query }
        entries.append((query, entry))
        if entries.count > Self.queriesMax { entries.removeFirst() }
    }
}
