package import Telemetry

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

    /// Outlasts a restart of the broker, in microseconds.
    private static let patience: Int64 = 40_000_000

    /// The name of a reader as a source.
    package static func name(of number: Int) -> String { "mqtt/\(number)" }

    /// The system alarm of a reader that should read and cannot.
    package var outage: Trouble? {
        let isRefused = !filters.isEmpty && filters.allSatisfy { $0.refusal != nil }
        guard state == .connecting || state == .disconnected || (state == .connected && isRefused) else { return nil }
        return Trouble(
            .broker, .high, after: Self.patience, haltsWork: true,
            "No readings come from the MQTT broker \(broker), so its devices are not watched. "
                + "Check that it runs and can be reached" + (troubles.first.map { ". The cause: \($0)" } ?? ""))
    }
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
                    : "node \(vacant.node) should read the broker: give it the same version and --mqtt settings as the others"
            ]
            return [vacant]
        }
    }

    /// The unmapped topics of all readers, newest first.
    package var unmapped: [MQTTReaderStatus.Unmapped] {
        Array(readers.flatMap(\.unmapped).sorted { $0.last > $1.last }.prefix(MQTTReaderStatus.listedMax))
    }
}
