import Core
import Detection
import Ports
import Telemetry
import Testing

/// New readings that are not the newest by their times.
struct BackdatedTests {
    private let series = Series(device: SlotBench.device, metric: Metric(unchecked: "t"))

    private func quiet(at value: Double) -> FaultBench {
        var owner = FaultBench(for: 30)
        owner.hear(value)
        owner.compare(for: 200)
        return owner
    }

    @Test(arguments: [3_600, 1_800_000_000] as [Int64], [(4, 9), (9, 4)] as [(Double, Double)])
    func aReadingOfAWrongClockIsTheNewestAfterTheCorrection(error: Int64, values: (old: Double, new: Double)) {
        var owner = quiet(at: values.old)
        var clock = LogClock(reached: owner.time())
        owner = owner.restarted(after: 600, for: 30)
        owner.store(values.new, ago: error)
        owner.commit([(owner.time(ago: error), values.new)], &clock)
        owner.compare(for: 100)
        #expect(owner.slot.series?[series]?.value == values.new)
        #expect(Set(owner.faults.map(\.value)) == (values.new > 8 ? [9] : []))
    }

    @Test func aFaultThatALaterReadingHasEndedBeginsAtTheStep() {
        var owner = quiet(at: 4)
        var clock = LogClock(reached: owner.time())
        owner.wait(600)
        owner.hear(4)
        owner.commit([(owner.time(ago: 1_800_000_000), 9)], &clock)
        owner.wait(1)
        #expect(owner.faults.map(\.start) == [clock.reached.advanced(byMicroseconds: 1)])
        #expect(owner.slot.series?[series]?.value == 4)
    }

    @Test func anOvertakenFaultOfANewLogIsNotDated1970() {
        var (owner, clock) = (quiet(at: 4), LogClock())
        let time = owner.time(ago: 1_800_000_000)
        owner.hear(4)
        let newest = owner.time()
        owner.commit([(time, 9)], &clock)
        owner.wait(1)
        #expect(owner.faults.map(\.start) == [newest.advanced(byMicroseconds: -1)])
        #expect(owner.faults.map(\.limitSince) == owner.faults.map(\.start))
        #expect(owner.faults.map(\.id) == [.anomaly(of: series, from: time)])
    }

    @Test(arguments: [(600, true), (10, false)] as [(Int64, Bool)])
    func anUnscoredUploadOfLastWeekIsChecked(length: Int64, isFault: Bool) {
        var (owner, clock) = (quiet(at: 4), LogClock())
        let start = owner.time(ago: 600_000)
        owner.commit([(start, 9), (owner.time(ago: 600_000 - length), 4)], receivedAt: owner.time(), &clock)
        owner.wait(1)
        #expect(owner.faults.map(\.start) == (isFault ? [start] : []))
    }

    @Test(arguments: [false, true], [1, 3] as [Int64]) func aLogThatHasNotedEnoughLosesNoFault(
        crashes: Bool, days: Int64
    ) {
        var owner = quiet(at: 4)
        var clock = LogClock(reached: owner.time(), backdatedCount: LogClock.backdatedMax)
        let horizon = owner.time()
        owner.offset -= days * 86_400
        owner.hear(4)
        owner.compare(for: 100)
        owner.store(9, crashes ? .normal : .unscored)
        owner.commit([(owner.time(), 9)], &clock)
        #expect((clock == LogClock(reached: owner.time(), backdatedCount: 1, horizon: horizon)) == (days == 3))
        if crashes { owner = owner.restarted(after: 10, for: 30) }
        OvertakenReadings.take(owner.stored, of: series, into: &owner.slot, owner.models, at: owner.time())
        owner.compare(for: 100)
        #expect(Set(owner.faults.map(\.value)) == [9])
    }

    @Test(arguments: [false, true]) func aReadingOf1970IsFoundInANewLogAndInAFullOne(isNew: Bool) {
        var owner = quiet(at: 4)
        var clock = isNew ? LogClock() : LogClock(reached: owner.time(), backdatedCount: LogClock.backdatedMax)
        owner.wait(600)
        owner.commit([(owner.time(ago: 1_800_000_000), 9)], &clock)
        owner.compare(for: 100)
        #expect(Set(owner.faults.map(\.value)) == [9])
        #expect(owner.slot.series?[series]?.value == 9)
    }

    @Test(arguments: [false, true], [false, true]) func aReadingOfLastMonthIsFoundInANewLogAndInAFullOne(
        isNew: Bool, isCorrected: Bool
    ) {
        var owner = quiet(at: 4)
        var clock =
            isNew
            ? LogClock(horizon: owner.time()) : LogClock(reached: owner.time(), backdatedCount: LogClock.backdatedMax)
        let time = owner.time(ago: 30 * 86_400)
        owner = owner.restarted(after: isCorrected ? 600 : -30 * 86_400, for: 30)
        owner.commit([(time, 9)], &clock)
        owner.compare(for: 100)
        #expect(Set(owner.faults.map(\.value)) == [9])
        #expect(isCorrected || owner.slot.series?[series]?.value == 9)
    }

    @Test func aClockThatWasAheadMakesNoFaultOfAMissedBlip() {
        var owner = quiet(at: 4)
        var clock = LogClock(horizon: owner.time(ago: -30 * 86_400))
        owner.hear(4)
        owner.commit([(owner.time(ago: 5), 9)], &clock)
        owner.compare(for: 100)
        #expect(owner.faults == [])
    }

    @Test func theGoodValueAfterALateThawEndsIt() {
        var owner = quiet(at: 4)
        let verdicts = [(9, 900), (9, 800), (4, 700)].map { owner.hear($0, ago: $1)?.result }
        #expect(verdicts.suffix(2) == [.anomaly, .normal])
    }

    @Test(arguments: [true, false]) func ofTwoValuesWithOneTimeTheLaterOutlastsACrash(opensLast: Bool) {
        var owner = FaultBench(for: 30)
        if !opensLast { owner.hear(9) }
        owner.hear(4)
        if opensLast { owner.store(9, .normal) }
        owner = owner.restarted(after: 10, for: 30)
        owner.compare(for: 200)
        #expect(owner.slot.series?[series]?.value == (opensLast ? 9 : 4))
    }
}
