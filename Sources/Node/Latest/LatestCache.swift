import Ports
import Telemetry

/// Caches the owners' replies to recent `GET /latest` queries. A repeated query is cheap, because an owner whose state
/// has not changed replies only "unchanged".
struct LatestCache {
    /// The number of cached queries. Dashboards repeat the same one, and each entry holds a full answer.
    static let queriesMax = 2

    /// One owner's reply.
    struct Part {
        let reply: LatestReply
        /// When the reply expires, even without new readings.
        let validUntil: Moment
    }

    struct Entry {
        var parts: [Owner: Part] = [:]
        /// The merged answer, if the parts cover the whole fleet.
        var answer: LatestAnswer?
    }

    /// The most devices that this node has contributed to an answer. The ring gives its peers about as many.
    var partSize = 0
    private var entries: [(query: LatestQuery, entry: Entry)] = []

    /// The cached entry, without expired parts.
    func entry(for query: LatestQuery, now: Moment) -> Entry {
        var entry = entries.first { $0.query == query }?.entry ?? Entry()
        let valid = entry.parts.filter { now < $0.value.validUntil }
        if valid.count < entry.parts.count { entry.answer = nil }
        entry.parts = valid
        return entry
    }

    /// Caches an entry, evicting the least recently used.
    mutating func keep(_ entry: Entry, for query: LatestQuery) {
        entries.removeAll { $0.query == query }
        entries.append((query, entry))
        if entries.count > Self.queriesMax { entries.removeFirst() }
    }
}
