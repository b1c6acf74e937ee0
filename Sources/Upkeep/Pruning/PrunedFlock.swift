package import Ports
package import Telemetry

/// The cluster operations that the pruner needs.
package protocol PrunedFlock: Sendable {
    /// Collects every member's status.
    func report() async -> FleetReport
    /// Has the members flush all device activity seen before the call to the store.
    /// - Returns: the names of the members that failed.
    /// - Parameter report: the members to ask.
    func settle(_ report: FleetReport) async -> [String]
    /// Has all owners drop the state of devices that were deleted from the store.
    func forget(_ tombstones: [Tombstone]) async
    /// The lines that each device would leave in the monthly logs.
    func lines(ofDeleting devices: [DeviceID]) async throws(StoreError) -> [DeviceID: [JournalEntry]]
    func record(_ lines: [JournalEntry]) async throws(StoreError)
}

/// A flock that keeps no logs.
extension PrunedFlock {
    package func lines(ofDeleting _: [DeviceID]) async throws(StoreError) -> [DeviceID: [JournalEntry]] { [:] }
    package func record(_: [JournalEntry]) async throws(StoreError) {}
}
