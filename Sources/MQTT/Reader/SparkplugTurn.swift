import MQTTCore
import Telemetry

/// One node's turn as the reader of Sparkplug. The reader before it saves its place as it leaves the broker, so this one
/// loads the records again once it is connected, and holds messages back unacknowledged until then.
struct SparkplugTurn: Sendable {
    /// How long messages wait for the records, and how long a batch may take before others queue up. In microseconds.
    private static let recordsPatience: Int64 = 2_000_000
    private static let batchPatience: Int64 = 1_000_000

    /// When the first connection of the turn began.
    private(set) var since: Moment?
    private var heldBack: [MQTTMessage]?
    private var batchSince: Moment?

    mutating func begin(_ now: Moment) { since = since ?? now }

    /// - Returns: Whether there was a turn.
    mutating func end() -> Bool { exchange(&self, with: SparkplugTurn()).since != nil }

    private func awaitsRecords(_ loadedAt: Moment, _ now: Moment) -> Bool {
        since.map { loadedAt < $0 && now.microseconds(since: $0) < Self.recordsPatience } ?? false
    }

    /// Call this at the start of each batch.
    mutating func holdsBack(_ messages: [MQTTMessage], loadedAt: Moment, _ now: Moment) -> Bool {
        batchSince = now
        let mustWait = awaitsRecords(loadedAt, now) && messages.contains { $0.topic.hasPrefix(Sparkplug.namespace) }
        heldBack = mustWait ? messages : nil
        return mustWait
    }

    mutating func takeHeldBack() -> [MQTTMessage]? { heldBack.take() }

    mutating func endBatch() { batchSince = nil }

    /// Whether messages are read as they come, so that a quiet edge node has sent nothing.
    func isReading(loadedAt: Moment, _ now: Moment) -> Bool {
        heldBack == nil && !awaitsRecords(loadedAt, now)
            && now.microseconds(since: batchSince ?? now) < Self.batchPatience
    }
}
