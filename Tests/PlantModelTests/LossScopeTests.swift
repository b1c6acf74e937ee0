import Plant
import Ports
import Telemetry
import Testing

/// An edit compares few devices, and still finds all that it ends.
struct LossScopeTests {
    private static let rules = [
        "only place Cellar", "only place Yard", "only place Cellar|Yard", "night: only place Yard", "only device chest",
        "only device Big box", "only device b*", "only type air", "only low", "night: nothing", "repeat 1h",
    ]

    private var shop = ProtectedShop()

    init() {
        for device in ["box", "bare"] { shop.report(device) }
        shop.write {
            $0.name(.place, "Yard", of: "box")
            $0.name(.name, "Big box", of: "box")
            $0.limit("all", place: nil)
        }
    }

    /// - Returns: The devices that the edit compares; nil for all.
    private func compared(_ edit: (inout PlantDraft) -> Void) -> [String]? {
        func losses(_ edit: (inout PlantDraft) -> Void) -> (cuts: [Series: [Loss.Cut]], devices: Set<DeviceID>?) {
            var copy = shop
            var search = DraftLosses(copy.write(edit), hearing: shop.hearing)
            let found = search.find(in: shop.inventory)
            return (Dictionary(uniqueKeysWithValues: found.map { ($0.origin, $0.cuts) }), search.devices)
        }
        let narrow = losses(edit)
        let whole = losses {
            edit(&$0)
            $0.set([FactKey("unknown kind", ""): FactValue([("a", "b")])])
        }
        #expect(whole.devices == nil && narrow.cuts == whole.cuts)
        return narrow.devices?.map(\.text).sorted()
    }

    @Test(arguments: rules, [false, true]) mutating func noEditOfAReceiverHidesALoss(old: String, isFallback: Bool) {
        shop.write {
            $0.phone("phone", old)
            if isFallback { $0.set(Fallback(receiver: "phone")) }
        }
        for new in Self.rules { _ = compared { $0.phone("phone", new) } }
        _ = compared { $0.remove(FactKey(SetupKind.receiver.rawValue, "phone")) }
        _ = compared { $0.remove(Fallback.key) }
    }

    @Test mutating func aReceiverConcernsThoseThatItHeard() {
        #expect(compared { $0.phone("other", "only place Yard") } == [])
        #expect(compared { $0.phone("phone", "repeat 1h") } == [])
        #expect(compared { $0.phone("phone", "only low") } == ["chest"])
        shop.write { $0.phone("phone", "only device Big box") }
        #expect(compared { $0.phone("phone", "only low") } == ["Big box", "box"])
    }

    @Test(arguments: [("change", [Loss.Cut.What.noSilence]), ("30d", [.noSilence]), ("3d", []), ("2h", [])])
    mutating func aValueThatHoldsForGoodEndsTheWatchOfItsSilence(holding: String, lost: [Loss.Cut.What]) {
        var search = DraftLosses(
            shop.write { $0.name(.holdsFor(ProtectedShop.air), holding, of: "box") }, hearing: shop.hearing)
        #expect(search.find(in: shop.inventory).flatMap(\.cuts).map(\.what) == lost)
        let gaps = Protection(shop.plant, hearing: shop.hearing(shop.plant)).gaps(in: shop.inventory) { _ in true }
        #expect(gaps.count { if case .noSilence = $0 { true } else { false } } == lost.count)
    }

    @Test func severalDevicesAreOneQuestion() async {
        struct Busy: LatestService {
            func latest(_ query: LatestQuery) async -> LatestAnswer {
                LatestAnswer(devices: [], missing: query.devices?.count == 2 ? [] : ["other"])
            }
        }
        let answers = await SeriesListing.answers(for: [ProtectedShop.chest, DeviceID(unchecked: "box")], from: Busy())
        #expect(answers.map(\.missing) == [[]])
    }

    @Test mutating func aNewBoundConcernsThoseWithAValidRange() throws {
        let wider = AlarmLimit(id: "all", metric: ProtectedShop.air, low: -30, high: 90, priority: .high)
        #expect(compared { $0.set(wider) } == [])
        #expect(compared { $0.limit("all", place: nil, .low) } == nil)
        let oneSided = AlarmLimit(id: "all", metric: ProtectedShop.air, low: nil, high: 0, priority: .high)
        #expect(compared { $0.set(oneSided) } == nil)
        let range = try #require(ValidRange(low: -50, high: 50))
        shop.write { $0.name(.valid(ProtectedShop.air), range.text, of: "bare") }
        #expect(compared { $0.set(wider) } == ["bare"])
        let told = shop.request { $0.set(wider) }
        #expect(told == ["no_limit all"])
    }
}
