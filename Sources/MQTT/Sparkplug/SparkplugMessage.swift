import Formats
import MQTTCore
import Telemetry

/// A birth, data or a death, and how it came.
struct SparkplugMessage: Sendable {
    let raw: MQTTMessage
    let topic: Sparkplug.Topic
    let device: DeviceID
    let payload: SparkplugPayload
    let receivedAt: Instant
    let backlog: SparkplugListening.Absence?

    var isOfEdge: Bool { topic.device == topic.edge }
    var beginsSession: Bool { isOfEdge && topic.kind == .birth }

    /// Whether the message says something about the present.
    var isPresent: Bool { topic.kind != .data || payload.items.isEmpty || payload.items.contains { !$0.isHistorical } }

    /// When the message was sent, by its sender's clock. In a birth, the metrics have the times of their last changes.
    var sent: Instant? {
        guard payload.time == nil, topic.kind == .data else { return Self.instant(payload.time) }
        return Self.instant(payload.items.lazy.filter { !$0.isHistorical }.compactMap(\.time).max())
    }

    /// Some senders count seconds instead of milliseconds. A clock that was never set starts in 1970, and 0 is no time.
    static func instant(_ number: UInt64?) -> Instant? {
        guard let number, number > 0 else { return nil }
        if let time = Instant(epoch: Double(number)), time >= ReadingParser.earliestTime {
            return time.microseconds < JSONTree.spanMax ? time : nil
        }
        return number < UInt32.max ? Instant(microseconds: Int64(number) * 1_000) : nil
    }

    /// Whether the message, which was sent at that time, shows that the broker has queued while no node read.
    func hasBeenQueued(since time: Instant) -> Bool {
        guard let backlog, backlog.start.microseconds(since: time) <= SparkplugClock.tolerance else { return false }
        return backlog.end.microseconds(since: time) > SparkplugClock.tolerance
    }

    /// When the named present values were captured. Their ages hold whatever the edge node's clock is off by.
    /// - Parameter time: When the message was sent, by the node's clock; nil if that is unknown.
    func captures(sentAt time: Instant?) -> [(name: String, time: Instant)] {
        let shift = (time ?? receivedAt).microseconds(since: sent ?? receivedAt)
        return payload.items.compactMap { item in
            guard !item.isHistorical, let name = item.name, let captured = Self.instant(item.time) else { return nil }
            return (name, captured.advanced(byMicroseconds: shift))
        }
    }

    var digest: UInt64 {
        var hash = FNV1a()
        hash.combine(raw.topic.utf8)
        hash.combine(raw.payload)
        return hash.value
    }

    /// The `bdSeq` of an edge node's birth or death.
    var session: UInt64? {
        guard
            case .integer(let number)? = payload.items.first(where: { $0.name == SparkplugBirth.sessionMetric })?.value
        else { return nil }
        return number
    }

    // MARK: In the store

    var tree: JSONTree {
        [
            "topic": .text(raw.topic), "payload": .array(raw.payload.map { .number(Double($0)) }),
            "received": .whole(receivedAt.microseconds),
            "absent": .whole(backlog.map { max(0, $0.start.microseconds) }),
        ]
    }

    static func stored(_ tree: JSONTree) -> SparkplugMessage? {
        let bytes = (tree["payload"]?.elements ?? []).compactMap { $0.number.flatMap { UInt8(exactly: $0) } }
        guard let name = tree["topic"]?.text, let topic = Sparkplug.Topic(TopicFilter.levels(of: name)),
            let device = DeviceID(topic.device), let payload = try? SparkplugPayload(bytes),
            let time = tree["received"]?.instant
        else { return nil }
        return SparkplugMessage(
            raw: MQTTMessage(name, bytes), topic: topic, device: device, payload: payload, receivedAt: time,
            backlog: tree["absent"]?.instant.map { .init(start: $0, end: time) })
    }
}

/// The records have integers as texts, because a JSON number does not hold 64 bits.
extension JSONTree {
    /// Sums of a few times and spans below this cannot overflow.
    static let spanMax: Int64 = 1 << 59

    static func whole(_ number: (some BinaryInteger)?) -> JSONTree? { number.map { .text("\($0)") } }

    var bits: UInt64? { text.flatMap { UInt64($0) } }
    var byte: UInt8? { text.flatMap { UInt8($0) } }
    var span: Int64? { text.flatMap { Int64($0) }.flatMap { $0.magnitude < Self.spanMax ? $0 : nil } }
    var instant: Instant? { span.map { Instant(microseconds: $0) } }
}
