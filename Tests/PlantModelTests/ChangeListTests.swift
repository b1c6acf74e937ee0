import Plant
import PlantKit
import Ports
import Telemetry
import Testing

@Suite struct ChangeListTests {
    private let site: EditedPlant

    init() async throws { site = try await EditedPlant() }

    private func expectNoUndo(_ change: PlantChange, at location: SourceLocation = #_sourceLocation) async {
        await #expect(throws: PlantRefusal.self, sourceLocation: location) { try await site.undo(change) }
    }

    @Test func anUndoGoesToThePathOfToday() async throws {
        let removal = try await site.change { $0.remove(FactKey(AlarmLimit.kind, "cold")) }
        let renaming = try await site.move("A/Cellar", to: "A/Vault")
        try await site.move("A", to: "C")
        try await site.set(.place, of: "new", to: "A/Cellar")
        try await site.undo(removal)
        #expect(site.plant.limit("cold")?.place == "C/Vault")
        try await site.undo(renaming)
        #expect(site.plant.limit("cold")?.place == "C/Cellar" && site.place(of: "new") == "A/Cellar")
        await expectNoUndo(renaming)
        await expectNoUndo(removal)
    }

    @Test func aRemovedPersonNeverReturnsAndANamesakeInheritsNothing() async throws {
        let narrowing = try await site.set(EditedPlant.anna, "place", to: "B")
        await expectNoUndo(try await site.change { $0.remove(EditedPlant.anna) })
        try await site.set(EditedPlant.anna, "place", to: "B")
        await expectNoUndo(narrowing)
    }

    @Test func anUndoKeepsTheBounds() async throws {
        let labels = (0...NameLimits.labelsMax).map { NameField.label(LabelKey(unchecked: "k\($0)")) }
        try await site.set(labels[0], of: "chest", to: "x")
        let removal = try await site.set(labels[0], of: "chest", to: "")
        for label in labels.dropFirst() { try await site.set(label, of: "chest", to: "x") }
        await expectNoUndo(removal)
    }

    @Test func workStaysOnRecord() async throws {
        let work = Work(JournalEntry(.work, Alarm.Remark(by: "anna", at: .epoch, note: "")))
        let announcement = try await site.change { $0.set(work) }
        await expectNoUndo(try await site.change { try $0.undo(announcement) })
        #expect(site.plant.all(Work.self).map { $0.entry.withdrawal?.by } == ["anna"])
    }

    @Test func eachReaderPagesThroughWhatIsTheirs() async throws {
        try await site.move("A", to: "C")
        try await site.move("B", to: "A")
        func subjects(isAdministrator: Bool = false, _ places: [Place], _ areas: [PlantArea] = []) async throws -> Set<
            String
        > {
            let reader = ChangeReader(of: site.plant, isAdministrator: isAdministrator, places: places)
            var (changes, next): ([PlantChange], PlantChange.ID?) = ([], .max)
            while let before = next {
                let page = try await reader.page(in: areas, before: before, limit: 2, from: site.node)
                (changes, next) = (changes + page.changes, page.next)
            }
            let whole = try await reader.page(in: areas, limit: 100, from: site.node)
            #expect(changes.map(\.id) == whole.changes.map(\.id))
            return Set(changes.flatMap(\.edits).filter { $0.key.kind != MovedPlace.kind }.map(\.key.subject))
        }
        let chest = PlantArea(DeviceID(unchecked: "chest"), in: site.plant)
        #expect(try await subjects([Place("A")]) == ["other"])
        #expect(try await subjects([Place("A")], [chest]) == [])
        #expect(try await subjects([Place("C/Cellar/Left")]) == ["shelf", "cold"])
        #expect(try await subjects([], [chest]) == ["chest", "cold", "phone"])
        #expect(try await subjects(isAdministrator: true, [], [chest]) == ["chest", "cold", "phone", "anna"])
    }

    @Test func theLogListsWhatCoveredItsSeriesOnce() async throws {
        try await site.change { $0.set(EditedPlant.limit("far", in: "B")) }
        try await site.change { $0.remove(FactKey(AlarmLimit.kind, "far")) }
        try await site.move("A", to: "C")
        try await site.change { $0.set(EditedPlant.limit("cold", in: "B")) }
        let mirrored = try await site.node.changes(ChangeQuery(limit: 100)).flatMap(\.auditLines)
        let audit = (mirrored + [(.limit, nil, "ben: limit cold: t of * to 9.0")]).map {
            AuditRow(time: .epoch, job: "", device: $0.device, decision: $0.decision, reason: $0.reason, token: nil)
        }
        var changes = LimitChanges(try await PastLimits(site.plant, from: site.node), in: .epoch ..< .distantFuture)
        let past = PastNames(site.plant, changes: try await site.node.allChanges(since: .epoch), since: .epoch)
        let chest = Series(device: DeviceID(unchecked: "chest"), metric: Metric(unchecked: "t"))
        for posting in await Posting.all(of: chest, past, Fittings(), first: { _, _ in nil }) {
            _ = changes.add(posting)
        }
        let rows = changes.rows(audit: audit, isWhole: true)
        #expect(
            rows.map(\.reason) == [
                "ben: limit cold: t of * to 9.0", "anna: limit cold: t of * in A/Cellar to 8.0",
                "anna: limit cold no longer applies here",
            ])
    }

    @Test func aChangeKnowsThatItHasNoUndo() async throws {
        let (shops, anna) = (try await EditedPlant(), EditedPlant.anna)
        #expect(try await shops.set(anna, "place", to: "B").lastingRefusal(at: .epoch) == nil)
        for value in [FactValue([("place", "B"), (FactValue.secret, "new")]), .removed] {
            let change = try await shops.change { $0.set([anna: value]) }
            let refusal = try #require(change.lastingRefusal(at: .epoch))
            await #expect(throws: refusal) { try await shops.undo(change) }
        }
    }
}
