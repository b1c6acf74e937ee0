import Logging
import Pipeline
package import Ports
package import Telemetry

/// Readings that were refused, by device.
extension Node {
    package func noteRejected(_ rejections: [Rejection], from sender: String) {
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

    package func rejectedDevices(_ device: DeviceID?, limit: Int) async -> RejectedDevices {
        let own = rejected.devices(device, limit: limit)
        let peers = peers
        let call = RejectedCall(device: device, limit: limit)
        let answers = await peers.ask(peers.owners, within: Self.peerTimeout) { owner in
            try await peers.overview(of: owner).reasons(call).devices
        }
        return RejectedDevices(
            [own] + answers.given.map(\.answer), missing: answers.missing.map(\.name), limit: limit)
    }

    /// Removes a device from every node's rejection list. On unreachable nodes the entry expires after a day.
    func forgetRejected(_ device: DeviceID) async {
        rejected.forget(device)
        let peers = peers
        _ = await peers.ask(peers.owners, within: Self.peerTimeout) { owner in
            try await peers.overview(of: owner).forgetRejected(device)
        }
    }
}
