import Core
import Detection
import Ports
import Telemetry
import Testing

/// The faults that an owner records for watched series. Times are in seconds.
@Suite struct FaultTests {
    private struct Owner {
        var slot = SlotCore(slot: SlotBench.slot)
        var models = ModelRegistry()
        var now: Int64 = 0
        /// The wall clock minus `now`.
        var offset: Int64 = 1_800_000_000
        var faults: [AnomalyEpisode] = []
        var silences: [Silence] = []
        var quiet: [Series: Instant] = [:]
        private var count: UInt64 = 0

        init(for patience: Int64, rows: [LatestRow] = []) {
            models.limits = LimitIndex([
                AlarmLimit(id: "l", metric: Metric(unchecked: "t*"), low: nil, high: 8, patience: patience * 1_000_000)
            ])
            for event in [SlotCore.Event.owned(from: nil), .warmed(rows, [])] {
                _ = slot.handle(event, now: moment, models: &models)
            }
        }

        var moment: Moment { Moment(microseconds: now * 1_000_000) }
        func time(ago: Int64 = 0) -> Instant { Instant(microseconds: (now + offset - ago) * 1_000_000) }

        @discardableResult
        mutating func hear(_ value: Double, _ metric: String = "t", ago: Int64 = 0, isHistory: Bool = false) -> Verdict?
        {
            count += 1
            var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(1), number: CallNumber(count))
            let place = call.add(series: [Series(device: SlotBench.device, metric: Metric(unchecked: metric))])
            call.append(
                slot: slot.slot, series: place, time: time(ago: ago), value: value, receivedAt: time(),
                position: LogPosition(count))
            if isHistory { call.markAsHistory(0) }
            call.arrivedAt = time()
            return SlotBench.verdicts(
                slot.handle(.score(.init(count), call, call.parts[0]), now: moment, models: &models)
            ).first
        }

        mutating func wait(_ seconds: Int64) {
            for _ in 0..<seconds {
                now += 1
                silences += slot.takeSilences(moment, noticed: time(), atMost: 9)
                let news = slot.takeFaults(moment, noticed: time(), limits: models.limits)
                faults += news.faults
                quiet.merge(news.quiet) { $1 }
            }
        }

