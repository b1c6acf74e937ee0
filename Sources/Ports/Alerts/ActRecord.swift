package import Telemetry

/// An action that was taken on an alarm. Records merge as a set, so they may arrive twice and in any order.
package struct ActRecord: Hashable, Sendable {
    /// How many of its newest records an `Alarm` carries.
    package static let countMax = 1_000

    package let id: Int64
    /// Later than that of all records which the alarm had, whatever the clock says.
    package let order: Instant
    package let kind: AlarmAct.Kind
    /// The author and the note, with the state of the alarm at that time.
    package let seen: Alarm.Acknowledgement
    /// Whether it acknowledges an alarm whose earlier acknowledgement still held.
    package let isRepeat: Bool

    package init(id: Int64, order: Instant, kind: AlarmAct.Kind, seen: Alarm.Acknowledgement, isRepeat: Bool) {
        (self.id, self.order, self.kind, self.seen, self.isRepeat) = (id, order, kind, seen, isRepeat)
    }

    package var remark: Alarm.Remark { Alarm.Remark(by: seen.by, at: seen.at, note: seen.note) }
    package var act: AlarmAct { AlarmAct(kind, by: seen.by, at: seen.at, note: seen.note) }
}

extension AlarmAct.Kind {
    package var until: Instant? { if case .shelve(let until) = self { until } else { nil } }

    package var isOfShelving: Bool { self == .unshelve || until != nil }

    /// - Parameter name: That of the action's `decision`.
    package init?(_ name: String, until: Instant?) {
        let all: [Self] = [.acknowledge, .unacknowledge, .shelve(until: until ?? .epoch), .unshelve, .accept, .reopen]
        guard let kind = all.first(where: { $0.decision.rawValue == name }) else { return nil }
        self = kind
    }
}

extension Alarm {
    /// Adds the records that the alarm lacks. The last one about its acknowledgement holds, as does the last about its shelving.
    /// - Returns: Those that were new.
    @discardableResult
    package mutating func take(_ records: [ActRecord]) -> [ActRecord] {
        guard !records.isEmpty else { return [] }
        var known = Set(acts.map(\.id))
        var new: [ActRecord] = []
        for record in records where known.insert(record.id).inserted {
            let place = acts.lastIndex { ($0.order, $0.id) < (record.order, record.id) }.map { $0 + 1 } ?? 0
            guard place > 0 || acts.count < ActRecord.countMax else { continue }
            if !record.isRepeat {
                rev = rev == .max ? 1 : rev + 1
                let isOutdated = acts[place...].contains {
                    !$0.isRepeat && $0.kind.isOfShelving == record.kind.isOfShelving
                }
                if !isOutdated { apply(record) }
            }
            acts.insert(record, at: place)
            if acts.count > ActRecord.countMax { acts.removeFirst() }
            new.append(record)
        }
        return new
    }

    private mutating func apply(_ record: ActRecord) {
        switch record.kind {
        case .acknowledge, .accept: acknowledgement = record.seen
        case .unacknowledge, .reopen: acknowledgement = nil
        case .shelve(let until): (shelved, shelvedUntil) = (record.remark, until)
        case .unshelve: (shelved, shelvedUntil) = (nil, nil)
        }
    }

    /// The acknowledgement and the shelving that release 0.3 stored without a record, as records.
    package var unrecorded: [ActRecord] {
        var all: [(kind: AlarmAct.Kind, seen: Acknowledgement)] = []
        if let seen = acknowledgement { all.append((seen.acceptedThrough == nil ? .acknowledge : .accept, seen)) }
        if let shelved, let shelvedUntil {
            let seen = Acknowledgement(by: shelved.by, at: shelved.at, note: shelved.note, priority: alert.priority)
            all.append((.shelve(until: shelvedUntil), seen))
        }
        return all.filter { one in !acts.contains { $0.kind == one.kind && $0.seen.at == one.seen.at } }.map {
            let id = $0.kind.isOfShelving ? ~$0.seen.at.microseconds : $0.seen.at.microseconds
            return ActRecord(id: id, order: $0.seen.at, kind: $0.kind, seen: $0.seen, isRepeat: false)
        }
    }

    /// All that people have done about the alarm, oldest first.
    package var history: [ActRecord] { (acts + unrecorded).sorted { ($0.order, $0.id) < ($1.order, $1.id) } }

    /// Applies an action. An `unshelve` also applies to `others`, the shelved alarms of the same device.
    package func after(_ act: AlarmAct, beside others: [Alarm]) -> (answer: AlarmAnswer, changed: [Alarm]) {
        let answer = after(act)
        guard case .done(let done) = answer else { return (answer, []) }
        var changed = done.acts.last?.id == acts.last?.id ? [] : [done]
        var echo = AlarmAct(act.kind, by: act.by, at: act.at, note: act.note)
        echo.id = act.id
        for other in others where act.kind == .unshelve && alert.episode.kind.isOfDevice && other.id != id {
            changed += other.after(echo, beside: []).changed
        }
        return (answer, changed)
    }
}
