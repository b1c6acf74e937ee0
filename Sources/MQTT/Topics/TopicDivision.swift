import MQTTCore

/// Gives each reader filters of its own, so that one session carries all messages of a topic in their order
/// (docs/develop/decisions/0087).
struct TopicDivision: Sendable {
    /// Filters that one reader must take, and the entries of the settings that have brought them.
    private struct Part {
        var entries: [String]
        var filters: [TopicFilter]

        func overlaps(_ filter: TopicFilter) -> Bool { filters.contains(where: filter.overlaps) }
    }

    private var parts: [Part] = []
    private let readers: Int

    /// - Parameter entries: Each pattern and preset with its filters. The readers get them in turn.
    init(_ entries: [(name: String, filters: [TopicFilter])], readers: Int) throws(MQTTSettingsError) {
        self.readers = readers
        for (name, filters) in entries where !filters.isEmpty {
            // Two sessions with overlapping filters would both store a message.
            let met = parts.indices.filter { filters.contains(where: parts[$0].overlaps) }
            let joined = Part(
                entries: met.flatMap { parts[$0].entries } + [name],
                filters: met.flatMap { parts[$0].filters } + filters)
            for index in met.reversed() { parts.remove(at: index) }
            parts.insert(joined, at: met.first ?? parts.count)
        }
        guard parts.count < readers else { return }
        let joined = parts.first { $0.entries.count > 1 }.map {
            ", because a topic can match several of \($0.entries.joined(separator: ", "))"
        }
        throw MQTTSettingsError(
            field: .topics,
            reason: "there is work for only \(parts.count) of \(readers) readers\(joined ?? ""): "
                + "list a pattern for each, such as north/{device}/{type},south/{device}/{type}")
    }

    /// The first reader takes what only discovery names.
    func reader(of filter: TopicFilter) -> Int { (parts.firstIndex { $0.overlaps(filter) } ?? 0) % readers }
}

/// Which of the messages with readings a reader gets.
enum ReaderShare: Sendable {
    case all
    /// Any of them, as the broker chooses among a group of shared subscriptions.
    case some(group: String)
    case topics(TopicDivision, reader: Int)

    /// Whether no other reader gets messages of the same topics.
    var hasWholeTopics: Bool { if case .some = self { false } else { true } }

    func subscription(to filter: TopicFilter, wantsRetained: Bool) -> Subscription? {
        switch self {
        case .topics(let division, let reader) where division.reader(of: filter) != reader: nil
        case .all, .topics: Subscription(filter.text, wantsRetained: wantsRetained)
        case .some(let group): Subscription(filter.text, wantsRetained: wantsRetained, group: group)
        }
    }
}
