import Telemetry

/// Holds messages from their arrival until their acknowledgement, and recognises those that arrive twice.
///
/// Acknowledgements leave in the order of arrival (MQTT-4.6.0-2). The first copy of a message is therefore in the log
/// before a repeated one is acknowledged.
struct Inbox: Sendable {
    private struct Entry {
        /// Nil for a repeated message, which needs only its acknowledgement.
        let message: MQTTMessage?
        /// Nil for QoS 0, and once the connection has ended.
        var id: UInt16?
    }

    /// Identifies a message across connections. The DUP flag would not do: some brokers never set it.
    private struct Delivery: Hashable {
        let id: UInt16
        let content: UInt64
    }

    private var entries: [Entry] = []
    private var bytes = 0
    /// The number of leading entries that are on their way into the log.
    private var inProgress = 0
    /// Messages of this connection whose acknowledgement the broker may not have read, oldest first.
    private var unconfirmed: ArraySlice<Delivery> = []
    /// The number of leading `unconfirmed` whose acknowledgement was sent, and was sent before the open ping.
    private var acknowledged = 0
    private var pinged = 0
    /// Messages of earlier connections that the broker may send again.
    private var expected: Set<Delivery> = []
    /// These outlast a connection, which can break between two copies.
    private var (copies, bursts) = (CopyWatch(), BurstWatch())
    /// It falls again when messages that were taken for copies turn out to be none.
    private(set) var repeatedCount = 0
    /// Those among the waiting messages, by topic.
    private var presumedCopies: [String: Int] = [:]

    var isEmpty: Bool { entries.isEmpty }
    var isFull: Bool { entries.count >= MQTTLimits.queuedMessagesMax || bytes >= MQTTLimits.queuedBytesMax }

    /// - Parameter filters: counts the session's filters that match the message's topic.
    mutating func add(_ message: MQTTMessage, at now: Moment, filters: () -> Int) {
        var hash = FNV1a()
        hash.combine(message.topic.utf8)
        let topic = hash.value
        hash.combine(message.payload)
        var isRepeated = false
        if let id = message.id {
            let delivery = Delivery(id: id, content: hash.value)
            // A broker repeats messages before it sends new ones (MQTT-4.4.0-1), so the first new one ends the search.
            if expected.remove(delivery) != nil { isRepeated = true } else if !expected.isEmpty { expected = [] }
            unconfirmed.append(delivery)
            if unconfirmed.count > MQTTLimits.rememberedMax, acknowledged > 0 { confirm(1) }
        }
        let isLive = !isRepeated && !message.isRetained
        var times =
            message.subscriptions.isEmpty
            ? bursts.take(topic: topic, content: hash.value, isLive: isLive, at: now, filters: filters)
            : copies.isCopy(hash.value, for: message.subscriptions) ? 0 : 1
        if isRepeated { times = 0 }
        repeatedCount = max(0, repeatedCount + 1 - times)
        if times != 1, !isRepeated, message.subscriptions.isEmpty {
            presumedCopies[message.topic, default: 0] += 1 - times
        }
        bytes += times * (message.topic.utf8.count + message.payload.count)
        entries += repeatElement(Entry(message: message, id: nil), count: max(0, times - 1))
        entries.append(Entry(message: times == 0 ? nil : message, id: message.id))
    }

    /// Starts a batch of all waiting messages.
    /// - Returns: nil if none waits, or a batch is in progress.
    mutating func beginBatch() -> (messages: [MQTTMessage], presumedCopies: [String: Int])? {
        guard inProgress == 0, !entries.isEmpty else { return nil }
        inProgress = entries.count
        return (entries.compactMap(\.message), exchange(&presumedCopies, with: [:]))
    }

    /// - Returns: the packet ids to acknowledge.
    mutating func endBatch() -> [UInt16] {
        let ids = entries.prefix(inProgress).compactMap(\.id)
        entries.removeFirst(inProgress)
        inProgress = 0
        bytes = entries.reduce(0) { $0 + ($1.message.map { $0.topic.utf8.count + $0.payload.count } ?? 0) }
        acknowledged += ids.count
        return ids
    }

    mutating func noteUnread(for microseconds: Int64) { bursts.skip(microseconds) }

    mutating func notePing() { pinged = acknowledged }

    mutating func notePingAnswer() { confirm(pinged) }

    private mutating func confirm(_ count: Int) {
        unconfirmed = unconfirmed.dropFirst(count)
        acknowledged -= count
        pinged = max(0, pinged - count)
    }

    /// Waiting messages still go into the log, because the broker may have lost them.
    mutating func noteClosing() {
        for index in entries.indices { entries[index].id = nil }
        expected.formUnion(unconfirmed)
        bursts.noteClosing()
        (unconfirmed, acknowledged, pinged) = ([], 0, 0)
    }

    /// Call this when packet ids no longer identify earlier messages.
    mutating func forgetExpected() { (expected, copies, bursts) = ([], CopyWatch(), BurstWatch()) }

    /// Leaves all unacknowledged messages to the broker, after the connection has closed.
    mutating func drop() { self = Inbox(after: self) }

    init() {}

    private init(after old: Inbox) { repeatedCount = old.repeatedCount }
}
