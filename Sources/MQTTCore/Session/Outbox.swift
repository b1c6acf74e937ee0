import Telemetry

/// Publishes retained messages, a few at a time. It holds at most one message for each topic.
struct Outbox: Sendable {
    private var topics: ArraySlice<String> = []
    private var payloads: [String: [UInt8]] = [:]
    private var open: Set<UInt16> = []
    private var closings = 0
    /// Why the broker takes no messages, and when to try again.
    private(set) var refusal: (reason: String, retryAt: Moment)?

    mutating func add(_ publications: [Publication]) {
        for one in publications where payloads.updateValue(one.payload, forKey: one.topic) == nil {
            topics.append(one.topic)
        }
    }

    mutating func packets(for broker: ConnectAnswer, at now: Moment, _ ids: inout PacketIDs) -> [ClientPacket] {
        guard !topics.isEmpty, refusal.map({ $0.retryAt <= now }) ?? true else { return [] }
        guard broker.keepsStates else {
            refuse("the broker keeps no retained messages with QoS 1", at: now)
            return []
        }
        var packets: [ClientPacket] = []
        while open.count < min(MQTTLimits.publishedMax, Int(broker.receiveMaximum)), let topic = topics.popFirst() {
            let id = ids.next()
            open.insert(id)
            packets.append(.publish(id: id, Publication(topic, payloads.removeValue(forKey: topic) ?? [])))
        }
        return packets
    }

    mutating func answer(_ id: UInt16, code: UInt8, at now: Moment) {
        guard open.remove(id) != nil else { return }
        if code >= ReasonCode.failureMin {
            refuse("the broker refused them (\(ReasonCode.text(code)))", at: now)
        } else if open.isEmpty, refusal.map({ $0.retryAt <= now }) ?? true {
            (refusal, closings) = (nil, 0)
        }
    }

    private mutating func refuse(_ reason: String, at now: Moment) {
        refusal = (reason, now.advanced(byMicroseconds: MQTTLimits.refusalPause))
    }

    /// - Parameter isSuspect: whether the broker closed the connection, which may be its answer to a message.
    /// - Returns: whether publishing is now taken to be the cause.
    mutating func noteClosing(isSuspect: Bool, at now: Moment) -> Bool {
        defer { (topics, payloads, open) = ([], [:], []) }
        guard isSuspect, !open.isEmpty else { return false }
        closings += 1
        guard closings >= MQTTLimits.closingsMax else { return false }
        refuse("the broker closes the connection when they are published", at: now)
        return true
    }
}
