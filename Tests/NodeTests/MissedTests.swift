import Core
import Detection
import Distributed
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node
@testable import Pipeline

/// Stored readings of a series that its owner has missed.
@Suite(.timeLimit(.minutes(5))) struct MissedTests {
    private let store = MemoryStore()
    private let series = DeriverTests.series("a")
    private let now = SystemClock().instant

    private func time(ago: Int64) -> Instant { now.advanced(byMicroseconds: -ago * 1_000_000) }
    private var spansCount: Int { store.content.withLock { $0.unscored.count } }
    private func state(on owner: isolated Scoring) -> SeriesState? { owner.slot(of: series.device).series?[series] }

    private func put(_ value: Double, ago: Int64, _ verdict: Verdict = .unscored) {
        let time = time(ago: ago)
        store.content.withLock {
            $0.readings[Reading(series: series, time: time, value: value)] = verdict
            if verdict == .unscored { $0.unscored = [UnscoredSpan(id: 1, series, times: time...time, revision: 1)] }
        }
    }

    /// Gives the owner its slot 100 s ago, with a value of 1 from 200 s ago.
    private func inherit(on owner: isolated Scoring, hasRow: Bool = true) {
        let row = LatestRow(
            series: series, time: time(ago: 200), value: 1, verdict: .learning, lastHeard: time(ago: 200),
            usualInterval: 0, state: [])
        let then = owner.clock.moment.advanced(byMicroseconds: -100_000_000)
        for event in [SlotCore.Event.owned(from: nil), .warmed(hasRow ? [row] : [], [])] {
            _ = owner.slots[Int(Slot(of: series.device).number)].handle(event, now: then, models: &owner.models)
        }
    }

    /// Has the owner score a reading at its receipt, and stores it.
    private func hear(_ value: Double, ago: Int64, ahead: Int64 = 0, on owner: isolated Scoring) {
        let slot = Slot(of: series.device)
        var call = ScoreCall(origin: LogID(high: 1, low: UInt64(ago)), writer: WriterID(1), number: CallNumber(1))
        let number = call.add(series: [series])
        call.append(
            slot: slot, series: number, time: time(ago: ago - ahead), value: value, receivedAt: time(ago: ago),
            position: .start)
        let then = owner.clock.moment.advanced(byMicroseconds: -ago * 1_000_000)
        _ = owner.slots[Int(slot.number)].handle(
            .score(SlotCore.Ticket(1), call, call.parts[0]), now: then, models: &owner.models)
        put(value, ago: ago - ahead, .learning)
    }

    @Test(arguments: [(10, 7.0), (300, 1), (-290, 1)])
    func anUnscoredReadingIsShownOnceItIsTheNewest(ago: Int64, shown: Double) async {
        put(7, ago: ago)
        let value = await DeriverTests.scoring(on: store).whenLocal { owner in
            var search = MissedSearch()
            await search.look(on: owner, isRound: false)
            #expect(spansCount == 1, "the slot is another node's")
            inherit(on: owner)
            await search.look(on: owner, isRound: false)
            return state(on: owner)?.value
        }
        #expect(value == shown && spansCount == 0)
    }

    /// The search for the start of a breach reads the hour before it too.
    @Test(arguments: [(200, 7.0, 200), (300, 1, 3_900), (90_000, 1, 200)])
    func anOvertakenBreachOfTheLastDayIsLookedAt(ago: Int64, shown: Double, searchedAgo: Int64) async {
        put(7, ago: ago)
        await DeriverTests.scoring(on: store).whenLocal { owner in
            let limit = AlarmLimit(
                id: "a", metric: series.metric, devices: .all, low: nil, high: 5, patience: 0, priority: .high)
            owner.models.limits = LimitIndex([limit])
            inherit(on: owner)
            var search = MissedSearch()
            await search.look(on: owner, isRound: false)
            #expect(state(on: owner)?.value == shown)
            let later = owner.clock.moment.advanced(byMicroseconds: 60_000_000)
            let news = owner.slots[Int(Slot(of: series.device).number)].takeFaults(
                later, noticed: time(ago: -60), limits: LimitIndex([limit]))
            #expect(news.quiet[series].map { now.microseconds(since: $0) / 1_000_000 } == searchedAgo)
        }
    }

    @Test(arguments: [false, true]) func aBackdatedReadingHoldsUntilALaterOne(hasLater: Bool) async {
        let reading = Reading(series: series, time: time(ago: 900_000), value: 7)
        store.content.withLock { $0.backdated = [BackdatedReading(reading, step: time(ago: 150), wasFollowed: true)] }
        put(7, ago: 900_000, .learning)
        if hasLater { put(3, ago: 120, .learning) }
        let value = await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            var search = MissedSearch()
            await search.look(on: owner, isRound: false)
            return state(on: owner)?.value
        }
        #expect(value == (hasLater ? 3 : 7) && store.content.withLock { $0.backdated.isEmpty })
    }

    @Test func aReadingFromTheFutureComesUpAgainAtItsTime() async {
        let listed = ListedSeries(id: 1, series, readingsCount: 2, firstSeen: .epoch, lastHeard: .epoch)
        let counts = await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            var roll = RollCall()
            _ = roll.due(among: owner.slots.statuses, isRound: true, now: owner.clock.moment)
            return [0, -289, -291, -292].map(time(ago:)).map { wall in
                let asked = roll.call([listed], in: owner.slot(of: series.device), now: owner.clock.moment, at: wall)
                for question in asked { roll.settle(question, first: time(ago: -290), at: wall) }
                return asked.count
            }
        }
        #expect(counts == [1, 0, 1, 0])
    }

    /// A keeper is slow, or an owner behind a partition has scored the reading. It is stored before the look with this number.
    @Test(arguments: [0, 1, 4], [false, true])
    func anotherOwnersReadingIsFoundWheneverItIsStored(storedAt: Int, wasHeard: Bool) async {
        let values = await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            if wasHeard { hear(1, ago: 90, on: owner) } else { put(1, ago: 200, .learning) }
            var (search, values) = (MissedSearch(), [Double]())
            if wasHeard { await search.look(on: owner) }
            for look in 0..<6 {
                if look == storedAt { put(7, ago: 50, .learning) }
                await search.look(on: owner)
                values.append(state(on: owner)?.value ?? 0)
            }
            return values
        }
        #expect(values == (0..<6).map { $0 < storedAt ? 1 : 7 })
    }

    @Test func readingsThatTheOwnerHeardCostNoSearchAndHideNoOther() async {
        await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            var search = MissedSearch()
            for ago: Int64 in [90, 80, 70, 60] {
                hear(2, ago: ago, on: owner)
                if ago == 60 { put(7, ago: 50, .learning) }
                for _ in 0..<2 { await search.look(on: owner) }
                #expect(store.content.withLock { $0.searchedCount } == (ago == 60 ? 2 : 1))
            }
            #expect(state(on: owner)?.value == 7)
        }
    }

    @Test(arguments: [30, 290], [true, false])
    func theReadingOfAClockThatWasFastDoesNotReturn(ahead: Int64, looksBetween: Bool) async {
        await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            var search = MissedSearch()
            hear(9, ago: 90, ahead: 30, on: owner)
            hear(9, ago: 89, ahead: ahead, on: owner)
            if looksBetween { await search.look(on: owner) }
            hear(2, ago: 80, on: owner)
            for _ in 0..<3 { await search.look(on: owner) }
            #expect(state(on: owner)?.value == 2)
        }
    }

    /// The device was last heard 9,000 s ago. Its saved reading, if any, is from 20,000 s ago.
    @Test(arguments: [
        (Verdict.unscored, 10, false, true), (.learning, 101, false, true), (.learning, 8_900, false, false),
        (.unscored, 9_500, false, true), (.learning, 9_500, true, true), (.learning, 20_000, true, false),
    ])
    func aRetiredDeviceReturnsWithANewReading(verdict: Verdict, ago: Int64, isSaved: Bool, returns: Bool) async {
        var row = DeviceRow(
            device: series.device, metrics: [series.metric], firstSeen: .epoch, lastHeard: time(ago: 9_000),
            isHidden: true, readings: 1)
        row.isRetired = true
        let last = LatestRow(
            series: series, time: time(ago: 20_000), value: 1, verdict: .learning, lastHeard: row.lastHeard,
            usualInterval: 0, state: [])
        store.content.withLock { ($0.devices[series.device], $0.latest[series]) = (row, isSaved ? last : nil) }
        put(7, ago: ago, verdict)
        await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner, hasRow: false)
            var search = MissedSearch()
            await search.look(on: owner)
            await owner.flush()
        }
        let saved = store.content.withLock { $0.latest[series] }
        #expect(returns ? saved?.value == 7 && saved?.isHeard == true : saved == (isSaved ? last : nil))
    }

    /// No span tells of the readings, as after a commit of 0.3 or of an owner behind a partition.
    @Test func aRunningNodeShowsWhatOthersHaveStored() async throws {
        let all = ["x", "y", "z"].map { Series(device: DeviceID(unchecked: $0), metric: series.metric) }
        try await NodeTests().withNode(store: store) { node in
            func shown(_ query: LatestQuery = NodeTests.all) async -> [Double] {
                await node.readings.latest(query).devices.flatMap(\.metrics).map(\.value)
            }
            let readings = all.map { Reading(series: $0, time: time(ago: 2), value: 1) }
            try await node.intake.accept(ReadingBatch(receivedAt: now, readings: readings))
            try await until { await node.status.cluster().ledger.stored == 3 }
            #expect(await shown() == [1, 1, 1])
            store.content.withLock {
                $0.readings[Reading(series: all[0], time: now, value: 7)] = .unscored
                $0.readings[Reading(series: all[1], time: now, value: 8)] = .learning
            }
            try await until { await shown() == [7, 8, 1] }
            store.content.withLock { $0.isAway = true }
            for unknown in [0, 300] {
                var some = NodeTests.all
                some.devices = Set(all.dropFirst().map(\.device) + (0..<unknown).map { DeviceID(unchecked: "\($0)") })
                #expect(await shown(some) == [8, 1])
            }
            store.content.withLock { $0.isAway = false }
        }
    }

    @Test func aPeerIsAskedAboutEachOfSeveralDevices() async throws {
        var query = LatestQuery()
        (query.devices, query.limit) = (Set(["c", "a", "b"].map { DeviceID(unchecked: $0) }), 2)
        let reply = try await LatestCall(query: query).wholeReply { call in
            let row = LatestDevice(device: try #require(call.query.device), time: .epoch, isSilent: false, metrics: [])
            return LatestReply(devices: [row], warm: SlotSet([Slot(of: row.device)]), version: 1, validFor: 0)
        }
        #expect(reply.devices.map(\.device.text) == ["a", "b"] && reply.warm.slots == query.slots)
    }

    /// The first is older than the state, the second went to an owner that died, and the third is a stray's.
    @Test(arguments: [(Verdict.unscored, 300, true), (.learning, 101, true), (.learning, 10, false)])
    func aMissedOperandGivesItsResult(verdict: Verdict, ago: Int64, hasRow: Bool) async throws {
        put(7, ago: ago, verdict)
        let rows = await DeriverTests.scoring(on: store).whenLocal { owner in
            owner.use(DeriverTests.names)
            inherit(on: owner, hasRow: hasRow)
            var search = MissedSearch()
            for _ in 0..<2 { await search.look(on: owner) }
            return owner.deriving.queue.takeLate()
        }
        let time = time(ago: ago)
        let bench = DeriverTests.Bench {
            $0.stored = [series, DeriverTests.series("b")].map { Reading(series: $0, time: time, value: 7) }
        }
        await bench.join.derive(try #require(rows), [:])
        #expect(bench.logged == [Reading(series: DeriverTests.sum, time: time, value: 14)])
        #expect(rows?.live.count == 1, "history would raise no alarm")
    }

    @Test func aSpanStaysUntilItsRowsAreKept() async throws {
        put(7, ago: 10)
        await DeriverTests.scoring(on: store).whenLocal { owner in
            owner.use(DeriverTests.names)
            inherit(on: owner)
            var search = MissedSearch()
            for isKept in [false, true] {
                await search.look(on: owner)
                #expect(spansCount == 1)
                let rows = owner.deriving.queue.takeLate()
                owner.deriving.queue.finishLate(refused: isKept ? nil : rows)
            }
            await search.look(on: owner)
        }
        #expect(spansCount == 0)
    }
}
