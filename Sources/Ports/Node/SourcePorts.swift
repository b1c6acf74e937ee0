package import Telemetry

/// What a source needs of its node, beyond what HTTP needs.
package protocol SourceNode: NodeService {
    /// The flock's id, once known.
    var knownFlock: FlockID? { get }

    /// Whether this node is ready and owns the slot.
    func owns(_ slot: Slot) -> Bool

    /// Sets what `NodeService.mqtt` says of one reader on this node.
    func show(_ status: MQTTReaderStatus)

    /// Sets `NodeService.brokerListener`.
    func offer(_ listener: @escaping BrokerListener)

    /// Takes back what a reader has shown and offered.
    func withdraw(reader number: Int)

    /// Sets how this node answers `consult` for a source.
    func answer(for source: String, with answerer: @escaping SourceAnswerer)

    /// Puts a question to a source on all nodes, this one included.
    /// - Returns: The answers that came in time.
    func consult(_ source: String, _ question: String, within patience: Duration) async -> [String]
}

/// Returns nil if the question is for another node.
package typealias SourceAnswerer = @Sendable (_ question: String) async -> String?

/// Keeps what a source must know when another node takes it over.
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
    /// The owner of this slot runs the source of that name.
    package init(ofSource name: String) { self.init(of: DeviceID(unchecked: "starling/" + name)) }
}
