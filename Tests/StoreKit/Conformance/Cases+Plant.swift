import Plant
import PlantKit
import Ports
import Telemetry
import Testing

/// The example of docs/develop/developing.md.
private struct Shift: PlantSetting, Equatable {
    static let kind = "shift"

    let key: FactKey
    let place: String

    var factValue: FactValue { FactValue([("place", place)]) }

    init(_ name: String, place: String) { (key, self.place) = (FactKey(Self.kind, name), place) }
    init?(_ key: FactKey, _ value: FactValue) { self.init(key.subject, place: value["place"] ?? "") }
}

extension ConformanceCase {
    static let plant: [ConformanceCase] = [
        .init("the plant is changed only from its newest state") { store throws in
            let key = FactKey("key", "k")
            let first = Fact(key, FactValue([("name", "k")]), version: 5)
            var draft = PlantDraft(of: PlantState([first]), by: "Anna", at: Make.time(0))
            draft.set([key: FactValue([("name", "k"), ("secret", #"{"ü":"'"}"#)])])
            draft.reason = "made a key"
            let second = draft.parcel(as: 9)
            #expect(try await store.plant.news(after: 0).1.isEmpty)
            #expect(try await store.plant.commit(PlantParcel([first]), at: 0, replacing: 0)?.sequence == 1)
            for (clock, digest) in [(0, 0), (4, first.digest)] as [(Int64, Int64)] {
                #expect(try await store.plant.commit(second, at: clock, replacing: digest) == nil)
            }
            #expect(try await store.plant.news(after: 0).1.facts == [first])
            #expect(try await store.plant.commit(second, at: 0, replacing: first.digest)?.clock == 9)
            for known: Int64 in [0, 1] { #expect(try await store.plant.news(after: known).1.facts == second.facts) }
            #expect(try await store.audit(limit: 9).map(\.reason) == ["Anna: made a key"])
            #expect(
                try await store.plant.changes(ChangeQuery(limit: 9)).flatMap(\.edits).map { $0.new["secret"] } == [""])
        },
        .init("a long change gives its first names and all other edits") { store throws in
            let node = BareNode(store.plant)
            try await node.edit { draft in
                for id in ["c", "a", "b"] { draft.set(NameEntry(DeviceID(unchecked: id), .place, "Barn")) }
                draft.set(AlarmLimit(id: "cold", metric: Metric(unchecked: "t"), low: nil, high: 8))
                draft.set(Shift("late", place: "Barn"))
            }
            try await node.edit { $0.set(Shift("early", place: "Shed")) }
            var query = ChangeQuery(limit: 9)
            query.namesMax = 2
            let changes = try await node.changes(query)
            #expect(changes.map { $0.edits.map(\.key.subject) } == [["early"], ["cold", "a", "b", "late"]])
            #expect(changes.map(\.unreadCount) == [0, 1])
        },
        .init("a new kind of setting is stored, copied, audited and undone") { store throws in
            let elsewhere = BareNode(MemoryPlant())
            try await elsewhere.edit { $0.set(Shift("late", place: "Barn")) }
            let node = BareNode(store.plant, disk: elsewhere.disk)
            try await node.edit(by: "ben") { $0.set(Shift("early", place: "Shed")) }
            #expect(
                try await store.audit(limit: 9).map(\.reason) == [
                    "ben: set the shift early", "a node's copy: the store had lost settings, which are set again",
                    "anna: set the shift late",
                ])
            var query = ChangeQuery(limit: 1)
            query.subjects = ["late"]
            let change = try #require(try await node.changes(query).first)
            try await node.edit { try $0.undo(change) }
            #expect(try await node.changes(query).map(\.undoes) == [change.id])
            #expect(try await BareNode(store.plant).freshPlant().all(Shift.self) == [Shift("early", place: "Shed")])
        },
    ]
}
