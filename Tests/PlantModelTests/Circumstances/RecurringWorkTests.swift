import Plant
import Ports
import Telemetry
import Testing

struct RecurringWorkTests {
    /// Counts from a Monday.
    private func time(day: Int64, hour: Int64) -> Instant {
        WorkingMonth.start.advanced(byMicroseconds: (day * 24 + hour) * CalendarUnit.hour.length)
    }

    @Test func workHoldsInItsPlaceFromWhenItWasSetAndNotOnHolidays() throws {
        var draft = PlantDraft(of: PlantState([]), by: "Anna", at: time(day: 3, hour: 0))
        for (device, place) in ["vat": "Dairy/Hall", "tank": "Dairy"] { draft.name(.place, place, of: device) }
        try draft.setCalendar(of: "Dairy", open: nil, holidays: [#require(.init("2026-03-17"))])
        try draft.setCalendar(
            of: "Dairy/Hall", open: nil, holidays: nil, work: [(#require(LimitHours("tue 6-8")), "Cleaning")])
        let plant = PlantState(draft.plant.facts.all)
        let held = [(1, 7), (8, 5), (8, 6), (8, 8), (15, 7), (22, 7)].map { day, hour in
            plant.shelvings(at: time(day: day, hour: hour), on: .utc).map(\.device.text).joined()
        }
        #expect(held == ["", "", "vat", "", "", "vat"])
        let over = plant.shelvings(endedIn: time(day: 8, hour: 0)...time(day: 9, hour: 0), on: .utc)
        #expect(over.map(\.until) == [time(day: 8, hour: 8)] && over.map(\.remark?.by) == ["Anna"])
    }

    @Test(arguments: [
        (["0-6"], true), (["0-7"], false), (["mon 0-7", "mon 7-13"], false), (["sun 17-6"], false),
        (["sun 18-6"], true),
    ])
    func workIsNoMute(hours: [String], isShort: Bool) {
        #expect(RecurringWork.isShortEnough(hours.compactMap(LimitHours.init)) == isShort)
    }
}
