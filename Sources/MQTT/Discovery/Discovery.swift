import Formats
import MQTTCore
import Telemetry

/// The sensors that devices have announced to Home Assistant, indexed by the topics on which they report.
struct Discovery: Sendable {
    /// Limits on what publishers can make every node hold.
    static let configBytesMax = 128 << 10
    static let totalBytesMax = 32 << 20
    static let topicsMax = 20_000
    static let wildcardsMax = 1_000

    private let rules: TopicRules
    private var configs: [String: (text: String, topics: Set<String>, expiring: Set<DeviceID>)] = [:]
    private var totalBytes = 0
    /// By the topic that reports, then by the topic of the config.
    private var listeners: [String: [String: (entities: [Entity], watches: [AvailabilityWatch])]] = [:]
    private var wildcards: Set<TopicFilter> = []
    /// The `unique_id` of each problem sensor that a flock has left on the broker, by the sensor's id.
    private(set) var problemSensors: [String: String] = [:]
    /// The `expire_after` of each sensor that has one, by device and then by the topic of the config.
    private(set) var expiries: [DeviceID: [String: [Metric: Int64]]] = [:]
    /// Counts the changes of `expiries`.
    private(set) var revision = 0
    /// Configs that changed since the owner of this value emptied the list. A removed one has an empty text.
    var changes: [String: String] = [:]

    init(rules: TopicRules) {
        self.rules = rules
    }

    var topics: [String] { listeners.keys.sorted() }
    /// The topics that carry readings.
    var stateTopics: Set<String> {
        Set(listeners.lazy.filter { $0.value.values.contains { !$0.entities.isEmpty } }.map(\.key))
    }

    func listeners(of topic: String, _ levels: [Substring]) -> (entities: [Entity], watches: [AvailabilityWatch]) {
        guard !listeners.isEmpty else { return ([], []) }
        let topics = Set([topic] + wildcards.filter { $0.covers(levels) }.map(\.text))
        let found = topics.flatMap { listeners[$0] ?? [:] }.sorted { $0.key < $1.key }
        return (found.flatMap(\.value.entities), found.flatMap(\.value.watches))
    }

    /// Adds or replaces a config. An empty payload removes it.
    /// - Returns: why a sensor of the config cannot be read, if so.
    mutating func take(_ payload: [UInt8], at topic: String) -> String? {
        let text = String(decoding: payload, as: UTF8.self)
        let levels = TopicFilter.levels(of: topic)
        guard configs[topic]?.text != text, rules.role(of: levels) == .config else { return nil }
        guard payload.count <= Self.configBytesMax, TopicPattern.isFilter(topic) else {
            return "the config or its topic is too long"
        }
        guard let config = payload.isEmpty ? JSONTree.null : JSONTree(parsing: payload[...]) else {
            return "the config is not JSON"
        }
        remove(topic)
        let id = String(levels[2].trimmingPrefix("starling_"))
        if ProblemTopics(id: id).config == topic, problemSensors.count < Self.topicsMax || payload.isEmpty {
            problemSensors[id] = config["unique_id"]?.text
        }
        guard !payload.isEmpty else { return nil }
        let announced = Announcement(config, at: levels, rules: rules)
        let topics = Set(announced.entities.map(\.topic) + announced.watches.map(\.topic))
        guard !topics.isEmpty else { return announced.fault }
        let filters = topics.filter { $0.contains("+") || $0.contains("#") }.map(TopicFilter.init)
        guard totalBytes + payload.count <= Self.totalBytesMax, listeners.count + topics.count <= Self.topicsMax,
            wildcards.count + filters.count <= Self.wildcardsMax
        else { return "discovery has reached its limit of sensors: remove old configs from the broker" }
        let expiring = announced.entities.filter { $0.labels.expiry != nil }
        for one in expiring {
            expiries[one.series.device, default: [:]][topic, default: [:]][one.series.metric] = one.labels.expiry
        }
        if !expiring.isEmpty { revision += 1 }
        configs[topic] = (text, topics, Set(expiring.map(\.series.device)))
        changes[topic] = text
        totalBytes += text.utf8.count
        wildcards.formUnion(filters)
        for one in announced.entities {
            listeners[one.topic, default: [:]][topic, default: ([], [])].entities.append(one)
        }
        for one in announced.watches {
            listeners[one.topic, default: [:]][topic, default: ([], [])].watches.append(one)
        }
        return announced.fault
    }

    private mutating func remove(_ config: String) {
        guard let old = configs.removeValue(forKey: config) else { return }
        changes[config] = ""
        totalBytes -= old.text.utf8.count
        for device in old.expiring {
            expiries[device]?[config] = nil
            if expiries[device]?.isEmpty == true { expiries[device] = nil }
            revision += 1
        }
        for topic in old.topics {
            listeners[topic]?[config] = nil
            guard listeners[topic]?.isEmpty == true else { continue }
            listeners[topic] = nil
            wildcards.remove(TopicFilter(topic))
        }
    }

    /// Adopts the store's configs, except where a change has yet to be stored.
    mutating func adopt(_ stored: [String: String], keeping unsaved: Set<String>) {
        let own = changes
        for topic in Set(configs.keys).union(stored.keys) where own[topic] == nil && !unsaved.contains(topic) {
            _ = take(Array((stored[topic] ?? "").utf8), at: topic)
        }
        changes = own
    }
}
