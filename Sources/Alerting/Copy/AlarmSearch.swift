package import Ports
import Telemetry

/// A query that an `AlarmCopy` answers as the store would.
package struct AlarmSearch: Sendable {
    private let query: AlarmQuery
    private let isOfHandled: Bool
    /// Whether the limit leaves out ended alarms first.
    package var keepsActive = false

    /// - Parameter isOfHandled: Selects only alarms that are acknowledged or shelved.
    package init(_ query: AlarmQuery, isOfHandled: Bool = false) {
        (self.query, self.isOfHandled) = (query, isOfHandled || query.shelvedAt != nil)
    }

    /// The ids of the matching alarms that are not among `stored`.
    package func ids(in copy: AlarmCopy, besides stored: [Alarm]) -> Set<AlertID> {
        let known = Set(stored.map(\.id))
        let ids = query.id.map { [$0] } ?? query.ids ?? (isOfHandled ? copy.handled : nil)
        let rows = ids.map { $0.compactMap { copy.rows[$0] } } ?? Array(copy.rows.values)
        return Set(cut(rows.compactMap { known.contains($0.id) ? nil : $0.alarm }.filter(selects)).map(\.id))
    }

    /// Adds what the copy knows to the store's alarms.
    /// - Parameter others: Further alarms that may match, with their rows if the store has any.
    package func answer(from copy: AlarmCopy, stored: [Alarm], others: Set<AlertID>, _ rows: [Alarm]) -> [Alarm] {
        let merged = (stored + rows).map { one in copy.rows[one.id]?.alarm.map { one.merged(with: $0) } ?? one }
        let all = (merged + others.subtracting(rows.map(\.id)).compactMap { copy.rows[$0]?.alarm }).filter(selects)
        return others.isEmpty ? all : Self.latestFirst(cut(all))
    }

    private func cut(_ alarms: [Alarm]) -> [Alarm] {
        guard alarms.count > query.limit else { return alarms }
        let all = Self.latestFirst(alarms)
        return Array((keepsActive ? all.filter { !$0.isOver } + all.filter(\.isOver) : all).prefix(max(0, query.limit)))
    }

    private static func latestFirst(_ alarms: [Alarm]) -> [Alarm] {
        let keys = alarms.map { (~$0.alert.episode.start.microseconds, $0.id) }
        return alarms.indices.sorted { keys[$0] < keys[$1] }.map { alarms[$0] }
    }

    private func selects(_ alarm: Alarm) -> Bool {
        let (episode, series) = (alarm.alert.episode, alarm.alert.episode.series)
        guard query.from < query.to, episode.start < query.to, episode.end ?? .distantFuture >= query.from,
            query.device ?? series.device == series.device, query.kind ?? episode.kind == episode.kind,
            alarm.isHandled || !isOfHandled
        else { return false }
        if let among = query.among {
            guard alarm.device != nil, among.devices.contains(series.device) || among.series.contains(series) else {
                return false
            }
        }
        if let own = query.members, alarm.alert.listsAllMembers, own.isDisjoint(with: alarm.alert.members.keys) {
            return false
        }
        if let time = query.shelvedAt, (query.kind == nil && alarm.device == nil) || !alarm.isShelved(at: time) {
            return false
        }
        if let since = query.acceptedSince {
            guard let seen = alarm.acknowledgement, seen.acceptedThrough != nil, seen.at >= since else { return false }
        }
        guard let time = query.currentAt, let end = episode.end, !alarm.isShelved(at: time) else { return true }
        return time.microseconds(since: end) < (alarm.alert.priority > .low ? Alarm.unseenFor : Alert.offDelayMax)
    }
}

extension Alarm {
    var isHandled: Bool { acknowledgement != nil || shelvedUntil != nil }
    var device: DeviceID? { alert.episode.kind.isOfDevice ? alert.episode.series.device : nil }
}

extension AlarmCopy {
    /// The messages about these alerts, each as far as the store or the copy has seen it get.
    package func deliveries(of ids: [AlertID], stored: [AlertDelivery]) -> [AlertDelivery] {
        var all = Dictionary(stored.map { ($0.key, $0) }) { first, _ in first }
        for id in ids {
            for (key, own) in rows[id]?.told ?? [:] where all[key].map(own.isAhead) ?? true { all[key] = own }
        }
        return Array(all.values)
    }

    /// The messages that wait to be sent.
    package var pending: [AlertDelivery] { rows.values.flatMap { $0.told.values.filter { !$0.body.isEmpty } } }
}
