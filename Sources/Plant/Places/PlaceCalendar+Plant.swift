package import Ports
package import Telemetry

extension PlaceCalendar: PlantSetting {
    package static let kind = "calendar"

    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        FactValue([("place", place), ("open", open?.text)] + holidays.map { ("holiday", $0.text) })
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let place = value["place"] else { return nil }
        self.init(
            id: key.subject, place: place, open: value["open"].flatMap(LimitHours.init),
            holidays: value.list("holiday").compactMap { Holiday($0) })
    }
}

extension [PlaceCalendar] {
    /// A place that takes the path of an empty one can meet that one's calendar. The greater id is the newer, and counts.
    var byPlace: [Place: PlaceCalendar] { Dictionary(map { (Place($0.place), $0) }) { $0.id > $1.id ? $0 : $1 } }
}

extension PlantDraft {
    func newID(forSettingOf path: String) -> String { "\(tick.member)-\(PlaceTree.id(of: Place(path), beside: []))" }

    /// - Parameter holidays: Nil keeps them, as nil keeps the hours and `.some(nil)` removes them.
    package mutating func setCalendar(of path: String, open: LimitHours??, holidays: [PlaceCalendar.Holiday]?)
        throws(PlantRefusal)
    {
        guard !hasOlderNodes else { throw .conflict("nodes of 0.3 know no calendars: upgrade all nodes first") }
        let old = plant.limitIndex.calendars[Place(path)]
        let id = old?.id ?? newID(forSettingOf: path)
        let new = PlaceCalendar(id: id, place: path, open: open ?? old?.open, holidays: holidays ?? old?.holidays ?? [])
        guard new.holidays.count <= PlaceCalendar.holidaysMax else {
            throw .conflict("a place has at most \(PlaceCalendar.holidaysMax) holidays: leave out those that are over")
        }
        if new.open == nil, new.holidays.isEmpty { remove(new.key) } else { set(new) }
    }
}
