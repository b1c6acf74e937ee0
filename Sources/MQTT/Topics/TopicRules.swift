import Formats
import MQTTCore

/// Decides what a topic is for, from `--mqtt-topics`. The first matching rule wins, so a message is read once.
struct TopicRules: Sendable {
    enum Role: Hashable, Sendable {
        case readings(Sender)
        case availability(device: String)
        /// A config of Home Assistant's discovery.
        case config
        /// Home Assistant says that it has started.
        case birth
        case sparkplug(Sparkplug.Topic)
        /// A known topic without readings, such as a command.
        case ignored
    }

    private static let configFilters = ["homeassistant/+/+/config", "homeassistant/+/+/+/config"].map(TopicFilter.init)
    private static let birthFilter = TopicFilter("homeassistant/status")
    /// The preset `sparkplug`, and the permission to send its one command. `presets` does not include that.
    private static let rebirthEntry = "sparkplug-rebirth"
    /// The preset `sparkplug`, with Starling as the primary host of the id that follows.
    private static let hostEntry = "sparkplug-host="
    private static let hostBytesMax = 128

    /// The operator's patterns, which have no preset, come first.
    private var readings: [(pattern: TopicPattern, preset: Preset?)] = []
    private let availability: [TopicPattern]
    private let later: [(pattern: TopicPattern, preset: Preset)]
    /// The filters of each pattern and preset.
    private(set) var entries: [(name: String, filters: [TopicFilter])] = []
    let hasDiscovery: Bool
    let mayAskForRebirth: Bool
    let hostID: String?
    /// Only one reader may have it, because an edge node's messages make sense only together.
    var hasSparkplug: Bool

    init(_ all: [String]) throws(MQTTSettingsError) {
        let ids = all.filter { $0.hasPrefix(Self.hostEntry) }.map { String($0.dropFirst(Self.hostEntry.count)) }
        guard ids.count <= 1,
            ids.allSatisfy({
                (1...Self.hostBytesMax).contains($0.utf8.count) && !$0.utf8.contains(where: "/+#\0".utf8.contains)
            })
        else {
            throw MQTTSettingsError(
                field: .topics,
                reason:
                    "there may be one sparkplug-host=ID, with an id of up to \(Self.hostBytesMax) bytes without /, + and #"
            )
        }
        hostID = ids.first
        let entries = all.filter { !$0.hasPrefix(Self.hostEntry) }
        for entry in entries where entry != "presets" && entry != Self.rebirthEntry && Preset(rawValue: entry) == nil {
            let pattern = try TopicPattern(checking: entry)
            readings.append((pattern, nil))
            self.entries.append((entry, [pattern.filter]))
        }
        let presets = Preset.allCases.filter { entries.contains("presets") || entries.contains($0.rawValue) }
        for preset in presets {
            readings += preset.patterns.map { (TopicPattern($0), preset) }
            let patterns = preset.patterns + preset.laterPatterns + [preset.availability].compactMap(\.self)
            self.entries.append((preset.rawValue, patterns.map { TopicPattern($0).filter }))
        }
        availability = presets.compactMap(\.availability).map(TopicPattern.init(_:))
        later = presets.flatMap { preset in preset.laterPatterns.map { (TopicPattern($0), preset) } }
        hasDiscovery = presets.contains(.homeassistant)
        mayAskForRebirth = entries.contains(Self.rebirthEntry)
        hasSparkplug = mayAskForRebirth || hostID != nil || presets.contains(.sparkplug)
    }

    /// - Returns: nil for a topic that no rule knows.
    func role(of topic: [Substring]) -> Role? { firstRole(of: topic) ?? laterRole(of: topic) }

    /// The role by the rules that all releases have.
    func firstRole(of topic: [Substring]) -> Role? {
        if hasDiscovery, Self.configFilters.contains(where: { $0.covers(topic) }) { return .config }
        if hasDiscovery, Self.birthFilter.covers(topic) { return .birth }
        if ProblemTopics.isOwn(topic) { return .ignored }
        if hasSparkplug, topic.first == Sparkplug.namespace[...] {
            return Sparkplug.Topic(topic).map(Role.sparkplug) ?? .ignored
        }
        for (pattern, preset) in readings {
            guard let (device, type) = pattern.match(topic) else { continue }
            guard let preset else {
                return topic.last == "availability"
                    ? .availability(device: device) : .readings(Sender(.plain, device: device, type: type))
            }
            if let role = preset.role(of: topic, device: device, type: type) { return role }
        }
        return availability.lazy.compactMap { $0.match(topic) }.first.map { .availability(device: $0.device) }
    }

    private func laterRole(of topic: [Substring]) -> Role? {
        for (pattern, preset) in later {
            guard let (device, type) = pattern.match(topic) else { continue }
            if let role = preset.role(of: topic, device: device, type: type) { return role }
        }
        return nil
    }

    /// The filters to subscribe to, without those that another one covers.
    /// - Parameters:
    ///   - discovered: the topics that discovery names.
    ///   - ofStates: those of them that carry readings. A retained one may have changed while no reader was connected.
    ///   - share: Every reader needs discovery, so that is never shared.
    func subscriptions(discovered: [String], ofStates: Set<String> = [], share: ReaderShare) -> [Subscription] {
        var filters: [TopicFilter] = []
        for filter in readings.map(\.pattern.filter) + availability.map(\.filter) + later.map(\.pattern.filter)
        where !filters.contains(where: { $0.covers(filter) }) {
            filters = filters.filter { !filter.covers($0) } + [filter]
        }
        let more = discovered.map(TopicFilter.init).filter { topic in !filters.contains { $0.covers(topic) } }
        let discovery = Self.configFilters.map { Subscription($0.text, wantsRetained: true) }
        let retained = ofStates.union((readings.map(\.pattern) + later.map(\.pattern)).map(\.filter.text))
        return (hasDiscovery ? discovery + [Subscription(Self.birthFilter.text)] : [])
            + (hasSparkplug ? [Subscription(Sparkplug.namespace + "/#")] : [])
            + (filters + more.filter { $0 != Self.birthFilter }).compactMap {
                share.subscription(to: $0, wantsRetained: retained.contains($0.text))
            }
    }
}

/// The topics on which Starling publishes a device's alarms.
struct ProblemTopics {
    let id: String

    var config: String { "homeassistant/binary_sensor/starling_\(id)/config" }
    var state: String { "starling/\(id)/problem" }
    var attributes: String { "starling/\(id)/attributes" }

    static func isOwn(_ topic: [Substring]) -> Bool {
        guard topic.count == 3, topic[0] == "starling" else { return false }
        // A device of the preset `starling` has its availability beside that of the flock.
        return topic[2] == "availability"
            ? topic[1].starts(with: "starling_") : ["problem", "attributes"].contains(topic[2])
    }
}
