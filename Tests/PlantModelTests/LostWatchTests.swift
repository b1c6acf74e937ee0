import Alerting
import Plant
import PlantKit
import Ports
import Telemetry
import Testing

@Suite struct LostWatchTests {
    private typealias Act = (loses: [String], isPurpose: Bool, edit: @Sendable (inout PlantDraft) -> Void)

    private static let air = ProtectedShop.air
    private static let acts: [Act] = [
        (["no_limit cold"], false, { $0.name(.place, "Yard") }),
        ([], true, { $0.name(.place, "cellar/North") }),
        (["no_limit cold"], false, { $0.name(.valid(air), "-40 to -15") }),
        ([], true, { $0.name(.valid(air), "-40 to 40") }),
        (["idle_limit cold"], true, { $0.name(.role(air), "dropped") }),
        (["idle_limit cold"], true, { $0.name(.roleRule(air), "dropped", of: "ch*") }),
        (["idle_limit cold"], false, { $0.name(.presetRole(air), "dropped") }),
        (["no_limit cold"], true, { $0.limit("cold", place: "Yard") }),
        (["no_limit cold"], true, { $0.remove(FactKey(AlarmLimit.kind, "cold")) }),
        ([], true, { $0.limit("early", place: "Yard") }),
        (["nobody phone mon 00:00-06:00 sun 22:00-24:00"], true, { $0.phone("phone", "sun night: nothing") }),
        (["nobody phone 00:00-24:00"], true, { $0.remove(FactKey("receiver", "phone")) }),
        (["nobody phone 00:00-24:00"], true, { $0.set(Mute(scope: .init(), since: .epoch, until: nil, reason: "")) }),
    ]

    @Test(arguments: acts.indices, [false, true])
    func aLossIsToldAndRingsWithoutConsent(index: Int, isAccepted: Bool) {
        for age in [0, 1, 12] {
            var shop = ProtectedShop()
            let act = Self.acts[index]
            shop.wait(age)
            #expect(shop.request(accepting: isAccepted, act.edit) == act.loses)
            #expect(shop.wait().count == (isAccepted || act.isPurpose ? 0 : 1))
        }
    }

    /// An import has an author, and an announcement has none.
    @Test(arguments: acts.indices, [nil, "anna"])
    func aWatchThatNoInventoryHasSeenRingsToo(index: Int, author: String?) async throws {
        var shop = ProtectedShop()
        let (node, act) = (BareNode(MemoryPlant()), Self.acts[index])
        await node.book.take(PlantParcel(shop.plant.facts.all))
        await node.book.review(
            with: PlantReview.unattended(
                hearing: { [shop] in shop.hearing($0) }, inventory: { [shop] _ in shop.inventory }))
        shop.plant = try await node.change(by: author, act.edit).plant
        let troubles = shop.wait()
        #expect(troubles.count == (act.isPurpose ? 0 : 1))
        #expect(shop.wait(seen: troubles) == [])
        #expect(try await node.changes(ChangeQuery(limit: 9)).flatMap(\.edits).allSatisfy { $0.key.kind != "watch" })
    }

    @Test func aDerivedSeriesLosesItsWatchWithAnOperandOrItsFormula() throws {
        var shop = ProtectedShop()
        let raw = Metric(unchecked: "raw")
        let formula = try #require(Formula(.sum, of: [raw]))
        shop.write { $0.name(.formula(Self.air), formula.text) }
        #expect(shop.request { $0.name(.role(raw), "dropped") } == ["idle_limit cold"])
        #expect(shop.wait().count == 1)
        #expect(shop.request { $0.name(.role(raw), "stored") } == [])
        #expect(shop.wait() == [])
        #expect(shop.request { $0.name(.formula(Self.air), "") } == ["idle_limit cold"])
    }

    @Test(arguments: [false, true], [false, true])
    func aRemovedFormulaLeavesItsLimitIdleUntilItIsFed(isUndone: Bool, isSent: Bool) throws {
        var shop = ProtectedShop()
        func faults() -> [Bool] {
            Protection(shop.plant, hearing: shop.hearing(shop.plant)).gaps(in: shop.inventory) { _ in true }.map(
                \.isFault)
        }
        let formula = try #require(Formula(.sum, of: [Metric(unchecked: "raw")]))
        let entry = NameEntry(ProtectedShop.chest, .formula(Self.air), formula.text)
        shop.write { $0.set(entry) }
        shop.wait()
        #expect(faults() == [])
        shop.request { if isUndone { _ = $0.remove(entry.key) } else { $0.name(entry.field, "") } }
        shop.report("chest")
        shop.plant = PlantState(shop.plant.facts.all)
        #expect(faults() == [true], "a result that was under way proves nothing")
        #expect(shop.wait() == [])
        if isSent {
            shop.inventory.add(ProtectedShop.chest, [Self.air], lastHeard: Instant(microseconds: 600_000_000))
        } else {
            shop.write { $0.set(entry) }
        }
        #expect(faults() == [])
    }

