package import Telemetry

/// Alarms of one device that start close together are one incident. One of them leads, and the others are its parts
/// (docs/develop/decisions/0052).
extension Alert {
    /// How far a part's start may be from its leader's, in microseconds.
    package static let partsWithin: Int64 = 3_600_000_000

    package var mayLead: Bool { episode.kind == .anomaly && episode.strand != .forecast && what != .due }
    /// A limit and a contact each say something that a person has to know by name.
    package var mayBePart: Bool { mayLead && what != .limit && what != .contact }
}

extension Alarm {
    /// Whether this alarm can speak for another. Nobody has seen a fault that began after the acknowledgement.
    package func leads(_ other: Alert) -> Bool {
        let (own, theirs) = (alert.episode, other.episode)
        return own.series.device == theirs.series.device && other.priority <= alert.priority
            && (own.series != theirs.series || own.strand != theirs.strand)
            && own.start.microseconds(since: other.through) <= Alert.partsWithin
            && other.through.microseconds(since: alert.through) <= Alert.partsWithin
            && other.through <= acknowledgement?.at ?? .distantFuture
            && (own.strand.isOfPeers || !theirs.strand.isOfPeers) && alert.mayLead && other.mayBePart
    }

    /// Moves each alarm that another leads into that one's `parts`. An alarm that was sent, or has outlasted its
    /// leader, keeps its place.
    package static func folded(_ alarms: [Alarm], at now: Instant) -> [Alarm] {
        struct Hour: Hashable {
            let device: DeviceID
            let number: Int64
        }
        func hour(_ alert: Alert, _ time: Instant, _ offset: Int64 = 0) -> Hour {
            Hour(device: alert.episode.series.device, number: time.microseconds / Alert.partsWithin + offset)
        }
        var all = alarms
        var leaders: [Hour: [Int]] = [:]
        var parts: Set<Int> = []
        let ranks = alarms.indices.filter { alarms[$0].alert.mayLead }.map { (rank: alarms[$0].rank, index: $0) }
        for (_, index) in ranks.sorted(by: { $0.rank < $1.rank }) {
            let alert = alarms[index].alert
            let near = alert.mayBePart && alert.fate != .told ? (-1...1).map { hour(alert, alert.through, $0) } : []
            if let leader = near.lazy.flatMap({ leaders[$0] ?? [] }).first(where: {
                alarms[$0].covers(alarms[index], at: now)
            }) {
                all[leader].parts.append(alarms[index])
                parts.insert(index)
            } else {
                for key in Set([hour(alert, alert.episode.start), hour(alert, alert.through)]) {
                    leaders[key, default: []].append(index)
                }
            }
        }
        return all.indices.filter { !parts.contains($0) }.map { all[$0] }
    }

    /// The alarm that was sent leads. Otherwise it is the most urgent, the first, and the one that has moved most.
    private var rank: (Int, Int, Int, Instant, Double, AlertID) {
        (
            alert.fate == .told ? 0 : 1, -Int(alert.priority.rawValue), alert.mayBePart ? 1 : 0, alert.episode.start,
            -alert.episode.weight, id
        )
    }

    private func covers(_ other: Alarm, at now: Instant) -> Bool {
        guard leads(other.alert), (alert.fate == .muted) == (other.alert.fate == .muted) else { return false }
        guard let end = end(at: now) else { return true }
        return other.alert.episode.end.map { $0.microseconds(since: end) <= alert.offDelay } ?? false
    }
}
