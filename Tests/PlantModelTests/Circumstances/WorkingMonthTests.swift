import Alerting
import Depth
import Plant
import Ports
import Simulation
import Telemetry
import Testing

/// Defrosts, nights, holidays and stops raise no limit's alarm, and each fault reaches the phone on duty, while the node restarts.
@Suite(.tags(.seeded)) struct WorkingMonthTests {
    /// After this many minutes, the last message of a fault has gone out.
    private static let aftermath = 20

    @Test func onlyFaultsRing() throws {
        let (seeds, days) = (Depth.seeds(quick: 2, deep: 2), Depth.choose(quick: 3, deep: 30))
        for seed in seeds {
            let wrong = try Self.live(days: days, seed: seed)
            #expect(wrong == [], "seed \(seed)")
        }
    }

    /// A heater that sends only changes fails until the stop, and the node restarts in the night.
    @Test func aFaultThatRanIntoAStopIsNotToldAgain() throws { #expect(try Self.live(days: 2, seed: 9_002) == []) }

    /// The heater is only unusual during the early turn, and breaks its limit after that.
    @Test func whoHasGoneOffDutyDoesNotHearThatItIsWorse() throws { #expect(try Self.live(days: 2, seed: 9_101) == []) }

    /// The room sends only changes, and stays cold from the afternoon to the next morning.
    @Test func theEndOfAFaultThatRanIntoTheNightRingsNoPhone() throws {
        #expect(try Self.live(days: 2, seed: 9_112) == [])
    }

    @Test func aLimitWithoutItsClausesIsFound() throws {
        let plain = WorkingMonth.limits.map { $0.with(LimitClauses(kind: $0.clauses.kind)) }
        #expect(try Self.live(days: 0, seed: 1, plain).contains { $0.contains("without a fault") })
    }

    private static func start(_ limits: [AlarmLimit], sendsChanges: Bool) throws -> YearWorld {
        var draft = PlantDraft(of: PlantState([]), by: nil, at: WorkingMonth.start)
        for (device, place) in WorkingMonth.places {
            draft.name(.place, place, of: device)
            for turn in ["early", "late"] { draft.phone("\(place)-\(turn)", "only place \(place)") }
            let early = Rota.Turn([place + "-early"], hours: LimitHours(WorkingMonth.earlyHours))
            try draft.setRota(of: place, turns: [Rota.Turn([place + "-late"]), early], wait: nil)
            // A sender of changes may be quiet for a weekend.
            for metric in sendsChanges ? ["t", "defrost", "flow"] : [] {
                draft.name(.holdsFor(Metric(unchecked: metric)), "3d", of: device)
            }
        }
        for shop in ["north", "south"] { draft.name(.kind, "Freezer", of: shop) }
        let holiday = try #require(PlaceCalendar.Holiday(WorkingMonth.holiday))
        try draft.setCalendar(of: "Office", open: LimitHours(WorkingMonth.officeHours), holidays: [holiday])
        for limit in limits { draft.set(limit) }
        let world = YearWorld(at: WorkingMonth.start, YearWorld.Habits.allCases[sendsChanges ? 1 : 0])
        world.follow(draft.plant, Audience().following(draft.plant).adding(receiversOf: draft.plant), hasStore: true)
        return world
    }

    /// - Returns: What went wrong.
    private static func live(days: Int, seed: UInt64, _ limits: [AlarmLimit] = WorkingMonth.limits) throws -> [String] {
        let (month, world) = (WorkingMonth(days: days, seed: seed), try start(limits, sendsChanges: seed % 2 == 0))
        var (random, wrong, rung) = (SeededGenerator(seed: ~seed), [String](), Set<Int>())
        for minute in 0..<max(60, days * 1_440) {
            world.values = month.values(at: minute + 1)
            world.run(until: WorkingMonth.start.advanced(byMicroseconds: Int64(minute + 1) * WorkingMonth.minute))
            if random.next() % 200 == 0 { world.restart() }
            for message in exchange(&world.messages, with: []) where message.alert.what == .limit {
                let device = message.alert.episode.series.device.text
                let own = month.faults.firstIndex {
                    $0.device == device && $0.minutes.lowerBound <= minute && minute < $0.minutes.upperBound + aftermath
                }
                let words = "\(message.ending.map { "\($0)" } ?? "the start") of \(device) in minute \(minute)"
                // An end goes to all who were told.
                let times = message.ending == nil ? [minute, minute + 1] : [0, 300]
                if !times.map({ WorkingMonth.phone(of: device, at: $0) }).contains(message.phone) {
                    wrong.append("\(words) goes to \(message.phone)")
                }
                if let own, message.ending == nil { rung.insert(own) }
                if own == nil, message.ending == nil { wrong.append("\(words) comes without a fault") }
                if let own, message.ending == .recovered, month.faults[own].minutes.contains(minute + 1) {
                    wrong.append("\(words) comes while the fault lasts")
                }
            }
        }
        return wrong + world.findings
            + month.faults.indices.filter { !rung.contains($0) }.map { "\(month.faults[$0]) is untold" }
    }
}
