import Formats
import MQTTCore
import Ports

/// Collects the topics that nothing reads, and proposes patterns for them.
struct UnreadTopics: Sendable {
    /// Topics of one shape share a pattern.
    private struct Shape: Hashable {
        /// Nil for a topic that has only a device and a type.
        var root: Substring?
        let levelsCount: Int
        /// A last level that names neither a device nor a type.
        let ending: Substring?
        /// Whether the payload names its values. Otherwise the topic does.
        let isObject: Bool
    }

    private struct Payload {
        let sample: String
        /// Nil if the payload is no number, word or JSON.
        let isObject: Bool?
    }

    static let topicsMax = 10_000
    private static let proposalsMax = 100
    private static let sampleBytesMax = 300
    private static let endings: Set<Substring> = [
        "data", "state", "status", "value", "values", "telemetry", "json", "up", "event", "events",
    ]

    private let interpreter: Interpreter
    private var payloads: [String: Payload] = [:]
    private var survey = TopicSurvey()

    init(_ interpreter: Interpreter) { self.interpreter = interpreter }

    mutating func note(_ message: MQTTMessage) {
        survey.messages += 1
        let levels = TopicFilter.levels(of: message.topic)
        let (entities, watches) = interpreter.discovery.listeners(of: message.topic, levels)
        guard interpreter.rules.role(of: levels) == nil, entities.isEmpty, watches.isEmpty else { return }
        let topic = String(decoding: message.topic.utf8.prefix(TopicPattern.bytesMax), as: UTF8.self)
        guard payloads.count < Self.topicsMax || payloads[topic] != nil else {
            survey.trouble = "more than \(Self.topicsMax) topics are not read: add patterns, and listen again"
            return
        }
        let isWhole = !message.isTooLarge && message.topic.utf8.count <= TopicPattern.bytesMax
        payloads[topic] = Payload(
            sample: String(decoding: message.payload.prefix(Self.sampleBytesMax), as: UTF8.self),
            isObject: isWhole ? JSONTree(payload: message.payload).map(Self.namesValues) : nil)
    }

    private static func namesValues(_ payload: JSONTree) -> Bool { !payload.members.isEmpty && payload["value"] == nil }

    var result: TopicSurvey {
        var byPattern: [String?: [String]] = [:]
        for (shape, topics) in Dictionary(grouping: payloads.keys, by: shape(of:)) {
            let pattern = shape.flatMap { Self.pattern(for: topics.map(TopicFilter.levels(of:)), $0) }
            byPattern[pattern, default: []] += topics
        }
        let proposals = byPattern.compactMap { pattern, topics in
            topics.min().map {
                TopicSurvey.Proposal(
                    pattern: pattern, topicsCount: topics.count, topic: $0, sample: payloads[$0]?.sample ?? "")
            }
        }
        var survey = survey
        survey.proposals = Array(
            proposals.sorted { ($1.topicsCount, $0.topic) < ($0.topicsCount, $1.topic) }.prefix(Self.proposalsMax))
        if proposals.count > Self.proposalsMax {
            survey.trouble = "only \(Self.proposalsMax) proposals are shown: add patterns, and listen again"
        }
        return survey
    }

    private func shape(of topic: String) -> Shape? {
        guard let isObject = payloads[topic]?.isObject else { return nil }
        let levels = TopicFilter.levels(of: topic)
        let ending = levels.dropFirst().last.flatMap { Self.endings.contains($0) ? $0 : nil }
        let namesCount = levels.count - (ending == nil ? 0 : 1)
        return Shape(
            root: namesCount > (isObject ? 1 : 2) ? levels[0] : nil, levelsCount: levels.count, ending: ending,
            isObject: isObject)
    }

    /// The levels that differ name the device, so that no two topics fall into one series. If none does, the last one
    /// before the type names it.
    private static func pattern(for topics: [[Substring]], _ shape: Shape) -> String? {
        var levels = topics[0]
        var end = shape.levelsCount - (shape.ending == nil ? 0 : 1)
        if !shape.isObject, end > 1 {
            end -= 1
            levels[end] = "{type}"
        }
        let differing = (0..<end).filter { index in topics.contains { $0[index] != topics[0][index] } }
        for index in differing.isEmpty ? [end - 1] : differing { levels[index] = "{device}" }
        // Commas separate the entries of the setting.
        let text = levels.map { $0.contains(",") ? "+" : $0 }.joined(separator: "/")
        return (try? TopicPattern(checking: text)) == nil ? nil : text
    }
}
