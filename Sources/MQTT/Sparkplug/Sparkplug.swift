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

    var edges: [String: SparkplugEdge] = [:]
    /// The devices whose records must be written again.
    var changed: Set<DeviceID> = []
    /// The devices that are no longer repeated, and since when. Each falls silent unless it sends.
    var missing: [DeviceID: Moment] = [:]
    /// An upper bound, which `chores` corrects.
    var size = 0
    var listening = Listening()

    mutating func meaning(of message: MQTTMessage, at topic: Topic, receivedAt: Instant, _ now: Moment) -> Meaning {
        // Sparkplug forbids retained messages, and one may be of any age.
        guard !message.isRetained else { return Meaning() }
        guard let id = DeviceID(topic.device) else {
            return Meaning(fault: (.unreadable, "group, edge node and device together \(PayloadValues.badDevice)"))
        }
        let payload: SparkplugPayload
        do { payload = try SparkplugPayload(message.payload) } catch {
            if topic.kind == .death, var edge = edges[topic.edge] {
                doubt(&edge, now) { topic.device == topic.edge || $0.id == id }
                edges[topic.edge] = edge
            }
            let large =
                "the payload has more than \(PayloadValues.samplesMax) metrics, or is too large or too deeply nested"
            return Meaning(fault: (.unreadable, error == .tooLarge ? large : "the payload is not Sparkplug B"))
        }
        guard var edge = edges.removeValue(forKey: topic.edge) ?? (edges.count < Self.edgesMax ? SparkplugEdge() : nil)
        else {
            return Self.full
        }
        defer { edges[topic.edge] = edge }
        let isOfEdge = topic.device == topic.edge
        if topic.kind == .death, isOfEdge { return bury(&edge, session: Self.session(in: payload), now) }
        if topic.kind == .birth, isOfEdge {
            doubt(&edge, now) { _ in true }
            changed.formUnion(edge.devices.keys)
            edge.begin(session: Self.session(in: payload), now)
        }
        missing[id] = nil
        edge.note(seq: payload.seq, now)
        var known = edge.devices.removeValue(forKey: id)
        if topic.kind != .data || known?.isSure == false { changed.insert(id) }
        guard topic.kind != .death else { return Meaning(availability: [id: false]) }
        let before = known?.size ?? 0
        if topic.kind == .data, known == nil { edge.wantsRebirth = true }
        if topic.kind == .birth { known = SparkplugDevice(id, birth: SparkplugBirth(payload)) }
        var device = known.take() ?? SparkplugDevice(id)
        guard size - before + device.size <= Self.sizeMax else { return Self.full }
        var meaning = Meaning(values: device.read(payload, isBirth: topic.kind == .birth, at: receivedAt, now))
        size += device.size - before
        edge.devices[id] = device
        if device.lacksBirth { edge.wantsRebirth = true }
        if meaning.samples.isEmpty, let unread = meaning.values.unstored.entries.first(where: { $0.outcome == .unread })
        {
            meaning.fault = (.unmapped, "\(unread.field) \(unread.reason)")
        }
        return meaning
    }

    private static let full = Meaning(
        fault: (
            .unreadable,
            "there are more than \(edgesMax) Sparkplug edge nodes or \(sizeMax) metrics: let the broker withhold some"
        ))

    private static func session(in payload: SparkplugPayload) -> UInt64? {
        guard
            case .integer(let number)? = payload.items.first(where: { $0.name == SparkplugBirth.sessionMetric })?.value
        else { return nil }
        return number
    }

    private mutating func bury(_ edge: inout SparkplugEdge, session: UInt64?, _ now: Moment) -> Meaning {
        switch edge.judge(death: session, now) {
        case .stale:
            (edge.wantsRebirth, edge.isHeard) = (true, false)
            return Meaning()
        case .unclear:
            doubt(&edge, now) { _ in true }
            return Meaning()
        case .current:
            // The next session may give the aliases to other metrics.
            let dead = edge.devices.values.filter(\.hasMetrics).map(\.id)
            changed.formUnion(edge.devices.keys)
            edge.begin(session: nil, now)
            return Meaning(availability: Dictionary(uniqueKeysWithValues: dead.map { ($0, false) }))
        }
    }

    /// Ends the repetitions, so that the devices fall silent unless they send again.
    mutating func doubt(_ edge: inout SparkplugEdge, _ now: Moment, where isMeant: (SparkplugDevice) -> Bool) {
        for id in edge.devices.values.filter({ $0.isSure && isMeant($0) }).map(\.id) {
            if edge.devices[id]?.isRepeated == true, missing.count < Self.sizeMax { missing[id] = now }
            edge.devices[id]?.isSure = false
            edge.devices[id]?.forget(before: Moment(microseconds: .max), now)
            edge.wantsRebirth = true
            changed.insert(id)
        }
    }
}
