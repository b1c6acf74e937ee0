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

    @Test mutating func neighboursThatOneChangeTreatsDifferentlyLoseTheirOwn() {
        shop.write { $0.limit("yard", place: "Yard") }
        let draft = shop.write {
            $0.name(.place, "cellar", of: "a")
            for device in ["b1", "e"] { $0.name(.place, "Yard", of: device) }
            $0.name(.role(ProtectedShop.air), "dropped", of: "c")
            let scope = Mute.Scope(device: DeviceID(unchecked: "d"), metric: nil)
            $0.set(Mute(scope: scope, since: .epoch, until: nil, reason: ""))
            $0.set([FactKey("unknown kind", ""): FactValue([("a", "b")])])
        }
        var search = DraftLosses(draft, hearing: shop.hearing)
        let told = search.find(in: shop.inventory).map { "\($0.series.device) \($0.cuts[0].what.rawValue)" }
        #expect(told == ["b1 no_limit", "c idle_limit", "d nobody", "e no_limit"])
    }

    @Test mutating func aLimitCountsEachOfItsSeries() {
        shop.write {
            $0.set(AlarmLimit(id: "own", metric: ProtectedShop.air, devices: GlobPattern("b*"), low: nil, high: 0))
            $0.limit("all", place: nil)
            $0.name(.place, "cellar", of: "c")
            $0.name(.place, "Yard", of: "d")
        }
        let metrics = ["air", "door"].map {
            LatestMetric(metric: Metric(unchecked: $0), value: 0, verdict: .unscored, time: .epoch, isSilent: false)
        }
        let devices = shop.inventory.sortedDevices.map {
            LatestDevice(device: $0, time: .epoch, isSilent: false, metrics: metrics)
        }
        let counts = shop.plant.coveredCounts(in: [LatestAnswer(devices: devices, missing: [])])
        #expect(counts == ["all": 7, "cold": 6, "own": 2])
    }

    @Test mutating func consentChangesOnlyItsOwnEntriesOnRecord() {
        shop.write {
            $0.name(.name, "Ice", of: "e")
            $0.phone("other", "only device Ice")
        }
        shop.wait()
        shop.request { $0.phone("phone", "22:00-06:00: nothing") }
        let record = shop.plant.facts.all(of: "watch").map(\.value)
        #expect(record.flatMap { $0.list("device_id") }.sorted() == ["a", "b1", "b2", "c", "chest", "d", "e"])
        for page in record {
            let hours = page["device_id"] == "e" ? "0-10080" : "360-1320*7"
            #expect(page.list("anybody") == [hours, hours] && page.list("hours").last == "360-1320*7")
        }
        shop.watch = LossWatch()
        #expect(shop.wait().isEmpty)
        shop.write { $0.phone("phone", "sun: nothing") }
        #expect(shop.wait().count == 1)
    }

    @Test func aValueIsCutOnlyBeforeWholeNames() {
        let sections = [FactValue([("a", "x\nb=y\\"), ("ab", "b=")]), FactValue([("b", "")]), FactValue([("a", "ä")])]
        let whole = FactValue(joining: [FactValue([("c", "")]), .removed] + sections)
        #expect(whole.members.map(\.name) == ["c", "a", "ab", "b", "a"])
        let found = whole.sections(startingAt: ["a", "b"])
        #expect(found.map(\.name) == ["a", "b", "a"] && found.map(\.value) == sections)
        #expect(FactValue.removed.sections(startingAt: ["a"]).isEmpty)
    }

    @Test func dailyHoursAreStoredOnce() {
        let nights = Week([0..<360, 1_320..<1_800, 2_760..<3_240, 4_200..<4_680, 7_080..<7_560])
        #expect(nights.stored == "0-360 1320-1800*3 7080-7560" && Week(stored: nights.stored) == nights)
        #expect(Week(stored: "1380-1440*999999999999999999").texts == ["23:00-24:00"])
        let far = "20-9223372036854775799"
        #expect(Week(stored: "* 1*2-3 4-5*0 6-7* 8-9*x \(far)*7").stored == "4-5 6-7 8-9 \(far)")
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
