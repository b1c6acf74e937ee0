import Formats
import MQTTCore
import Ports
import Telemetry

/// What a reader knows of the Sparkplug B edge nodes on its broker. It has no clock and does no I/O.
struct Sparkplug: Sendable {
    struct Topic: Hashable, Sendable {
        enum Kind: String, Sendable {
            case birth = "BIRTH"
            case data = "DATA"
            case death = "DEATH"
        }

        let kind: Kind
        /// `GROUP/EDGE_NODE`.
        let edge: String
        /// The edge node, or `GROUP/EDGE_NODE/DEVICE`.
        let device: String

        /// Nil for commands, the states of host applications, and all else.
        init?(_ levels: [Substring]) {
            guard (4...5).contains(levels.count), levels[2].first == (levels.count == 4 ? "N" : "D"),
                let kind = Kind(rawValue: String(levels[2].dropFirst()))
            else { return nil }
            self.kind = kind
            edge = "\(levels[1])/\(levels[3])"
            device = levels.count == 4 ? edge : "\(edge)/\(levels[4])"
        }
    }

    static let namespace = "spBv1.0"
    /// Maximum number of metrics, devices and edge nodes together, and of edge nodes alone.
    static let sizeMax = 500_000
    static let edgesMax = 10_000
    static let full =
        "there are more than \(edgesMax) Sparkplug edge nodes or \(sizeMax) metrics: let the broker withhold some"

    var edges: [String: SparkplugEdge] = [:]
    var news = SparkplugNews()
    var listening = SparkplugListening()
    /// Whether this reader has ever loaded the records.
    var hasAdopted = false
    /// The edge nodes that may have credit which the store lacks.
    var unsavedCredit: Set<String> = []
    /// When the states were last written, and the time of listening that was.
    var written: (states: Moment?, listening: Instant) = (nil, .distantPast)

    /// - Returns: Also what the messages say that have waited for this one.
    mutating func meaning(of raw: MQTTMessage, at topic: Topic, receivedAt: Instant, _ now: Moment) -> Meaning {
        // Sparkplug forbids retained messages, and one may be of any age.
        guard !raw.isRetained else { return Meaning() }
        guard hasRoom(for: topic.edge) else { return Meaning(fault: (.unreadable, Self.full)) }
        var edge = edges.removeValue(forKey: topic.edge) ?? SparkplugEdge(topic.edge)
        defer { if DeviceID(topic.edge) != nil { edges[topic.edge] = edge } }
        edge.resume(listening, &news, now)
        var fault: String?
        if let id = DeviceID(topic.device) {
            do throws(MetricsFault) {
                if raw.isTooLarge { throw .tooLarge }
                let message = SparkplugMessage(
                    raw: raw, topic: topic, device: id, payload: try SparkplugPayload(raw.payload),
                    receivedAt: receivedAt,
                    backlog: listening.backlog)
                edge.take(message, &news, now)
                if edge.isFresh(at: receivedAt) { listening.catchUp() }
            } catch {
                edge.takeUnreadable(topic, of: id, &news, now)
                let large =
                    "the payload has more than \(PayloadValues.samplesMax) metrics, or is too large or too deeply nested"
                fault = error == .tooLarge ? large : "the payload is not Sparkplug B"
            }
        } else {
            edge.passMessage()
            if !edge.devices.isEmpty { news.unsaved.insert(topic.edge) }
            fault = "group, edge node and device together \(PayloadValues.badDevice)"
        }
        if edge.timeline.hasUnsavedCredit { unsavedCredit.insert(topic.edge) }
        var meaning = exchange(&news.meaning, with: Meaning())
        meaning.values.origin = "Sparkplug"
        if let fault {
            meaning.fault = (.unreadable, fault)
        } else if meaning.samples.isEmpty,
            let unread = meaning.values.unstored.entries.first(where: { $0.outcome == .unread })
        {
            meaning.fault = (.unmapped, "\(unread.field) \(unread.reason)")
        }
        return meaning
    }
}
