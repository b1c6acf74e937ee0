import Pipeline
import Platform
package import Ports
import Telemetry
import Transport

/// The node's health measurements.
extension Node {
    package func vitals() async -> NodeVitals {
        NodeVitals(
            logBytes: log.neededBytes, logLimitBytes: log.limitBytes, pendingFor: await pendingFor(),
            refusedDatagrams: neighbourhood.map { refusals($0.transport.counts) } ?? [:])
    }

    /// The backlog's age. For readings from an earlier process run, the uptime serves as a lower bound.
    private func pendingFor() async -> Int64 {
        guard await ingest.ledger.pending > 0 else { return 0 }
        let age = await ingest.backlog()
        return age == .max ? max(0, clock.instant.microseconds(since: startedAt)) : age
    }

    private func refusals(_ counts: GossipCounts) -> [String: UInt64] {
        DatagramRefusal.allCases.reduce(into: [:]) { refused, reason in
            refused[reason.rawValue] = UInt64(clamping: counts.refused[reason] ?? 0)
        }
    }
}
