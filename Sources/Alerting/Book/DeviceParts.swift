import Ports
import Telemetry

/// Finds the one alarm that speaks for those of a device that start close together (docs/develop/decisions/0052).
struct DeviceParts {
    let lines: AlarmLines
    let context: AlarmContext

    /// An alarm that leads this one. All who would get this one have heard of it, and not yet of its end.
    func leader(of entry: AlertEntry, _ step: Step) -> Alert? {
        guard let told = lines.devices[entry.episode.series.device]?.told, entry.alert.mayBePart else { return nil }
        return told.lazy.flatMap { lines[$0] }.first { other in
            // Alarms that ended before the sender heard of them come together, and are told together.
            let isPresent =
                !other.alert.isEndSure(at: step.time) || (entry.isOver && other.episode.meets(entry.episode))
            guard other.fate == .told, isPresent else { return false }
            var leader = context.alarm(of: other.alert)
            // All parts of an incident rise in priority at about the same time.
            leader.alert.priority = max(other.alert.priority, context.priority(of: other, at: step.time))
            return leader.leads(entry.alert) && reaches(leader.alert, asFarAs: entry.alert)
        }?.alert
    }

    /// A receiver of some metrics only must not miss one of them.
    private func reaches(_ leader: Alert, asFarAs part: Alert) -> Bool {
        let device = part.episode.series.device
        return context.settings.rules.allSatisfy {
            $0.admits(leader, of: device, names: context.names) || !$0.admits(part, of: device, names: context.names)
        }
    }

    /// The metrics of the alarms that are not sent because of this one, those that have moved most first.
    /// - Parameter isEnd: The end also names the parts that came and went after the start, which another sender may have seen.
    func metrics(ledBy alert: Alert, isEnd: Bool) -> [Metric] {
        guard alert.mayLead, let all = lines.devices[alert.episode.series.device]?.all, all.count > 1 else { return [] }
        let leader = context.alarm(of: alert)
        let parts = all.flatMap { lines[$0] }.filter {
            let isUnsent =
                isEnd
                ? $0.fate == .unwanted && context.settings.filter.accepts($0.episode, names: context.names)
                : $0.fate == .held || ($0.isPart && $0.fate != .told)
            return isUnsent && leader.leads($0.alert)
        }
        var named: Set = [alert.episode.series.metric]
        return parts.sorted { ($1.episode.weight, $0.episode.id) < ($0.episode.weight, $1.episode.id) }
            .map(\.episode.series.metric).filter { named.insert($0).inserted }
    }

    /// Whether the end of a sent alarm has yet to name this one.
    func awaitsLeader(_ entry: AlertEntry, closing: Set<AlertLine>) -> Bool {
        entry.fate == .unwanted && entry.alert.mayBePart
            && (lines.devices[entry.episode.series.device]?.told ?? []).contains { line in
                lines[line].contains {
                    $0.fate == .told && (!$0.isOver || closing.contains(line))
                        && context.alarm(of: $0.alert).leads(entry.alert)
                }
            }
    }

    /// Held episodes in the order in which to send them: of one device, the one that should lead comes first.
    func ranked(_ due: [HeldEpisode], _ step: Step) -> [HeldEpisode] {
        var firsts: [DeviceID: Int] = [:]
        let ranked = due.enumerated().map { index, one in
            let entry = lines[one.line].first { $0.fate == .held && $0.episode.start == one.start }
            let first = firsts[one.line.series.device] ?? index
            firsts[one.line.series.device] = first
            guard let entry, entry.alert.mayBePart else { return ((first, 0, 0, 0, index), one) }
            let priority = Int(context.priority(of: entry, at: step.time).rawValue)
            return ((first, 1, -priority, -entry.episode.weight, index), one)
        }.sorted { (one: (rank: (Int, Int, Int, Double, Int), HeldEpisode), other) in one.rank < other.rank }.map(\.1)
        // The episodes of one series keep their order, or an earlier one would join the alarm of a later one.
        var queues = Dictionary(grouping: due.reversed(), by: \.line)
        return ranked.compactMap { queues[$0.line]?.popLast() }
    }
}

extension AnomalyEpisode {
    fileprivate func meets(_ other: AnomalyEpisode) -> Bool {
        start <= other.end ?? .distantFuture && other.start <= end ?? .distantFuture
    }
}
