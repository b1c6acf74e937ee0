import Plant
import PlantKit
import Ports
import Telemetry
import Testing

@Suite struct PlaceMoveTests {
    private let site: EditedPlant

    init() async throws { site = try await EditedPlant() }

    @Test func settingsFollowAndIDsStay() async throws {
        let ids = try ["A/Cellar", "A/Cellar/Left"].map(site.id)
        let draft = try await site.node.change(by: "anna") { try $0.move(place: ids[0], to: "B/Vault") }
        #expect(draft.ownEdits.map(\.key.subject) == [ids[0]])
        #expect(["chest", "shelf", "till"].map(site.place) == ["B/Vault", "B/Vault/Left", "A/Cellars"])
        #expect(site.plant.limit("cold")?.place == "B/Vault" && site.rules == ["night: only place B|B/Vault"])
        #expect(site.plant[EditedPlant.anna].members.map(\.text) == ["B/Vault", "s"])
        #expect(try ["B/Vault", "B/Vault/Left"].map(site.id) == ids)
        try await site.set(.place, of: "new", to: "A/Cellar")
        #expect(try site.id(of: "A/Cellar") != ids[0])
    }

    @Test(arguments: [
        "b", "A/Cellar/In", " / ", "X|Y", "X, Y", "C", "C/Room", "C/Room/In", String(repeating: "x", count: 255),
    ])
    func aPathThatIsTakenOrGivesRightsIsRefused(_ path: String) async throws {
        try await site.set(FactKey("person", "ben"), "place", to: "C/Room")
        await #expect(throws: PlantRefusal.self) { try await site.move("A/Cellar", to: path) }
    }

    @Test func aChangeReachesTheStoreInTheOrderOfItsKeys() {
        let keys = (0..<16).map { FactKey("k\($0 / 8)", "\($0 / 4 % 2)", metric: "\($0 / 2 % 2)", field: "\($0 % 2)") }
        var draft = PlantDraft(of: site.plant, by: "anna", at: .epoch)
        for key in keys.reversed() { draft.set([key: FactValue([("a", "b")])]) }
        let parcel = draft.parcel(as: 1)
        #expect(parcel.facts.map(\.key) == keys && parcel.changes.flatMap(\.edits).map(\.key) == keys)
    }

    @Test func aMoveWaitsForOlderNodes() throws {
        var draft = PlantDraft(of: site.plant, by: "anna", at: .epoch, hasOlderNodes: true)
        #expect(throws: PlantRefusal.self) { try draft.move(place: try site.id(of: "B"), to: "C") }
    }

    @Test func aNoteStaysWithItsPlaceWhenTwoPlacesSwapNames() async throws {
        try await site.move("A", to: "X")
        let between = try await site.move("B", to: "A").at
        try await site.move("X", to: "B")
        let history = PlaceHistory(site.plant)
        #expect(["A/Cellar", "A/Empty", "B"].map { history.today($0, of: .epoch) } == ["B/Cellar", "B/Empty", "A"])
        #expect(["A", "X"].map { history.today($0, of: between) } == ["A", "B"])
    }

    @Test func anEmptiedPlaceFollowsItsParent() async throws {
        try await site.move("A/Cellars", to: "A/Office")
        try await site.set(.place, of: "till", to: "B")
        try await site.move("A", to: "C")
        #expect(PlaceHistory(site.plant).today("A/Cellars", of: .epoch) == "C/Office")
    }

    @Test func aKeptFileAndASenderCutNothingOff() async throws {
        try await site.move("A/Cellar", to: "A/Vault")
        try await site.move("A", to: "C")
        var kept = KeptSettings(by: "anna")
        kept.names.values[DeviceID(unchecked: "chest")] = [.place: "A/Cellar"]
        kept.limits["cold"] = EditedPlant.limit("cold", in: "A/Cellar")
        #expect(try await site.node.change(by: "anna") { try $0.apply(kept) }.edits.isEmpty)
        _ = try await site.node.apply(NameChange(by: .discovery, [DeviceID(unchecked: "new"): [.place: "A/Cellar"]]))
        #expect(site.place(of: "new") == "C/Vault")
    }

    @Test(arguments: [
        ("Milk", "Cream", "Cream"), ("Milk", "", "chest"), ("Milk", "*", "chest"), ("Milk", "A|B", "chest"),
        ("Milk", "Whey", "chest"), ("Milk", "till", "chest"), ("Whey", "Cream", "Whey|Cream"),
        ("W*", "Cream", "W*|Cream"),
    ])
    func aRuleKeepsItsDevicesAndGainsNone(old: String, new: String, choices: String) async throws {
        try await site.set(.name, of: "other", to: "Whey")
        try await site.set(.name, of: "chest", to: old)
        try await site.set(EditedPlant.phone, "rule", to: "only device \(old)")
        let change = try await site.set(.name, of: "chest", to: new)
        #expect(site.rules == ["only device \(choices)"])
        #expect(try await site.undo(change).ownEdits.map(\.key.kind) == ["name"])
        #expect(site.rules == ["only device \(old)"])
    }
}
