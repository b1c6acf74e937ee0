import Plant
import Ports
import Telemetry
import Testing

@Suite struct FittingAftermathTests {
    private let tank = Tank()
    private let a = DeviceID(unchecked: "a")
    private let b = DeviceID(unchecked: "b")
    private let t = Metric(unchecked: "t")

    private var now: Instant { Instant(microseconds: tank.minutes * 60_000_000) }

    private func record() throws -> FittingRecord { try #require(tank.plant.fittingRecords[a]?.first) }

    private func swap() throws {
        try tank.replace("a", "b")
        tank.report("b")
    }

    @Test(arguments: [false, true]) func onlyASensorThatWasRetiredIsReusedByReporting(wasRetired: Bool) throws {
        try swap()
        var record = try record()
        record.isTidied = wasRetired
        tank.change { $0.set(record) }
        tank.minutes += 2_000
        tank.report("a")
        #expect(tank.highs("a") == (wasRetired ? [] : [10]))
    }

    @Test(arguments: [false, true]) func deletingTheHeirWithdrawsButARestoreDoesNot(isDeleted: Bool) throws {
        try swap()
        tank.rows[b] = nil
        if isDeleted { tank.change { $0.remove(NameEntry(b, .predecessor, "").key) } }
        tank.report("a")
        #expect(try (record().withdrawal != nil) == isDeleted)
    }

    @Test(arguments: [("°C", 50.0), ("", 50), ("°F", 10), (nil, 10)] as [(String?, Double)], [false, true])
    func aLaterLimitHasTheUnitOfItsRoom(room: (unit: String?, high: Double), isMovedLast: Bool) throws {
        tank.name("b", [.unit(t): "°F"])
        try swap()
        if let unit = room.unit { tank.name("c", [.place: "Shop", .unit(t): unit]) }
        if !isMovedLast { tank.name("b", [.place: "Shop"]) }
        let changes = tank.change { $0.set(EditedPlant.limit("room", in: "Shop", high: 10)) }
        tank.name("b", [.place: "Shop"])
        #expect(tank.highs("b") == [50, room.high])
        #expect((tank.plant.conversionWarnings["room"] != nil) == (room.high == 50))
        #expect(changes.flatMap(\.edits).count == 1)
    }

    @Test func aLimitThatCoveredTheOldSensorKeepsItsUnit() throws {
        tank.change { $0.set(EditedPlant.limit("room", in: "Barn")) }
        try swap()
        tank.name("b", [.unit(t): "°F"])
        tank.change { $0.set(EditedPlant.limit("room", in: "Barn", high: 5)) }
        #expect(tank.highs("b") == [50, 41])
    }

    @Test func aSpareLeavesItsPastBehind() throws {
        tank.name("b", [.name: "Secret", .place: "Secret", .role(t): "dropped"])
        tank.limit("Secret", "b", high: 30)
        tank.report("b")
        #expect(tank.plant.limits(naming: b).count == 1)
        let (earlier, change) = (now, try tank.replace("a", "b"))
        tank.report("b")
        #expect(tank.plant.names.roles.role(of: Series(device: b, metric: t)) != .dropped)
        let fittings = tank.plant.names.fittings
        #expect([earlier, now].map { fittings.holders(of: b, namedAt: $0).map { $0.device } } == [[], [b]])
        for series in [a, b].map({ Series(device: $0, metric: t) }) {
            #expect([earlier, now].map { fittings.isOutdated(series, heardAt: $0) } == [true, false])
        }
        let reader = ChangeReader(of: tank.plant, isAdministrator: false, places: [Place("Barn")])
        let edits = try #require(reader.shown(change)).edits
        #expect(!edits.contains { ($0.old.text + $0.new.text).contains("Secret") })
        var file = KeptSettings(by: "anna")
        file.names.values[b] = [.name: "Other", .place: "Secret"]
        var kept: [DeviceID] = []
        try tank.change { kept = try $0.apply(file) }
        #expect(kept == [b] && tank.plant.names[b].name == "Other" && tank.plant.names[b].place == "Barn")
        #expect(tank.highs("b") == [10])
        tank.limit("Secret", "b", high: 20)
        #expect(tank.highs("b") == [20, 10])
    }

    @Test(arguments: [false, true]) func aRetiredHeirTakesNothingAlongToOtherEquipment(isFirstReused: Bool) throws {
        tank.change { _ = $0.put(Mute(scope: .init(device: a), since: $0.time, until: nil, reason: "")) }
        try swap()
        if isFirstReused { tank.name("a", [.name: "Boiler"]) }
        tank.limit("later", "b", high: 20)
        tank.name("c", [.name: "Chest", .place: "Shop"])
        tank.limit("chest", "c", high: -15)
        tank.report("c")
        #expect(throws: PlantRefusal.self) { try tank.replace("c", "b") }
        tank.rows[b] = DeviceRow(device: b, metrics: [t], firstSeen: now, lastHeard: now, isHidden: true, readings: 1)
        let change = try tank.replace("c", "b")
        tank.report("b")
        #expect(tank.highs("b") == [-15] && tank.plant.names[b].place == "Shop")
        #expect(tank.plant.mutes(at: now).map { $0.scope.device } == (isFirstReused ? [] : [a]))
        #expect(tank.plant.names.fittings.heir(of: Series(device: a, metric: t)).device == a)
        #expect(tank.plant.limit("milk").map(tank.plant.today)?.device == a)
        try tank.change { try $0.undo(change) }
        #expect(tank.highs("b") == [20, 10] && tank.plant.names[b].place == "Barn")
    }

    @Test func aRestoreThatForgetsARetirementPutsNoSensorToNewUse() throws {
        try swap()
        tank.minutes += 2_000
        tank.report("a")
        var retired = try record()
        (retired.isTidied, retired.oldLastHeard) = (true, tank.rows[a]?.lastHeard)
        tank.change { $0.set(retired) }
        tank.report("b")
        #expect(try record().fitting.reused == nil && !record().isTidied)
    }

    @Test func aFittingGivesItsMissingLineOnce() throws {
        try swap()
        let line = try #require(try record().line(missingIn: []))
        #expect(line.remark.by == "anna")
        #expect(try record().line(missingIn: [line]) == nil)
    }

    @Test(arguments: [false, true]) func anUndoLosesWhatTheOldSensorLacks(isBinned: Bool) throws {
        var shop = ProtectedShop()
        shop.report("b")
        var draft = PlantDraft(of: shop.plant, by: "anna", at: .epoch)
        try Replacement(ProtectedShop.chest, by: b).enter(in: &draft, seeing: [])
        let change = try #require(draft.parcel(as: 1).changes.first)
        shop.plant = draft.plant
        if isBinned { shop.write { $0.name(.place, "Bin") } }
        #expect(try shop.request { try $0.undo(change) } == (isBinned ? ["no_limit cold"] : []))
        #expect(shop.wait().count == (isBinned ? 1 : 0))
    }

    @Test func borrowingASensorIsALoss() throws {
        var shop = ProtectedShop()
        shop.report("b")
        shop.write { $0.name(.place, "Cellar/North", of: "b") }
        let row = DeviceRow(
            device: b, metrics: [ProtectedShop.air], firstSeen: .epoch, lastHeard: .epoch, isHidden: false, readings: 1)
        let told = try shop.request { try Replacement(ProtectedShop.chest, by: b).enter(in: &$0, seeing: [row]) }
        #expect(told == ["no_limit cold"])
    }

    @Test(arguments: [nil, "Cellar", "Yard"], [nil, 5, 3_600] as [Int64?])
    func soIsBorrowingANamelessOneUnderALimitForAll(place: String?, second: Int64?) throws {
        var (shop, request) = (ProtectedShop(), Replacement(ProtectedShop.chest, by: b))
        shop.report("b")
        shop.write {
            $0.limit("cold", place: nil)
            if let place { $0.name(.place, place, of: "b") }
        }
        shop.wait()
        let row = DeviceRow(
            device: b, metrics: [ProtectedShop.air], firstSeen: .epoch, lastHeard: .epoch, isHidden: false, readings: 1)
        (request.haveOverlapped, request.at) = (true, second.map { Instant(microseconds: $0 * 1_000_000) })
        #expect(try shop.request { try request.enter(in: &$0, seeing: [row]) } == ["no_limit cold"])
        #expect(shop.plant.borrowings(from: Place(place ?? "")).map(\.device) == (second == 3_600 ? [] : [b]))
    }

    @Test(arguments: [nil, 50] as [Int64?]) func aBorrowedSensorLeavesALineInItsFormerPlace(at: Int64?) throws {
        tank.name("b", [.name: "Chest", .place: "Shop/Back"])
        tank.name("c", [.place: "Shop"])
        tank.report("b")
        let change = try tank.replace("a", "b", at: at)
        let shop = try #require(PlaceTree(tank.plant)[Place("Shop")])
        try tank.change { try $0.move(place: shop.id, to: "Store") }
        let line = try #require(tank.plant.borrowings(from: Place("Store")).first)
        #expect(line.name == "Chest" && line.remark.by == "anna")
        #expect(line.span.lowerBound == tank.rows[b]?.firstSeen && line.span.upperBound == change.at)
        #expect(tank.plant.borrowings(from: Place("Barn")).isEmpty)
        try tank.change { try $0.undo(change) }
        #expect(tank.plant.borrowings(from: .whole).isEmpty)
    }

    @Test func aSensorWhoseReadingsStayIsNotBorrowed() throws {
        let fitted = tank.minutes
        tank.report("b")
        try tank.replace("a", "b", at: fitted)
        tank.report("c")
        try tank.replace("c", "a")
        #expect(tank.plant.borrowings(from: .whole).isEmpty)
    }

    @Test func aFileNeitherConsentsNorGivesALimitToANamesake() throws {
        var (shop, file) = (ProtectedShop(), KeptSettings(by: "anna"))
        file.limits["cold"] = shop.plant.limit("cold")
        try shop.request { try $0.move(place: PlaceTree($0.plant).all[0].id, to: "Basement") }
        shop.write { $0.name(.place, "Cellar", of: "b") }
        var draft = PlantDraft(of: shop.plant, by: "anna", at: .epoch)
        try draft.apply(file)
        #expect(throws: PlantRefusal.self) { try draft.finish() }
        try shop.request { try $0.apply(file) }
        #expect(shop.wait().count == 1)
    }
}
