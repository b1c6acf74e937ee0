package import Telemetry

/// What an MQTT reader needs of its node, beyond what HTTP needs.
package protocol MQTTHost: NodeService {
    /// The flock's id, once known.
    var knownFlock: FlockID? { get }

    /// Whether this node is ready and owns the slot.
    func owns(_ slot: Slot) -> Bool

    /// Sets what `NodeService.mqtt` says of one reader on this node.
    func show(_ status: MQTTReaderStatus)
}

/// Keeps what one MQTT reader must know of its predecessors before it receives their queued messages.
package protocol MQTTStore: Sendable {
    func mqttRecords() async throws(StoreError) -> [MQTTRecord.Key: String]

    /// Writes records in one transaction. An empty value removes the record.
    func put(mqttRecords: [MQTTRecord.Key: String]) async throws(StoreError)
}

package enum MQTTRecord {
    package struct Key: Hashable, Sendable {
        /// A client id for the filters of its session, or the kind of the record.
        package let scope: String
        package let topic: String

        package init(scope: String, topic: String) {
            self.scope = scope
            self.topic = topic
        }
    }

    /// Maximum number of records that a store returns.
    package static let countMax = 500_000
}

/// The state of one MQTT reader on one node.
package struct MQTTReaderStatus: Hashable, Sendable {
    package enum State: String, Hashable, Sendable {
        /// Another node should hold the session.
        case standby
        case connecting, connected
        /// Connected, but the node has no room for readings.
        case paused
        case disconnected
    }

    package struct Filter: Hashable, Sendable {
        package let text: String
        package let isGranted: Bool
        package let refusal: String?

        package init(_ text: String, isGranted: Bool, refusal: String?) {
            self.text = text
            self.isGranted = isGranted
            self.refusal = refusal
        }
    }

    /// A topic whose last message gave no reading.
    package struct Unmapped: Hashable, Sendable {
        package let topic: String
        package let sample: String
        package let reason: String
        package let messages: UInt64
        package let last: Instant

        package init(topic: String, sample: String, reason: String, messages: UInt64, last: Instant) {
            self.topic = topic
            self.sample = sample
            self.reason = reason
            self.messages = messages
            self.last = last
        }
    }

    /// What a reader counts. Raw values are the names in the API.
    package enum Count: String, Hashable, Sendable, CaseIterable {
        case messages, readings, repeated, ignored, unmapped, unreadable, rejected
        case replacedTimes = "replaced_times"
    }

    /// Maximum number of filters, and of unmapped topics.
    package static let listedMax = 100

    package let number: Int
    package var node = ""
    /// The broker's address without the password.
    package let broker: String
    package var clientID = ""
    package var state = State.standby
    package var since: Instant
    package var version: String?
    /// What is wrong, each with its remedy.
    package var troubles: [String] = []
    package var filters: [Filter] = []
    package var counts: [Count: UInt64] = [:]
    package var unmapped: [Unmapped] = []

    package init(number: Int, broker: String, since: Instant) {
        self.number = number
        self.broker = broker
        self.since = since
    }

    /// The owner of this slot holds the reader's session.
    package static func slot(of number: Int) -> Slot { Slot(of: DeviceID(unchecked: "starling/mqtt/\(number)")) }
}

/// The data behind `GET /mqtt`.
package struct MQTTOverview: Hashable, Sendable {
    /// Sorted by number; empty if no node has a broker.
    package let readers: [MQTTReaderStatus]
    /// The nodes that did not answer.
    package let missing: [String]

    /// Keeps the active readers. A session that no node holds appears as disconnected.
    /// - Parameter owner: names the node that should hold a reader's session.
    package init(_ all: [MQTTReaderStatus], missing: [String], owner: (Int) -> String?) {
        self.missing = missing
        readers = Dictionary(grouping: all, by: \.number).sorted { $0.key < $1.key }.flatMap { number, reports in
            let active = reports.filter { $0.state != .standby }
            guard active.isEmpty, let first = reports.first else { return active }
            var vacant = MQTTReaderStatus(number: number, broker: first.broker, since: first.since)
            (vacant.node, vacant.clientID, vacant.state) = (owner(number) ?? "", first.clientID, .disconnected)
            let isSetUp = missing.contains(vacant.node) || reports.contains { $0.node == vacant.node }
            vacant.troubles = [
                isSetUp || vacant.node.isEmpty
                    ? "the node that should read the broker is not ready; the broker keeps QoS 1 messages meanwhile"
                    : "node \(vacant.node) should read the broker: start it with the same --mqtt settings as the others"
            ]
            return [vacant]
        }
    }

    /// The unmapped topics of all readers, newest first.
    package var unmapped: [MQTTReaderStatus.Unmapped] {
        Array(readers.flatMap(\.unmapped).sorted { $0.last > $1.last }.prefix(MQTTReaderStatus.listedMax))
    }
}
