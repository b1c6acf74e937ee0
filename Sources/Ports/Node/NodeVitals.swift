/// A node's health measurements, for monitoring.
package struct NodeVitals: Hashable, Sendable {
    /// The current and maximum size of this node's ingest log.
    package var logBytes: UInt64
    package var logLimitBytes: UInt64
    /// How long the oldest reading that is not stored yet has been waiting, in microseconds; 0 if all are stored.
    package var pendingFor: Int64
    /// Counts of dropped incoming gossip datagrams, with an entry for every reason. Empty if gossip is off.
    package var refusedDatagrams: [String: UInt64]

    package init(logBytes: UInt64, logLimitBytes: UInt64, pendingFor: Int64, refusedDatagrams: [String: UInt64]) {
        self.logBytes = logBytes
        self.logLimitBytes = logLimitBytes
        self.pendingFor = pendingFor
        self.refusedDatagrams = refusedDatagrams
    }
}
