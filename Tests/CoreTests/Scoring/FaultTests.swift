import Core
import Detection
import Ports
import Telemetry
import Testing

/// The faults that an owner records for watched series. Times are in seconds.
@Suite struct FaultTests {
    @Test(arguments: [(59, 0), (61, 1)]) func aValueHoldsUntilTheNextReading(seconds: Int64, count: Int) {
        var owner = FaultBench(for: 60)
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
        var owner = FaultBench(for: 600)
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
        var owner = FaultBench(for: 60)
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

    @Test func theLastValueOfABacklogHasHeldSinceItsTime() {
        var owner = FaultBench(for: 60)
        owner.wait(10)
        for (ago, value) in [(900, 4.0), (600, 4), (300, 9)] as [(Int64, Double)] { owner.hear(value, ago: ago) }
        owner.wait(6)
        #expect(owner.faults.count == 1)
    }

    @Test func anImportIsNoFaultAndTeachesTheRhythmUntilLiveReadingsDo() {
        var owner = FaultBench(for: 0)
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
        var owner = FaultBench(for: 3)
        owner.hear(4)
        owner.wait(10)
        owner.offset -= step
        for _ in 0..<5 {
            #expect(owner.hear(9)?.isLate == false)
            owner.wait(1)
        }
        #expect(owner.faults.count == 1)
    }

    @Test(arguments: [true, false]) func aFaultMovesOnlyIfTheClockWasCorrectedAfterItsReading(isAfter: Bool) {
        var owner = FaultBench(for: 300)
        owner.hear(4)
        owner.wait(10)
        owner.offset -= 120
        owner.hear(4)
        owner.wait(10)
        let stamp = owner.time()
        if isAfter { owner.hear(9) }
        owner.offset += 120
        if !isAfter { owner.hear(9, ago: 120) }
        let arrival = owner.time()
        owner.wait(310)
        #expect(owner.faults.map(\.start) == [isAfter ? arrival : stamp])
    }

    @Test(arguments: [("t", 1), ("unwatched", 0)]) func aWatchedSeriesIsMissedWhileItsDeviceGoesOn(
        metric: String, count: Int
    ) {
        var owner = FaultBench(for: 0)
        for round in 0..<30 {
            if round < 10 { owner.hear(4, metric) }
            owner.hear(20, "room")
            owner.wait(10)
        }
        #expect(owner.faults.count(where: \.isSilenceOfSeries) == count && owner.silences == [])
    }

    @Test func aDeviceThatIsSilentAsAWholeIsOneAlarm() {
        var owner = FaultBench(for: 0)
        for round in 0..<60 {
            if !(10..<40).contains(round) { owner.hear(20, "room") }
            owner.wait(5)
            if !(10..<40).contains(round) { owner.hear(4) }
            owner.wait(5)
        }
        #expect(owner.faults == [] && owner.silences.count == 1)
    }

    @Test func restartsDoNotPostponeASilenceForEver() {
        var owner = FaultBench(for: 0)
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
        var owner = FaultBench(for: 60)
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
