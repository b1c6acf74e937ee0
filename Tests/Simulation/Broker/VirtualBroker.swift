import MQTTCore
import Telemetry

/// A broker with one persistent session. It uses the freedoms that the specification leaves: it drops QoS 0 messages,
/// interleaves topics in any order, sends a copy for each matching filter, and repeats what was not acknowledged.
struct VirtualBroker {
    let version: MQTTVersion
    let window: Int
    /// The broker's end of the one connection that holds the session.
    private(set) var client: Int?
    private(set) var filters: [String: Int?] = [:]
    private var queues: [[MQTTMessage]] = [[], [], []]
    private(set) var inFlight: [MQTTMessage] = []
    private var sentCount = 0
    private var lastID: UInt16 = 65_000
    private(set) var faults: [String] = []
    private(set) var takeOvers = 0

    init(version: MQTTVersion, window: Int) {
        self.version = version
        self.window = window
    }

    var isDrained: Bool { inFlight.isEmpty && queues.allSatisfy(\.isEmpty) }

    /// Queues a numbered message. Topic `t/0` matches two filters.
    mutating func publish(_ number: Int, topic: Int, isSure: Bool) {
        let name = "t/\(topic)"
        let matching = filters.sorted { $0.key < $1.key }.filter { TopicFilter($0.key).covers(TopicFilter(name)) }
        guard isSure || client != nil else { return }
        for (_, identifier) in matching.prefix(version == .v5 ? .max : 1) {
            var message = MQTTMessage(name, Array("\(number)".utf8), id: isSure ? 0 : nil)
            message.subscriptions = identifier.map { [$0] } ?? []
            queues[topic].append(message)
        }
    }

    /// - Returns: the answer, or nil if the broker closes the connection, and the payload that was acknowledged.
    mutating func take(_ packet: ClientPacket, _ used: MQTTVersion, from link: Int) -> ([UInt8]?, [UInt8]?) {
        if case .connect = packet {
            guard used == .v3 || version == .v5 else { return (nil, nil) }
            if client != nil { takeOvers += 1 }
            (client, sentCount) = (link, 0)
            return (Wire.connack(used, hasSession: !filters.isEmpty), nil)
        }
        guard link == client else { return (nil, nil) }
        switch packet {
        case .subscribe(let id, let one, let identifier):
            filters[one.text] = .some(identifier)
            return (Wire.suback(id, 1, used), nil)
        case .puback(let id):
            guard sentCount > 0, inFlight.first?.id == id else {
                faults.append("PUBACK \(id) is out of order")
                return ([], nil)
            }
            sentCount -= 1
            return ([], inFlight.removeFirst().payload)
        case .pingreq: return (Wire.pingresp, nil)
        case .disconnect, .disconnectWithWill: return (nil, nil)
        default: return ([], nil)
        }
    }

    mutating func noteClosed(_ link: Int) { if client == link { client = nil } }

    /// The next messages: first those that an earlier connection left unacknowledged.
    mutating func send(_ used: MQTTVersion, _ random: inout SeededGenerator) -> [UInt8] {
        var bytes = inFlight.dropFirst(sentCount).flatMap { Wire.publish($0, used) }
        for _ in 0..<random.draw(below: 12) where inFlight.count < window {
            let topic = random.draw(below: queues.count)
            let payload = queues[topic].first?.payload
            while var message = queues[topic].first, message.payload == payload {
                queues[topic].removeFirst()
                if message.id != nil {
                    lastID = lastID == .max ? 1 : lastID + 1
                    message.id = lastID
                    inFlight.append(message)
                }
                bytes += Wire.publish(message, used)
            }
        }
        sentCount = inFlight.count
        return bytes
    }
}
