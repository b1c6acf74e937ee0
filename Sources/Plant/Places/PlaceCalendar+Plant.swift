package import Ports
package import Telemetry

extension PlaceCalendar: PlantSetting {
    package static let kind = "calendar"

    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        let own = FactValue([("place", place), ("open", open?.text)] + holidays.map { ("holiday", $0.text) })
        let sections = work.map {
            FactValue([("work", $0.hours.text), ("note", $0.note), ("by", $0.author), ("written", $0.written.member)])
        }
        return FactValue(joining: [own] + sections)
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let place = value["place"] else { return nil }
        let work = value.sections(startingAt: ["work"]).compactMap { _, one -> RecurringWork? in
            guard let hours = one["work"].flatMap(LimitHours.init), let written = one.time("written") else {
                return nil
            }
            return RecurringWork(hours, note: one["note"] ?? "", by: one["by"] ?? "", at: written)
        }
        self.init(
            id: key.subject, place: place, open: value["open"].flatMap(LimitHours.init),
            holidays: value.list("holiday").compactMap { Holiday($0) }, work: work)
    }

    /// Each time of its recurring work that touches a range, as planned work.
    /// - Parameter around: The calendars of its place and of the places around that.
    func work(touching range: ClosedRange<Instant>, _ around: [PlaceCalendar], on clock: LocalClock) -> [JournalEntry] {
        work.flatMap { one in
            one.spans(touching: range, around, on: clock).map { span in
                var entry = JournalEntry(.work, Alarm.Remark(by: one.author, at: one.written, note: one.note))
                entry.id = "\(id)-\(FNV1a.hash(one.hours.text + one.note))-\(span.lowerBound.member)"
                (entry.place, entry.link, entry.span) = (place, id, span)
                return entry
            }
        }
    }
}

/// A setting of which a place has one.
protocol PlaceSetting {
    var id: String { get }
    var place: String { get }
}

extension PlaceCalendar: PlaceSetting {}
extension Rota: PlaceSetting {}

extension Array where Element: PlaceSetting {
    /// A place that takes the path of an empty one can meet that one's setting. The greater id is the newer, and counts.
    var byPlace: [Place: Element] { Dictionary(map { (Place($0.place), $0) }) { $0.id > $1.id ? $0 : $1 } }
}

extension PlantDraft {
    func newID(forSettingOf path: String) -> String { "\(tick.member)-\(PlaceTree.id(of: Place(path), beside: []))" }

    /// What is nil stays as it is, and `.some(nil)` removes the hours. Work that the place has already keeps its author and its start.
    package mutating func setCalendar(
        of path: String, open: LimitHours??, holidays: [PlaceCalendar.Holiday]?,
        work: [(hours: LimitHours, note: String)]? = nil
    )
        throws(PlantRefusal)
    {
        guard !hasOlderNodes else { throw .conflict("nodes of 0.3 know no calendars: upgrade all nodes first") }
        let old = plant.limitIndex.calendars[Place(path)]
        let id = old?.id ?? newID(forSettingOf: path)
        let recurring = work?.map { hours, note in
            old?.work.first { $0.hours == hours && $0.note == note }
                ?? RecurringWork(hours, note: note, by: author ?? "", at: time)
        }
        let new = PlaceCalendar(
            id: id, place: path, open: open ?? old?.open, holidays: holidays ?? old?.holidays ?? [],
            work: recurring ?? old?.work ?? [])
        guard new.holidays.count <= PlaceCalendar.holidaysMax else {
            throw .conflict("a place has at most \(PlaceCalendar.holidaysMax) holidays: leave out those that are over")
        }
        if new.open == nil, new.holidays.isEmpty, new.work.isEmpty { remove(new.key) } else { set(new) }
    }
}