    @Test func aFirstAnnouncementNeedsNoInventory() {
        var shop = ProtectedShop()
        let draft = shop.write { $0.label(["box"], [.name: "Box", .place: "Yard", .unit(Self.air): "K"]) }
        #expect(DraftLosses(draft, hearing: shop.hearing).devices == [])
    }

    @Test(arguments: [false, true])
    func anAlarmOutlastsARestartAndEndsWithTheLoss(isInventoryWhole: Bool) {
        var shop = ProtectedShop()
        shop.wait()
        shop.write { $0.name(.place, "Yard") }
        let troubles = shop.wait()
        #expect(troubles.first?.words.hasPrefix("The limit cold no longer guards Yard · chest · air") == true)
        shop.watch = LossWatch()
        if !isInventoryWhole { shop.inventory = Inventory(isWhole: false) }
        #expect(shop.wait(1) == troubles)
        shop.write { $0.name(.place, "Cellar") }
        #expect(shop.wait(1) == [])
    }

    @Test func seenAcceptsOnlyTheLossesOfThatAlarm() {
        var shop = ProtectedShop()
        shop.request { $0.name(.place, "Yard") }
        let first = shop.wait(13)
        // The watch's inventory does not have this device yet.
        shop.report("box")
        shop.request { $0.name(.place, "Cellar", of: "box") }
        shop.request { $0.name(.place, "Yard", of: "box") }
        #expect(shop.wait(seen: first).map { $0.words.contains("chest") } == [false])
        shop.watch = LossWatch()
        #expect(shop.wait().count == 1)
        shop.inventory = Inventory()
        #expect(shop.wait() == [])
        #expect(shop.plant.facts.count(of: "watch").present == 0)
    }

