import Plant
import Ports
import Telemetry
import Testing

/// Series that are alike are judged once. That must change no result.
struct SharedWatchTests {
    private var shop = ProtectedShop()

    init() {
        for device in ["a", "b1", "b2", "c", "d", "e"] {
            shop.report(device)
            shop.write { $0.name(.place, "Cellar", of: device) }
        }
    }

    @Test mutating func neighboursKeepTheirOwnWatches() throws {
        let (air, range) = (ProtectedShop.air, try #require(ValidRange(low: -20, high: -18)))
        shop.write {
            for id in ["gone", "own"] {
                $0.set(AlarmLimit(id: id, metric: air, devices: GlobPattern("b*"), low: nil, high: 0))
            }
            $0.remove(FactKey(AlarmLimit.kind, "gone"))
            $0.name(.valid(air), range.text, of: "c")
            $0.name(.role(air), "dropped", of: "d")
            $0.name(.name, "Ice", of: "e")
            $0.phone("other", "only device Ice")
        }
        let draft = shop.write { for name in ["phone", "other"] { $0.phone(name, "only low") } }
        var search = DraftLosses(draft, hearing: shop.hearing)
        let losses = search.find(in: shop.inventory)
        let told = losses.cuts(listedMax: 100) { _ in true }.listed.map {
            "\($0.series.device) \($0.cut.limit) \($0.cut.receiver ?? "")"
        }
        let expected = [
            "a cold phone", "b1 cold phone", "b1 own phone", "b2 cold phone", "b2 own phone", "chest cold phone",
            "e cold other", "e cold phone",
        ]
        #expect(told == expected)
        let part = losses.cuts(listedMax: 3) { $0.text != "a" }
        #expect(part.listed.map(\.series.device.text) == ["b1", "b1", "b2"])
        #expect(part.count == 7)
    }

    @Test func weeksAgreeWithRangeSets() {
        var random = SeededGenerator(seed: 1)
        func spans() -> [Range<Int>] {
            (0..<random.next() % 5).map { _ in
                let start = Int(random.next() % 30)
                return start..<start + Int(random.next() % 8)
            }
        }
        func text(_ set: RangeSet<Int>) -> String {
            set.ranges.map { "\($0.lowerBound)-\($0.upperBound)" }.joined(separator: " ")
        }
        for _ in 0..<500 {
            let (one, other) = (spans(), spans())
            #expect(Week(one).union(Week(other)).stored == text(RangeSet(one + other)))
            #expect(Week(one).subtracting(Week(other)).stored == text(RangeSet(one).subtracting(RangeSet(other))))
            #expect(Week(stored: Week(one).stored) == Week(one))
        }
        #expect(Week(stored: "7-9 x-3 5-4 -2 3- 1-99999999999999999999 0-1").stored == "0-1 7-9")
    }
}
