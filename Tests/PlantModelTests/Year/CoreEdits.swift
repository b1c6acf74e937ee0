import Plant
import Ports
import Telemetry

@testable import YearKit

/// Makes the edits of an act on a draft, as its route does.
struct CoreEdits {
    static let author = "anna"
    private static let week: Int64 = 7 * 86_400_000_000

    /// What the store knows of the sensors.
    var rows: [String: DeviceRow] = [:]
    /// The plant when it was exported.
    var file = PlantState()
    /// By the numbers of their moves.
    var changes: [Int: PlantChange] = [:]

    func make(_ act: Act, in draft: inout PlantDraft) throws {
        let end = draft.time.advanced(byMicroseconds: Self.week)
        switch act {
        case .name(let id, let name): draft.label([id], [.name: name])
        case .setKind(let ids, let kind): draft.label(ids, [.kind: kind])
        case .sheet(let ids, let place): draft.label(ids, [.place: place])
        case .drop(let sensor, let isDropped):
            draft.label([sensor.id], [.role(sensor.series.metric): isDropped ? SeriesRole.dropped.rawValue : ""])
        case .movePlace(let from, let to): try draft.move(place: PlaceTree(draft.plant)[Place(from)]?.id ?? "", to: to)
        case .replace(let old, let new, let namesMetric):
            var request = Replacement(old.series.device, by: new.series.device)
            if namesMetric { request.metrics = [old.series.metric: new.series.metric] }
            if let old = rows[old.id], let new = rows[new.id] { request.haveOverlapped = old.lastHeard > new.firstSeen }
            try request.enter(in: &draft, seeing: [old, new].compactMap { rows[$0.id] })
        case .setLimit(let text):
            draft.put(
                AlarmLimit(
                    id: text.id, metric: Metric(unchecked: text.type),
                    devices: GlobPattern(escaped: text.device ?? "*"),
                    place: text.place, low: text.bounds?.lowerBound, high: text.bounds?.upperBound,
                    states: text.bounds == nil ? [LimitText.state] : [], priority: text.isHigh ? .high : .medium,
                    clauses: LimitClauses(text)))
        case .removeLimit(let id): draft.remove(FactKey(AlarmLimit.kind, id))
        case .setPhone(let name, let rule): draft.setUp(.receiver, name, ("rule", rule))
        case .removePhone(let name): draft.remove(FactKey(SetupKind.receiver.rawValue, name))
        case .setHolidays(let place, let isClosed):
            let (day, length) = (CalendarUnit.day.length, PlaceCalendar.Holiday.daysMax)
            let years = (0..<(isClosed ? 3 : 0)).compactMap { year in
                PlaceCalendar.Holiday(
                    from: Instant(microseconds: (20_800 + Int64(year) * length) * day), count: length, name: "")
            }
            try draft.setCalendar(of: place, open: nil, holidays: years)
        case .setRota(let place, let who):
            try draft.setRota(of: place, turns: who.isEmpty ? [] : [Rota.Turn(who)], wait: nil)
        case .setFallback(let name): draft.set(Fallback(receiver: name))
        case .removeFallback: draft.remove(Fallback.key)
        case .mute(let id, let isEndless):
            _ = draft.put(
                Mute(scope: .init(device: DeviceID(id)), since: draft.time, until: isEndless ? nil : end, reason: ""))
        case .unmute(let id):
            guard draft.lift(.init(device: DeviceID(id))) else { throw PlantRefusal.unknown("no such mute") }
        case .work(let place):
            var entry = JournalEntry(.work, Alarm.Remark(by: Self.author, at: draft.time, note: ""))
            (entry.id, entry.place, entry.span) = ("\(changes.count)", place, draft.time..<end)
            draft.set(Work(entry))
        case .endWork: for work in draft.plant.all(Work.self) { draft.withdraw(work: work.entry.id) }
        case .invite(let name, let place), .assign(let name, let place): draft.setUp(.person, name, ("place", place))
        case .dismiss(let name): draft.remove(FactKey(SetupKind.person.rawValue, name))
        case .issueKey(let name): draft.setUp(.key, name, ("device", "*"))
        case .revokeKey(let name): draft.remove(FactKey(SetupKind.key.rawValue, name))
        case .undo(let move):
            guard let change = changes[move] else { throw PlantRefusal.unknown("no such change") }
            try draft.undo(change, later: changes.values.filter { $0.id > change.id })
        case .applyFile: try applyFile(in: &draft)
        case .swap, .boot, .setCue, .announce, .delete, .retire, .keepFile, .importHistory, .strike, .shelveBriefly,
            .machines:
            break
        }
    }

    /// `starling config apply` sends only what differs.
    private func applyFile(in draft: inout PlantDraft) throws {
        let (now, places) = (draft.plant, PlaceTree(draft.plant))
        var kept = KeptSettings(by: Self.author)
        for (device, own) in file.names.devices {
            var fields: [NameField: String] = [:]
            (fields[.name], fields[.place], fields[.kind]) = (own.name, own.place.map(places.today), own.kind)
            for (metric, names) in own.metrics { fields[.unit(metric)] = names.unit }
            kept.names.values[device] = fields.filter { now.names[device].settings[$0.key] != $0.value }
        }
        for limit in file.limits.map({ places.today(of: file.today($0)) })
        where limit != now.limit(limit.id).map({ now.today($0) }) { kept.limits[limit.id] = limit }
        try draft.apply(kept)
        for fact in file.facts.all(of: SetupKind.receiver.rawValue) {
            guard let rule = fact.value["rule"].map({ PlaceTree.rule($0, withPaths: places.today) }) else { continue }
            if rule != now[fact.key]["rule"] { draft.setUp(.receiver, fact.key.subject, ("rule", rule)) }
        }
    }
}

extension PlantDraft {
    /// A draft without an author takes the texts as a sender's.
    mutating func label(_ ids: [String], _ fields: [NameField: String]) {
        let values = Dictionary(uniqueKeysWithValues: ids.map { (DeviceID(unchecked: $0), fields) })
        _ = rename(NameChange(by: author.map { .person($0) } ?? .discovery, values))
    }

    fileprivate mutating func setUp(_ kind: SetupKind, _ name: String, _ member: (String, String)) {
        set([FactKey(kind.rawValue, name): FactValue([member, (FactValue.secret, "x")])])
        set([.origin: FactValue([("id", "1")])])
    }
}

extension LimitClauses {
    fileprivate init(_ text: LimitText) {
        let cue = Circumstance(of: Sensor.cue.series.device, Sensor.cue.series.metric, .init(states: ["on"]))
        self.init(
            kind: text.kind, insteadOf: text.insteadOf, hours: text.clause == .whileOpen ? LimitHours("open") : nil,
            circumstance: text.clause == .whileRunning ? cue : nil)
    }
}

extension Sensor {
    var series: Series { Series(device: DeviceID(unchecked: id), metric: Metric(unchecked: metric)) }
}
