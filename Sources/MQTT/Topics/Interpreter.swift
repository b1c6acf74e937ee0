import Formats
import MQTTCore
import Ports
import Telemetry

/// All that one message says.
struct Meaning: Sendable {
    var values = PayloadValues()
    /// The values that may be old states. They count only if they differ from what the flock knows.
    var possibleRepeats: [Sample] = []
    /// Devices that went offline (false) or came back (true).
    var availability: [DeviceID: Bool] = [:]
    var isBirth = false
    /// Why the message, or a part of it, gave no readings although it looks as if it should.
    var fault: (count: MQTTReaderStatus.Count, reason: String)?

    var samples: [Sample] { values.samples }
}

/// Turns messages into readings: by the operator's patterns, the presets, and what discovery has announced.
struct Interpreter: Sendable {
    let rules: TopicRules
    var discovery: Discovery
    var sparkplug = Sparkplug()
    private var lastSeen = LastSeen()

    init(rules: TopicRules) {
        self.rules = rules
        discovery = Discovery(rules: rules)
    }

    mutating func meaning(of message: MQTTMessage, receivedAt: Instant, _ now: Moment) -> Meaning {
        sparkplug.listening.count(at: receivedAt, now)
        let levels = TopicFilter.levels(of: message.topic)
        let role = rules.role(of: levels)
        let (entities, watches) = discovery.listeners(of: message.topic, levels)
        var meaning = Meaning()
        if role == .ignored, entities.isEmpty, watches.isEmpty { return meaning }
        if case .sparkplug(let topic) = role {
            return sparkplug.meaning(of: message, at: topic, receivedAt: receivedAt, now)
        }
        guard !message.isTooLarge else {
            return Meaning(fault: (.unreadable, "the payload is larger than \(MQTTLimits.payloadBytesMax >> 20) MiB"))
        }
        if role == .config {
            return Meaning(fault: discovery.take(message.payload, at: message.topic).map { (.unmapped, $0) })
        }
        guard role != nil || !entities.isEmpty || !watches.isEmpty else {
            return Meaning(
                fault: (
                    .unmapped, "no preset or pattern reads this topic: add one on the Set-up page or to --mqtt-topics"
                ))
        }
        var sender: Sender?
        if case .readings(let known) = role,
            known.form == .starling || entities.allSatisfy({ known.names(valueAt: $0.path) })
        {
            sender = known
        }
        guard let payload = Self.payload(message.payload, from: sender?.form) else {
            return Meaning(fault: (.unreadable, "the payload is neither JSON nor a number"))
        }
        meaning.isBirth = role == .birth && payload.word == "online"
        if case .availability(let name) = role, let device = DeviceID(name) {
            meaning.availability[device] = Self.isOnline[(payload["state"] ?? payload).word ?? ""]
        }
        for watch in watches { meaning.availability[watch.device] = watch.isOnline(payload) }
        if let sender { meaning.values = PayloadValues(payload, from: sender, receivedAt: receivedAt) }
        meaning.values.origin = sender?.origin(of: payload, topic: levels)
        meaning.values.add(entities, from: payload, isRead: sender != nil)
        meaning.findFault(in: payload, from: sender, hasEntities: !entities.isEmpty)
        if sender?.form == .zigbee2mqtt { lastSeen.judge(&meaning, payload["last_seen"], receivedAt: receivedAt) }
        // A retained message is a state of some time ago.
        if message.isRetained { meaning.possibleRepeats += exchange(&meaning.values.samples, with: []) }
        return meaning
    }

    func mayGiveReadings(on topic: String) -> Bool {
        let levels = TopicFilter.levels(of: topic)
        return switch rules.role(of: levels) {
        case .readings, .sparkplug: true
        case .availability, .config, .birth, .ignored, nil: !discovery.listeners(of: topic, levels).0.isEmpty
        }
    }

    private static let isOnline = ["online": true, "true": true, "offline": false, "false": false]

    private static func payload(_ bytes: [UInt8], from form: Sender.Form?) -> JSONTree? {
        let whole = JSONTree(payload: bytes)
        if form == .collectd, let text = whole?.text { return collectd(text) ?? whole }
        guard whole == nil, form == .starling else { return whole }
        // Like `POST /data`, Starling's own topic takes one message a line.
        let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }.map(JSONTree.init(parsing:))
        return lines.contains { $0?["metrics"] != nil } ? .array(lines.map { $0 ?? .null }) : nil
    }

    /// Reads `TIME:VALUE[:VALUE…]`, in which `N` is the present and `U` no value.
    private static func collectd(_ text: String) -> JSONTree? {
        let parts = text.split(separator: ":").map { part in
            part == "N" || part == "U" ? .null : JSONTree(payload: Array(part.utf8)) ?? .null
        }
        guard parts.count > 1 else { return nil }
        return ["time": parts[0], "value": parts.count == 2 ? parts[1] : .array(Array(parts.dropFirst()))]
    }
}

extension Meaning {
    /// Lists the topic if it gave nothing, unless rules account for all its values.
    fileprivate mutating func findFault(in payload: JSONTree, from sender: Sender?, hasEntities: Bool) {
        let unread = values.unstored.entries.first { $0.outcome == .unread }
        if let unread, samples.isEmpty || sender?.form == .starling {
            fault = (sender?.form == .starling ? .unreadable : .unmapped, "\(unread.field) \(unread.reason)")
        } else if samples.isEmpty, sender == nil, hasEntities, payload != .null {
            fault = (.unmapped, "the payload has no value where its config expects one")
        }
    }
}

extension PayloadValues {
    /// Adds names, units and roles to the values that a preset has read, and reads the others.
    /// - Parameter isRead: Whether a preset or pattern has accounted for all values of the payload.
    fileprivate mutating func add(_ entities: [Entity], from payload: JSONTree, isRead: Bool) {
        guard let first = entities.first else { return }
        var places = Dictionary(zip(samples.map(\.series), samples.indices)) { first, _ in first }
        // Some values may be past readings, so only the latest time can be that of the message.
        let time = samples.contains { $0.time == nil } ? nil : samples.compactMap(\.time).max()
        var used: Set<[String]> = []
        for entity in entities {
            if let place = places[entity.series] {
                entity.describe(&samples[place], in: payload)
            } else if !entity.onlyDescribes, let (value, text) = entity.value(in: payload) {
                used.insert(entity.path)
                if var sample = value.sample(of: entity.series, at: time) {
                    entity.describe(&sample, in: payload)
                    places[entity.series] = samples.count
                    samples.append(sample)
                } else if !isRead, let left = value.rejection(of: entity.series, sample: text) {
                    unstored.add(left)
                }
            }
        }
        let others = payload.valuesCount - used.count
        guard !isRead, others > 0 else { return }
        unstored.add(
            Rejection(
                .dropped, others, of: first.series.device, field: first.topic,
                reason: "has values that no config selects"))
    }
}
