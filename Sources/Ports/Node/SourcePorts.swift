package import Telemetry

/// What a source needs of its node, beyond what HTTP needs.
package protocol SourceNode: NodeService {
    var sources: any SourceDesk { get }
}

package protocol SourceDesk: Sendable {
    /// The flock's id, once known.
    var knownFlock: FlockID? { get }

    /// Whether this node should keep the connection of that name. Only a node that keeps asking can stand in for another.
    func holds(_ duty: String, _ reach: Reach) -> Bool

    /// Sets what `BrokerService.mqtt` says of one reader on this node.
    func show(_ status: MQTTReaderStatus)

    /// Sets `BrokerService.brokerListener`.
    func offer(_ listener: @escaping BrokerListener)

    /// Takes back what a reader has shown and offered.
    func withdraw(reader number: Int)

    /// Sets how this node answers `consult` for a source.
    func answer(for source: String, with answerer: @escaping SourceAnswerer)

    /// Puts a question to a source on all nodes, this one included.
    /// - Returns: The answers that came in time.
    func consult(_ source: String, _ question: String, within patience: Duration) async -> [String]
}

/// What a source knows of its node's way to a broker or a device.
package struct Reach: Sendable {
    /// Whether the node tries to keep the connection, and has none that works.
    package let isFailing: Bool
    /// Tells whether a short connection of its own works.
    package let probe: @Sendable () async -> Bool

    package init(isFailing: Bool, probe: @escaping @Sendable () async -> Bool) {
        (self.isFailing, self.probe) = (isFailing, probe)
    }
}

/// Returns nil if the question is for another node.
package typealias SourceAnswerer = @Sendable (_ question: String) async -> String?

/// Keeps what a source must know when another node takes it over, and the late rows that a node's disk has refused.
package protocol RecordStore: Sendable {
    func sourceRecords() async throws(StoreError) -> [SourceRecord.Key: String]

    /// Writes records in one transaction. An empty value removes the record.
    func put(sourceRecords: [SourceRecord.Key: String]) async throws(StoreError)
}

package enum SourceRecord {
    package struct Key: Hashable, Sendable {
        /// The kind of the record, or the source that it belongs to. All sources share the table.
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

extension Slot {
    /// The owner of this slot runs the source of that name, or lends it to a node that can.
    package init(ofSource name: String) { self.init(of: DeviceID(unchecked: "starling/" + name)) }
}
