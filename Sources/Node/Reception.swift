import Distributed
import Logging
import Pipeline
import Platform
import Ports
import Telemetry

/// Takes readings and offline reports, and lists by device what was refused.
struct Reception: IntakeService {
    let ingest: Ingest
    let rejected: Rejected
    let scoring: Scoring
    let peers: Peers
    let logger: Logger
    private let receipts = ReceiptClock(clock: SystemClock())

    /// Timeout for passing offline reports to an owner.
    private static let offlinePatience = Duration.seconds(1)

    func accept(_ batch: ReadingBatch) async throws(AcceptError) { try await ingest.accept(batch) }
    func offer(_ batch: ReadingBatch, answer: @escaping @Sendable (AcceptError?) -> Void) {
        ingest.offer(batch, answer: answer)
    }
    func precedeCommits(with work: (@Sendable ([Instant]) async -> Void)?) { ingest.precedeCommits(with: work) }
    func storeHeld() async { await HeldReadings(of: ingest).store() }
    func refusal(waited: Int64) -> AcceptError? { ingest.refusal(waited: waited) }
    func refuseForOverload() -> AcceptError { ingest.refuseForOverload() }
    func countRejected(_ readings: Int) { rejected.add(readings) }
    func receiptTime() -> Instant { receipts.next() }

    func noteRejected(_ rejections: [Rejection], from sender: String) {
        for line in rejected.note(rejections, from: sender) {
            switch line {
            case .device(let row) where row.readings == 0:
                let isUnread = row.reasons.contains { $0.outcome == .unread && $0.text == row.reason }
                logger.warning(
                    isUnread ? "did not store a value that is not understood" : "accepted readings with a warning",
                    metadata: [
                        "device": "\(row.device?.text ?? "not given")", "field": "\(row.field)",
                        "reason": "\(row.reason)", "sender": "\(row.sender)",
                    ])
            case .device(let row):
                logger.warning(
                    "refused readings; the response gives the reason",
                    metadata: [
                        "device": "\(row.device?.text ?? "not given")", "readings": "\(row.readings)",
                        "field": "\(row.field)", "reason": "\(row.reason)", "sender": "\(row.sender)",
                    ])
            case .more:
                logger.warning("refused readings from more devices: GET /rejected lists them")
            }
        }
    }

    func rejectedDevices(_ device: DeviceID?, limit: Int) async -> RejectedDevices {
        let own = rejected.devices(device, limit: limit)
        let call = RejectedCall(device: device, limit: limit)
        let answers = await peers.ask(peers.owners, within: Peers.timeout) { owner in
            try await peers.overview(of: owner).reasons(call).devices
        }
        return RejectedDevices(
            [own] + answers.given.map(\.answer), missing: answers.missing.map(\.name), limit: limit)
    }

    /// Removes a device from every node's rejection list. On unreachable nodes the entry expires after a day.
    func forgetRejected(_ device: DeviceID) async {
        rejected.forget(device)
        _ = await peers.ask(peers.owners, within: Peers.timeout) { owner in
            try await peers.overview(of: owner).forgetRejected(device)
        }
    }

    func report(_ reports: [OfflineReport]) async -> Set<OfflineReport> {
        guard !reports.isEmpty else { return [] }
        let call = OfflineCall(Array(reports.prefix(OfflineCall.reportsMax)))
        let own = (try? await scoring.offline(call))?.reports ?? []
        let answers = await peers.ask(peers.owners, within: Self.offlinePatience) { owner in
            try await peers.scoring(of: owner).offline(call)
        }
        return Set(own + answers.given.flatMap(\.answer.reports))
    }
}
