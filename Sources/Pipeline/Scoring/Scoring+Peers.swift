import Core
package import Detection
import Distributed
import Platform
package import Ports
import Telemetry

/// Compares series with their peers: a family on its device's owner, and a labelled group on the owner of its slot.
extension Scoring {
    package func use(_ names: NameCatalogue) {
        if names != self.names { saving.hasNewRules = true }
        (self.names, models.roles) = (names, names.roles)
        models.peers.use(names.peers)
        labelled.use(names.peers, now: clock.moment)
    }

    package var isLeavingSamplesOut: Bool { models.peers.isFull }

    /// Compares what has come since the last call.
    /// - Returns: The samples of labelled groups, which the caller passes to `compare` on their nodes.
    package func judgePeers() -> [Slot: [PeerSample]] {
        let samples = models.peers.take()
        families.take(samples, now: clock.moment)
        families.judge(now: clock.moment)
        labelled.judge(now: clock.moment)
        return samples.bySlot(of: models.peers.labels)
    }

    package distributed func compare(_ new: CompareCall) async throws { labelled.take(new.samples, now: clock.moment) }

    package distributed func peerAlarms(_ active: PeerAlarms) async throws -> PeerAlarms {
        .init(active.kind, active.kind == .family ? families.answer(active.alarms) : labelled.answer(active.alarms))
    }

    package distributed func strays(_ active: WithFindings<PeerAlarms>) async throws -> WithFindings<PeerAlarms> {
        WithFindings(try await peerAlarms(active.value))
    }
}

extension [PeerSample] {
    fileprivate func bySlot(of labels: [DeviceID: String]) -> [Slot: [PeerSample]] {
        var byLabel: [String: [PeerSample]] = [:]
        for sample in labels.isEmpty ? [] : self {
            if let label = labels[sample.series.device] { byLabel[label, default: []].append(sample) }
        }
        return Dictionary(byLabel.map { (PeerWatch.slot(of: $0.key), $0.value) }, uniquingKeysWith: +)
    }
}
