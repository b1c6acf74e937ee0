import Core
package import Ports
package import Telemetry

/// A node's copy of the current alarms. Disks, peers and the store each take from it what they lack, and give what it lacks
/// (docs/develop/decisions/0069).
package struct AlarmCopy: Sendable {
    /// With so many rows, the copy no longer stands in for the store's writes.
    package static let rowsMax = 100_000
    /// How many ended alarms stay although the store has them.
    package static let endedMax = 10_000

    package private(set) var rows: [AlertID: AlarmRow] = [:]
    /// Whether this copy, or one that it has taken, has read the store's current alarms.
    package var isWhole = false
    /// The rows that have yet to be compared with the store's.
    package var unchecked: Set<AlertID> = []
    /// Counts the changes of rows.
    package private(set) var position = 0
    private var positions: [AlertID: Int] = [:]
    /// In their order. A change is outdated if its row has a later position.
    private var changes: [(position: Int, id: AlertID)] = []
    /// The alarms that are acknowledged or shelved. The sender asks for them every second.
    private(set) var handled: Set<AlertID> = []

    package init() {}

    // MARK: In place of the store

    /// Like `AlertStore.record`.
    package mutating func record(_ change: AlertChange) -> Set<AlertDelivery.Key> {
        for alert in change.alerts {
            // Joining drops the fields that only the sender's memory has.
            var row = AlarmRow(alert.id, Alarm(alert.joined(with: alert)))
            row.alarm?.alert.episode.types = []
            row.writes = (rows[alert.id]?.writes ?? 0) &+ 1
            merge(row)
        }
        let new = Set(change.deliveries.map(\.key).filter { rows[$0.alert]?.told[$0] == nil })
        let kept = change.deliveries.filter {
            $0.state != .pending || !(new.contains($0.key) && change.known.contains($0.key))
        }
        for (id, told) in Dictionary(grouping: kept, by: \.key.alert) { merge(AlarmRow(id, told: told)) }
        return new.subtracting(change.known)
    }

    /// Like `AlertStore.act`.
    package mutating func act(_ act: AlarmAct, on id: AlertID) -> AlarmAnswer {
        let others = reach(of: act, on: id).compactMap { rows[$0]?.alarm }
        guard let (answer, changed) = rows[id]?.alarm?.after(act, beside: others) else { return .unknown }
        for alarm in changed {
            var row = rows[alarm.id] ?? AlarmRow(alarm.id)
            row.alarm = alarm
            put(row)
            unchecked.insert(alarm.id)
        }
        return answer
    }

    /// The alarms that an action may change.
    package func reach(of act: AlarmAct, on id: AlertID) -> Set<AlertID> {
        guard act.kind == .unshelve, let device = rows[id]?.alarm?.alert.episode.series.device else { return [id] }
        return handled.filter { rows[$0]?.alarm?.device == device }.union([id])
    }

    // MARK: Disks and peers

    package mutating func merge(_ parcel: AlarmParcel) {
        for row in parcel.rows { merge(row) }
        isWhole = isWhole || parcel.isWhole
    }

    /// Takes a parcel from the node's own disk, where a later version of a row replaces the earlier one.
    package mutating func load(_ parcel: AlarmParcel) {
        for row in parcel.rows { rows[row.id] = nil }
        merge(parcel)
    }

    /// The rows that have changed after `start`, as an encoded `AlarmParcel` of about `bytesMax` bytes at most.
    /// - Returns: also the position that the parcel reaches.
    package func news(after start: Int, bytesMax: Int = .max) -> (bytes: [UInt8], position: Int) {
        var writer = ByteWriter()
        for change in changes[changes.partitionPoint { $0.position <= start }...]
        where positions[change.id] == change.position {
            rows[change.id]?.encode(into: &writer)
            if writer.count >= bytesMax, change.position < position {
                return (AlarmParcel.bytes(ofRows: writer, isWhole: false), change.position)
            }
        }
        return (AlarmParcel.bytes(ofRows: writer, isWhole: isWhole), position)
    }

    /// These rows as an encoded `AlarmParcel`.
    package func parcel(of ids: Set<AlertID>) -> [UInt8] {
        var writer = ByteWriter()
        for id in ids { rows[id]?.encode(into: &writer) }
        return AlarmParcel.bytes(ofRows: writer, isWhole: false)
    }

    // MARK: The store

    /// Takes the store's versions of rows. Only they show what people did through a node of release 0.3.
    /// - Returns: What the store lacks, for `AlertStore.record` and then `AlertStore.keep(actsOf:)`.
    package mutating func compare(with stored: [AlarmRow]) -> (change: AlertChange, acted: [Alarm]) {
        var (change, acted) = (AlertChange(), [Alarm]())
        for theirs in stored {
            var row = theirs
            row.writes = rows[row.id]?.writes ?? 0
            if let own = rows[row.id] { row.merge(own) } else if row.alarm == nil, row.told.isEmpty { continue }
            put(row)
            for var message in row.told.values {
                let known = theirs.told[message.key]
                // A store ignores an outcome with fewer attempts than another sender has made.
                message.attempts = max(message.attempts, known?.attempts ?? 0)
                if known.map(message.isAhead) ?? true { change.deliveries.append(message) }
            }
            guard var alarm = row.alarm else { continue }
            if alarm.alert != theirs.alarm?.alert { change.alerts.append(alarm.alert) }
            if theirs.alarm == nil { alarm.acts = alarm.history }
            if alarm.acts.map(\.id) != theirs.alarm?.acts.map(\.id) ?? [] { acted.append(alarm) }
        }
        return (change, acted)
    }

    package mutating func forget(_ ids: some Sequence<AlertID>) {
        for id in ids {
            (rows[id], positions[id]) = (nil, nil)
            handled.remove(id)
        }
    }

    /// Forgets the alarms of deleted devices, except those whose end a receiver has yet to be sent.
    /// - Returns: Whether it has forgotten any.
    package mutating func forget(deleted ids: [AlertID]) -> Bool {
        let done = ids.filter { rows[$0]?.alarm?.isOver != false || rows[$0]?.told.isEmpty != false }
        forget(done)
        return !done.isEmpty
    }

    /// Forgets the ended alarms that the store has, once they are too old for the list or too many.
    package mutating func tidy(at time: Instant) {
        let ended = rows.values.compactMap { row in unchecked.contains(row.id) ? nil : row.end.map { ($0, row.id) } }
        forget(ended.filter { time.microseconds(since: $0.0) > Alarm.unseenFor }.map(\.1))
        if ended.count > Self.endedMax { forget(ended.sorted(by: >).dropFirst(Self.endedMax).map(\.1)) }
    }

    private mutating func merge(_ other: AlarmRow) {
        var row = rows[other.id] ?? AlarmRow(other.id)
        row.merge(other)
        if let rev = other.alarm?.rev, row != rows[row.id], rev > row.alarm?.rev ?? 0 { row.alarm?.rev = rev }
        if put(row) { unchecked.insert(row.id) }
    }

    /// - Returns: Whether the row has changed. Its bytes decide, because a NaN differs from itself.
    @discardableResult
    private mutating func put(_ row: AlarmRow) -> Bool {
        if let old = rows[row.id], old == row || old.bytes == row.bytes { return false }
        position += 1
        (rows[row.id], positions[row.id]) = (row, position)
        if row.alarm?.isHandled == true { handled.insert(row.id) } else { handled.remove(row.id) }
        changes.append((position, row.id))
        if changes.count > 2 * rows.count { changes = changes.filter { positions[$0.id] == $0.position } }
        return true
    }
}