        /// The owner after a restart that took so long.
        mutating func restarted(after seconds: Int64, for patience: Int64) -> Owner {
            var next = Owner(for: patience, rows: slot.takeChanged(atMost: 9))
            next.offset = offset + now + seconds
            return next
        }
    }

    @Test(arguments: [(59, 0), (61, 1)]) func aValueHoldsUntilTheNextReading(seconds: Int64, count: Int) {
        var owner = Owner(for: 60)
        owner.hear(4)
        owner.wait(3_600)
        let opened = owner.time()
        owner.hear(9)
        owner.wait(seconds)
        #expect(owner.faults.map(\.limitSince) == Array(repeating: opened, count: count))
        owner.hear(4)
        owner.wait(120)
        #expect(owner.faults.count == count)
    }

    @Test func theTimerOutlastsARestart() {
        var owner = Owner(for: 600)
        owner.hear(9)
        owner.wait(300)
        var next = owner.restarted(after: 200, for: 600)
        next.wait(99)
        #expect(next.faults == [])
        next.wait(2)
        #expect(next.faults.count == 1)
    }

    /// A gateway that was offline sends its backlog at once, before or after a present reading.
    @Test(arguments: [false, true], [false, true]) func aBacklogIsJudgedByItsTimes(isLate: Bool, isMarked: Bool) {
        var owner = Owner(for: 60)
        owner.hear(4)
        owner.wait(4_000)
        if isLate { owner.hear(4) }
        let broken = owner.time(ago: 2_000)
        for (ago, value) in [(3_000, 9.0), (2_990, 4), (2_000, 9), (1_700, 4)] as [(Int64, Double)] {
            owner.hear(value, ago: ago, isHistory: isMarked)
        }
        owner.wait(120)
        #expect(owner.faults.map(\.limitSince) == [broken])
    }

    /// The door's "closed" came in time, and its "open" is replayed later.
    @Test(arguments: [(30, 0), (300, 1)]) func aLateValueHasHeldUntilTheNextStoredOne(open: Int64, count: Int) throws {
        var owner = Owner(for: 60)
        owner.hear(4)
        owner.wait(1_000)
        let closed = HistoryPoint(time: owner.time(), value: 4, score: 0, result: .normal)
        owner.hear(4)
        owner.hear(9, ago: open)
        owner.wait(40)
        let (series, after) = try #require(owner.quiet.first)
        var models = owner.models
        let (now, wall) = (owner.moment, owner.time())
        _ = owner.slot.catchUp(series, after: after, [closed], now: now, at: wall, models: &models)
        owner.wait(40)
        #expect(owner.faults.count == count && owner.quiet[series] == closed.time)
    }

    @Test func theLastValueOfABacklogHasHeldSinceItsTime() {
        var owner = Owner(for: 60)
        owner.wait(10)
        for (ago, value) in [(900, 4.0), (600, 4), (300, 9)] as [(Int64, Double)] { owner.hear(value, ago: ago) }
        owner.wait(6)
        #expect(owner.faults.count == 1)
    }

    @Test func anImportIsNoFaultAndTeachesTheRhythmUntilLiveReadingsDo() {
        var owner = Owner(for: 0)
        for ago in stride(from: 7_000, to: 900, by: -300) as StrideTo<Int64> {
            owner.hear(9, ago: ago, isHistory: true)
        }
        owner.wait(899)
        #expect(owner.silences == [] && owner.faults == [])
        owner.wait(62)
        #expect(owner.silences.count == 1)
        for _ in 0..<10 {
            owner.hear(4)
            owner.wait(10)
        }
        owner.wait(120)
        #expect(owner.silences.count == 2)
    }

    @Test(arguments: [3_600, 86_400, 1_800_000_000]) func aReadingWithoutATimestampIsTheNewest(step: Int64) {
        var owner = Owner(for: 3)
        owner.hear(4)
        owner.wait(10)
        owner.offset -= step
        for _ in 0..<5 {
            #expect(owner.hear(9)?.isLate == false)
            owner.wait(1)
        }
        #expect(owner.faults.count == 1)
    }

    @Test(arguments: [("t", 1), ("unwatched", 0)]) func aWatchedSeriesIsMissedWhileItsDeviceGoesOn(
        metric: String, count: Int
    ) {
        var owner = Owner(for: 0)
        for round in 0..<30 {
            if round < 10 { owner.hear(4, metric) }
            owner.hear(20, "room")
            owner.wait(10)
        }
        #expect(owner.faults.count(where: \.isSilenceOfSeries) == count && owner.silences == [])
    }

    @Test func aDeviceThatIsSilentAsAWholeIsOneAlarm() {
        var owner = Owner(for: 0)
        for round in 0..<60 {
            if !(10..<40).contains(round) { owner.hear(20, "room") }
            owner.wait(5)
            if !(10..<40).contains(round) { owner.hear(4) }
            owner.wait(5)
        }
        #expect(owner.faults == [] && owner.silences.count == 1)
    }

    @Test func restartsDoNotPostponeASilenceForEver() {
        var owner = Owner(for: 0)
        for _ in 0..<7 {
            owner.hear(4)
            owner.wait(1_200)
        }
        for _ in 0..<5 where owner.silences.isEmpty {
            owner = owner.restarted(after: 60, for: 0)
            owner.wait(1_000)
        }
        #expect(owner.silences.count == 1)
    }

    @Test func aStoredReadingThatMissedTheOwnerIsChecked() throws {
        var owner = Owner(for: 60)
        let first = owner.time()
        owner.hear(4)
        owner.wait(100)
        let missed = HistoryPoint(time: owner.time(ago: 70), value: 9, score: 0, result: .unscored)
        let series = try #require(owner.slot.series?.keys.first)
        _ = owner.slot.catchUp(
            series, after: first, [missed], now: owner.moment, at: owner.time(), models: &owner.models)
        owner.wait(6)
        #expect(owner.faults.map(\.limitSince) == [missed.time])
    }
}
