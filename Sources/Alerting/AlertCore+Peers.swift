import Core
package import Detection
import Ports
import Telemetry

/// Keeps the alarms of series that have left their peers (docs/develop/decisions/0051).
extension AlertCore {
    /// The active alarms, which the nodes that compare must follow to their ends.
    /// - Parameter round: Counts the questions. Alarms that do not fit into one take turns.
    package func peerAlarms(of kind: PeerGroup.Kind, round: Int = 0) -> [PeerAlarm] {
        let active = lines.lazy.filter { $0.key.strand == kind.strand }.flatMap(\.value).filter { !$0.isOver }
        let all = active.sorted { $0.episode.id < $1.episode.id }
        let first = all.count > PeerWatch.alarmsMax ? round * PeerWatch.alarmsMax % all.count : 0
        return (all[first...] + all[..<first]).prefix(PeerWatch.alarmsMax).map {
            let episode = $0.episode
            return PeerAlarm(
                episode.series, start: $0.alert.through, peak: episode.peak, end: nil, score: episode.score,
                value: episode.value, reason: episode.reason)
        }
    }

    mutating func take(_ alarms: [PeerAlarm], of kind: PeerGroup.Kind, _ step: inout Step) {
        guard isSender else { return }
        for alarm in alarms where kind == .family || !isUngrouped(alarm.series.device) {
            let episode = AnomalyEpisode(
                id: AlertID.anomaly(of: alarm.series, from: alarm.start).with(kind.model.name), kind: .anomaly,
                series: alarm.series, start: alarm.start, peak: alarm.peak, end: alarm.end, score: alarm.score,
                value: alarm.value, reason: alarm.reason, model: kind.model)
            hear(episode, .live, &step)
        }
    }

    /// Ends the alarms that no node compares any more.
    mutating func endUncompared(_ step: inout Step) {
        let sizes = Dictionary(names.peers.lazy.map { ($0.value, 1) }, uniquingKeysWith: +)
        func isAlone(_ device: DeviceID) -> Bool {
            names.peers[device].map { sizes[$0, default: 0] < PeerGroup.Kind.labelled.membersMin }
                ?? isUngrouped(device)
        }
        let uncompared = lines.keys.filter {
            ($0.strand == .peers && isAlone($0.series.device))
                || ($0.strand.isOfPeers && names.roles.role(of: $0.series) != .watched)
        }
        for entry in uncompared.sorted().flatMap({ lines[$0] ?? [] }) where !entry.isOver {
            hear(entry.episode.with(end: entry.end(notBefore: step.time)), .live, &step)
        }
    }

    private func isUngrouped(_ device: DeviceID) -> Bool { names.isKnown && names.peers[device] == nil }
}

extension PeerGroup.Kind {
    fileprivate var strand: AnomalyEpisode.Strand { self == .family ? .family : .peers }
    fileprivate var model: ModelID { self == .family ? AnomalyEpisode.familyModel : AnomalyEpisode.peersModel }
}