    @Test(arguments: ["air", "TempC"], [0, 12])
    func aReplacementMustSendTheGuardedMetric(metric: String, age: Int) throws {
        var shop = ProtectedShop()
        shop.write {
            $0.set(AlarmLimit(id: "cold", metric: Self.air, devices: GlobPattern("chest"), low: nil, high: 8))
        }
        shop.wait(age)
        #expect(
            try shop.request {
                try Replacement(ProtectedShop.chest, by: DeviceID(unchecked: "new")).enter(in: &$0, seeing: [])
            } == [])
        #expect(shop.wait() == [])
        shop.inventory = Inventory()
        shop.report("new", metric)
        #expect(shop.wait().count == (metric == "air" ? 0 : 1))
    }

    @Test func flagsFollowAPlaceAndOtherFlagsAreALoss() throws {
        var shop = ProtectedShop()
        let rule = try #require(AlertRule("sun: only place Cellar", receivers: ["sun"]))
        shop.flags = Audience(targets: [AlertTarget(id: "1", label: "", name: "sun")], rules: [rule])
        shop.flags.filter.places = [Place("Cellar")]
        shop.wait()
        #expect(try shop.request { try $0.move(place: PlaceTree($0.plant).all[0].id, to: "Basement") } == [])
        #expect(shop.wait() == [])
        (shop.flags, shop.watch, shop.isStoreAway) = (Audience(), LossWatch(), true)
        let troubles = shop.wait()
        #expect(troubles.map { $0.words.hasPrefix("The receiver sun no") } == [true])
        #expect(shop.wait() == troubles)
    }

    @Test(arguments: [AlarmPriority.medium, .high], ["only place Yard", "only place Cellar"])
    func theFallbackGetsOnlyHighAlarmsThatNobodyTakes(priority: AlarmPriority, rule: String) {
        var shop = ProtectedShop()
        shop.write {
            $0.limit("cold", place: nil, priority)
            $0.phone("phone", rule)
            $0.phone("boss", "nothing")
            $0.set(Fallback(receiver: "boss"))
        }
        let (plant, isTaken) = (shop.plant, rule.hasSuffix("Cellar"))
        let gaps = Protection(plant, hearing: shop.hearing(plant)).gaps(in: shop.inventory) { _ in true }
        #expect(gaps.map(\.isFault) == (isTaken ? [] : [priority != .high]))
        for case .nobody(_, _, _, let fallback) in gaps { #expect(fallback == (priority == .high ? "boss" : nil)) }
        var settings = AlertSettings(targets: [], node: "n")
        settings.audience = shop.flags.following(plant).adding(receiversOf: plant)
        let episode = AnomalyEpisode(
            id: "e", kind: .anomaly, series: Series(device: ProtectedShop.chest, metric: Self.air), start: .epoch,
            peak: .epoch, end: nil, score: 1, value: 2, reason: "r", model: .none)
        var alert = Alert(episode, fate: .told)
        alert.priority = priority
        let plan = DeliveryPlan(Alarm(alert), conversations: [:], settings: settings, names: plant.names, at: .epoch)
        #expect(plan.isUntaken == (!isTaken && priority == .high))
        #expect(plan.statuses.map { $0.state == .waiting } == [plan.isUntaken, isTaken])
        #expect(shop.request { $0.phone("other", "only place Cellar") } == [])
    }

    @Test func aLargePlantRecordsANewSeriesAtOnce() {
        var shop = ProtectedShop()
        for number in 0..<2_000 { shop.report("d\(number)") }
        shop.write { $0.name(.place, "Cellar", of: "box") }
        shop.wait(5)
        #expect(shop.listsCount == 1)
        shop.report("box")
        shop.wait(1)
        shop.write { $0.name(.place, "Yard", of: "box") }
        #expect(shop.wait(1).count == 1)
        // The box is no longer in the place of the limit, and still its alarm ends with that limit.
        shop.wait(3)
        let count = shop.pagesCount
        shop.write { $0.remove(FactKey(AlarmLimit.kind, "cold")) }
        #expect(shop.wait(1) == [])
        #expect(shop.pagesCount - count <= 2)
    }

    @Test func aQuietPlantAndASmallEditCostLittle() {
        var shop = ProtectedShop()
        for number in 0..<2_000 { shop.report("d\(number)") }
        shop.wait(1)
        let count = shop.pagesCount
        shop.wait(10)
        #expect(shop.pagesCount == count)
        #expect(shop.plant.facts.count(of: "watch").present == 1)
        let draft = shop.write { $0.name(.place, "Yard") }
        #expect(DraftLosses(draft, hearing: shop.hearing).devices == [ProtectedShop.chest])
        #expect(shop.wait().count == 1)
        #expect(shop.pagesCount - count <= 2)
    }

    @Test(arguments: 0..<6) func otherFlagsEndAWatchThatIsOnNoRecord(index: Int) throws {
        var shop = ProtectedShop()
        shop.flags.targets = [AlertTarget(id: "1", label: "", name: "sun")]
        shop.write { [old = shop.flags.asFlags] in $0.set(old) }
        switch index {
        case 0: shop.flags.targets.append(AlertTarget(id: "2", label: "", name: "more"))
        case 1: shop.flags.targets = []
        case 2: shop.flags.rules = [try #require(AlertRule("sun: only low", receivers: ["sun"]))]
        case 3: shop.flags.filter.types = [GlobPattern("door")]
        case 4: shop.flags.filter.devices = [GlobPattern("box*")]
        default: shop.flags.filter.places = [Place("Yard")]
        }
        #expect(Audience(shop.flags.asFlags).asFlags == shop.flags.asFlags)
        shop.reviewLate()
        let troubles = shop.wait()
        #expect(troubles.count == min(index, 1))
        shop.wait(seen: troubles)
        shop.reviewLate()
        #expect(shop.wait() == [])
    }

    @Test(arguments: acts.indices) func aWriteOfAnEarlierReleaseRingsWhateverTheWatchsAge(index: Int) {
        let counts = [0, 12].map { age in
            var shop = ProtectedShop()
            shop.wait(age)
            let edits = shop.write(Self.acts[index].edit).edits
            if age == 0, let former = OverwrittenValues(by: edits, sequence: 70) { shop.write { $0.set(former) } }
            shop.reviewLate()
            #expect(FormerSettings(in: shop.plant, own: nil).isEmpty)
            return shop.wait().count
        }
        #expect(counts[0] == counts[1] && (counts[0] == 1 || Self.acts[index].isPurpose))
    }
}
