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
    /// The lines that a device would leave in the monthly logs.
    func lines(ofDeleting device: DeviceID) async throws(StoreError) -> [JournalEntry]
}
