import Plant
import PlantKit
import Ports
import Telemetry
import Testing

@Suite struct PlantBookTests {
    private static let series = Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: "t"))
    private let store = MemoryPlant()

    private static func limit(_ id: String, _ devices: String = "tank", high: Double = 8) -> AlarmLimit {
        AlarmLimit(id: id, metric: series.metric, devices: GlobPattern(devices), low: nil, high: high)
    }

    @Test func aReadThatBeganBeforeAChangeDoesNotUndoIt() async throws {
        let node = BareNode(store)
        try await node.edit { for id in ["old", "other"] { $0.set(Self.limit(id)) } }
        let (_, early) = try store.news(after: 0)
        try await node.edit {
            $0.set(Self.limit("new"))
            $0.remove(Self.limit("old").key)
        }
        await node.book.take(early)
        #expect(node.plant.limitIndex.limits(of: Self.series).map(\.id) == ["new", "other"])
    }

    @Test func changesInPlaceGiveTheIndexOfAFreshRead() {
        var (draft, random) = (PlantDraft(of: PlantState(), by: "anna", at: .epoch), SeededGenerator(seed: 3))
        for step in 0..<500 {
            let id = "l\(random.draw(below: 6))"
            let limit = Self.limit(id, ["tank", "silo", "t*"][random.draw(below: 3)], high: Double(step))
            if random.draw(below: 3) == 0 { draft.remove(limit.key) } else { draft.set(limit) }
            let (index, fresh) = (draft.plant.limitIndex, LimitIndex(draft.plant.limits))
            #expect(index.limits(of: Self.series) == fresh.limits(of: Self.series) && index.isEmpty == fresh.isEmpty)
        }
    }

    @Test func aWrongClockReordersNothing() async throws {
        let ahead = BareNode(store, clock: { Instant(microseconds: 4_000_000_000_000_000) })
        try await ahead.edit { $0.set(Self.limit("l", high: 1)) }
        try await BareNode(store, clock: { .epoch }).edit(by: "ben") { $0.set(Self.limit("l", high: 2)) }
        #expect(try await ahead.freshPlant().limits.map(\.high) == [2])
        #expect(try store.changes(ChangeQuery(limit: 9)).map(\.by) == ["ben", "anna"])
    }

    @Test func anyNodeGivesARestoredStoreWhatItLacks() async throws {
        let (author, other) = (BareNode(store), BareNode(store))
        try await author.edit { $0.set(Self.limit("removed")) }
        let backup = store.content
        try await author.edit { $0.remove(Self.limit("removed").key) }
        try await author.edit { $0.set(Self.limit("lost")) }
        try await other.freshPlant()
        store.content = backup
        // As many writes as were lost bring the store's sequence back to the same number.
        for id in ["x", "y"] { try await BareNode(store).edit { $0.set(Self.limit(id)) } }
        try await BareNode(store, disk: other.disk).freshPlant()
        #expect(try await BareNode(store).freshPlant().limits.map(\.id) == ["lost", "x", "y"])
        #expect(try store.changes(ChangeQuery(limit: 9)).count == 5)
    }

    @Test(arguments: [true, false])
    func theCopyOfAnEarlierReleaseFillsOnlyANewStore(isNew: Bool) async throws {
        if !isNew { try await BareNode(store).edit { $0.set(Self.limit("stored")) } }
        let copied = Self.limit("copied")
        let node = BareNode(store, disk: PlantParcel([Fact(copied.key, copied.factValue, version: 0)]))
        #expect(node.plant.limits == [copied])
        for one in [node, BareNode(store)] {
            #expect(try await one.freshPlant().limits.map(\.id) == [isNew ? "copied" : "stored"])
        }
    }

    @Test func theNamesOfDeletedDevicesDoNotPileUp() async throws {
        let nodes = [BareNode(store, removedNamesMax: 2), BareNode(store)]
        let names = (0..<4).map { NameEntry(DeviceID(unchecked: "\($0)"), .name, "n") }
        try await nodes[1].edit { for name in names { $0.set(name) } }
        try await nodes[1].edit { for name in names.dropFirst() { $0.remove(name.key) } }
        try await nodes[0].book.look()
        for node in nodes { #expect(try await node.freshPlant().facts.count(of: NameEntry.kind) == (1, 0)) }
        #expect(store.content.facts.count(of: NameEntry.kind) == (1, 0))
    }

    @Test func historyTellsWhatHeld() async throws {
        let node = BareNode(store)
        for high in [1.0, 2, 3] { try await node.edit { $0.set(Self.limit("l", high: high)) } }
        let edits = try store.changes(ChangeQuery(limit: 3)).flatMap(\.edits)
        #expect(edits.map { AlarmLimit($0.key, $0.new)?.high } == [3, 2, 1])
        #expect(edits.map { AlarmLimit($0.key, $0.old)?.high } == [2, 1, nil])
    }

    @Test(arguments: ["", "a=b\nsecret=c", "\\n\\", "\0\r\n", "\u{301}e"])
    func aValueKeepsAnyText(text: String) {
        let value = FactValue([("a", text), ("none", nil), ("a", text)])
        #expect(value.members.count == 2 && value.list("a") == [text, text] && !value.text.utf8.contains(0))
    }
}
