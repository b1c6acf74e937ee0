import Plant
import Ports
import Telemetry
import Testing

/// Limits for a kind of equipment, and the exceptions to them.
struct ExceptionTests {
    private var shop = ProtectedShop()

    init() {
        shop.report("other")
        shop.write { draft in
            draft.remove(FactKey(AlarmLimit.kind, "cold"))
            draft.name(.place, "Cellar", of: "other")
            for device in ["chest", "other"] { draft.name(.kind, "Ice  Chest", of: device) }
            draft.set(Self.limit("frozen", LimitClauses(kind: "ice chest")))
        }
        shop.wait()
    }

    private static func limit(_ id: String, of device: String = "*", low: Double? = -30, _ clauses: LimitClauses)
        -> AlarmLimit
    {
        AlarmLimit(
            id: id, metric: ProtectedShop.air, devices: GlobPattern(escaped: device), low: low, high: -15,
            priority: .high,
            clauses: clauses)
    }

    private func limits(of device: String) -> [String] {
        shop.plant.limitIndex.limits(of: Series(device: DeviceID(unchecked: device), metric: ProtectedShop.air)).map(
            \.id)
    }

    @Test mutating func anExceptionTakesNothingFromOthersAndIsNoLoss() {
        #expect(shop.request { $0.set(Self.limit("own", of: "chest", LimitClauses(insteadOf: "frozen"))) } == [])
        #expect([limits(of: "chest"), limits(of: "other"), limits(of: "stranger")] == [["own"], ["frozen"], []])
        #expect(shop.wait().isEmpty)
        shop.request { $0.remove(FactKey(AlarmLimit.kind, "own")) }
        #expect(limits(of: "chest") == ["frozen"] && shop.wait().isEmpty)
    }

    @Test mutating func whatAnExceptionLacksIsALoss() {
        let told = shop.request { $0.set(Self.limit("own", of: "chest", low: nil, LimitClauses(insteadOf: "frozen"))) }
        #expect(told == ["no_limit frozen"] && shop.wait().isEmpty)
    }

    @Test mutating func anotherKindEndsTheWatchAloud() {
        #expect(shop.request { $0.name(.kind, "oven") } == ["no_limit frozen"])
        #expect(shop.wait().count == 1)
    }

    @Test mutating func fewerHoursAreALoss() {
        let clauses = LimitClauses(kind: "ice chest", hours: LimitHours("06:00-24:00"))
        #expect(Set(shop.request { $0.set(Self.limit("frozen", clauses)) }) == ["no_limit frozen 00:00-06:00"])
    }

    @Test mutating func aCircleIsRefusedAndDisplacesNothing() {
        var draft = PlantDraft(of: shop.plant, by: "anna", at: .epoch)
        draft.set(Self.limit("own", LimitClauses(insteadOf: "frozen")))
        draft.set(Self.limit("frozen", LimitClauses(insteadOf: "own")))
        #expect(throws: PlantRefusal.self) { try draft.finish() }
        shop.plant = draft.plant
        #expect(limits(of: "chest") == ["frozen", "own"])
    }

    @Test mutating func theReleaseBeforeGetsALimitForEachDeviceOfTheKind() {
        var draft = PlantDraft(of: shop.plant, by: "anna", at: .epoch, hasOlderNodes: true)
        draft.set(Self.limit("new", LimitClauses(kind: "oven")))
        #expect(throws: PlantRefusal.self) { try draft.finish() }
        let copies = shop.write(ReleasedFittings.copyLimits).edits.compactMap { AlarmLimit($0.key, $0.new) }
        #expect(
            copies.compactMap(\.device?.text).sorted() == ["chest", "other"] && copies.allSatisfy(\.clauses.isEmpty))
        #expect(limits(of: "chest") == ["frozen"])
    }

    @Test func allClausesAreStored() {
        for limit in WorkingMonth.limits + [Self.limit("own", LimitClauses(insteadOf: "x", advice: "Call=Ben"))] {
            #expect(AlarmLimit(limit.key, limit.factValue) == limit)
        }
    }
}
