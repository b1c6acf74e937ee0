import Plant
import Ports
import Telemetry
import Testing

@Suite struct PastHoldTests {
    private func time(_ number: Int64) -> Instant { Instant(microseconds: number) }

    /// The plant of a node that restarts after these changes.
    private func plant(after changes: [(Int64, (inout PlantDraft) -> Void)]) -> PlantState {
        var copy = PlantCopy()
        for (number, edit) in changes {
            var draft = PlantDraft(of: copy.plant, by: "anna", at: time(number))
            edit(&draft)
            copy = PlantCopy([copy.whole, draft.parcel(as: number)])
        }
        return copy.plant
    }

    @Test func aMuteIsKnownUpToItsTrueEnd() {
        func mute(until: Int64?) -> (inout PlantDraft) -> Void {
            { _ = $0.put(Mute(scope: .init(), since: $0.time, until: until.map(time), reason: "")) }
        }
        let plant = plant(after: [
            (10, mute(until: 15)), (20, mute(until: 99)), (30, mute(until: nil)), (40, { _ = $0.lift(.init()) }),
        ])
        #expect(plant.mutes(upTo: time(50)).map(\.until?.microseconds) == [15, 30, 40])
        #expect(plant.mutes(upTo: time(35)).count == 2, "a clock that is behind revives no mute")
    }

    @Test func theLimitsBeforeRecentChangesAreKnownAfterARestart() {
        let series = Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: "t"))
        let entry = NameEntry(series.device, .place, "Cellar")
        func limit(_ id: String, high: Double, in place: String? = nil) -> (inout PlantDraft) -> Void {
            { $0.put(AlarmLimit(id: id, metric: series.metric, place: place, low: nil, high: high)) }
        }
        let plant = plant(after: [
            (10, limit("a", high: 8)), (20, limit("a", high: 6)), (30, limit("b", high: 4, in: "Cellar")),
            (35, { _ = $0.put(Mute(scope: .init(), since: $0.time, until: nil, reason: "")) }),
            (40, { $0.set([entry.key: entry.factValue]) }),
            (50, { _ = $0.remove(FactKey(AlarmLimit.kind, "a")) }),
        ])
        let former = plant.formerLimits(since: time(0))
        #expect(former.map(\.until.microseconds) == [10, 20, 30, 40, 50])
        #expect(former.map { $0.index.limits(of: series).map(\.high) } == [[], [8], [6], [6], [6, 4]])
        #expect(plant.formerLimits(since: time(40)).count == 1)
        #expect(plant.limitIndex.limits(of: series).map(\.high) == [4])
    }

    @Test func workThatIsLongOverOrWithdrawnIsNotSearched() {
        func day(_ number: Int64) -> Instant { time(number * CalendarUnit.day.length) }
        var calendar = WorkCalendar()
        var entry = JournalEntry(.work, Alarm.Remark(by: "anna", at: .epoch, note: ""))
        let all: [(String, Int64, Int64, Int64?)] = [
            ("over", 1, 2, nil), ("cut short", 1, 99, 2), ("called off", 60, 99, 50), ("running", 1, 99, nil),
        ]
        for (id, from, until, withdrawn) in all {
            (entry.id, entry.span, entry.withdrawal) = (id, day(from)..<day(until), nil)
            calendar.set(Work(entry), as: id)
            entry.withdrawal = withdrawn.map { Alarm.Remark(by: "anna", at: day($0), note: "") }
            calendar.set(Work(entry), as: id)
        }
        #expect(calendar.recent(at: day(50)).map(\.id) == ["running"])
        #expect(calendar.recent(at: day(2)).count == 3)
    }

    @Test(arguments: [(5, []), (15, [15]), (25, [20])] as [(Int64, [Int64])])
    func workCountsUntilItIsWithdrawn(withdrawn: Int64, ends: [Int64]) {
        var entry = JournalEntry(.work, Alarm.Remark(by: "anna", at: .epoch, note: ""))
        (entry.id, entry.device, entry.span) = ("w", DeviceID("d"), time(10)..<time(20))
        let plant = plant(after: [(1, { $0.set(Work(entry)) }), (withdrawn, { $0.withdraw(work: "w") })])
        #expect(plant.shelvings(endedIn: time(0)...time(50), on: .utc).map(\.until.microseconds) == ends)
        #expect(plant.shelvings(at: time(12), on: .utc).isEmpty)
    }
}
