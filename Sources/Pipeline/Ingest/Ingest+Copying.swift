package import Core
import Distributed
import Ports
import Telemetry
import Transport

/// Takes the log's records to its keeper.
extension Ingest {
    package struct Copying: Sendable {
        var policy = CopyPolicy.one
        var peers: Peers?
        /// Given if the log is a copy of a peer's.
        var takeover: IngestCore.Takeover?

        package init() {}

        package init(_ policy: CopyPolicy, among peers: Peers, takeover: IngestCore.Takeover? = nil) {
            (self.policy, self.peers, self.takeover) = (policy, peers, takeover)
        }
    }

    nonisolated func ship(_ number: IngestCore.ShipmentNumber, _ shipment: Shipment, to keeper: Owner) async {
        let receipt = try? await copying.peers?.overview(of: keeper).keep(shipment)
        await step(.shipped(number, receipt?.end))
    }

    /// Lets the core ship the records between the write and the sync.
    nonisolated func appendAndShip(_ number: IngestCore.AppendNumber, _ records: [LogRecord]) async throws(LogError) {
        try await log.append(records, sync: false)
        await step(.written(number))
        // No error may free the positions now, because the keeper may have them.
        do { try await log.append([], sync: true) } catch { throw LogError(.failed, error.message) }
    }
}
