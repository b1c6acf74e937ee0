import Core
import Detection
import Ports
import Telemetry
import Testing

/// A `for` runs across readings that the owner has missed or got late. Times are in seconds.
@Suite struct RecheckTests {
    private static func quietDoor(for patience: Int64 = 60) -> FaultBench {
        var owner = FaultBench(for: patience)
        owner.hear(4)
        owner.compare(for: 1_000)
        return owner
    }

    /// The door's "closed" came in time, and its "open" is replayed later or reached no owner.
    @Test(arguments: [(30, 0), (300, 1)], [true, false])
    func aMissedValueHasHeldUntilTheNextStoredOne(_ run: (open: Int64, count: Int), isReplayed: Bool) {
        var owner = Self.quietDoor()
        let closed = owner.time()
        owner.hear(4)
        if isReplayed { owner.hear(9, ago: run.open) } else { owner.store(9, ago: run.open) }
        owner.compare(for: 120)
        owner.wait(20)
        #expect(owner.faults.count == run.count && Array(owner.quiet.values) == [closed])
    }

    @Test func aLastingBreachCountsFromItsFirstUnscoredReading() {
        var owner = Self.quietDoor(for: 300)
        let broken = owner.time(ago: 250)
        owner.store(9, ago: 250)
        owner.hear(9)
        owner.compare(for: 55)
        #expect(owner.faults.map(\.limitSince) == [broken])
        owner.compare(for: 400)
        #expect(owner.faults.count == 1)
    }

    @Test func aRestartKeepsTheWordsOfABreach() {
        var owner = Self.quietDoor(for: 0)
        owner.hear(9)
        let rows = owner.slot.takeChanged(atMost: 9).map { row in
            LatestRow(
                series: row.series, time: row.time, value: row.value,
                verdict: Verdict(result: .anomaly, score: row.verdict.score, model: row.verdict.model, isLate: false),
                lastHeard: row.lastHeard, usualInterval: row.usualInterval, state: row.state)
        }
        owner = FaultBench(for: 0, rows: rows)
        owner.wait(60)
        #expect(owner.rows.last?.metric.verdict.finding?.bound == 8)
    }

    @Test func aRestartKeepsTheGap() {
        var owner = Self.quietDoor()
        let broken = owner.time(ago: 100)
        owner.store(9, ago: 100)
        owner.hear(4)
        owner = owner.restarted(after: 5, for: 60)
        owner.compare(for: 120)
        #expect(owner.faults.map(\.limitSince) == [broken])
    }

    /// The gap before the excursion is still open at the restart. Only a reading that no owner has judged is news.
    @Test(arguments: [true, false]) func aRestartAppliesNoNewLimitToJudgedReadings(wasJudged: Bool) {
        var owner = Self.quietDoor(for: 60)
        owner.hear(4)
        owner.wait(5)
        if wasJudged { owner.hear(9) } else { owner.store(9) }
        owner.wait(5)
        owner.hear(4)
        owner = owner.restarted(after: 5, for: 0)
        owner.hear(4)
        owner.compare(for: 120)
        #expect(owner.faults.map(\.value) == (wasJudged ? [] : [9]))
    }

    @Test func aRestartCountsNoBreachFromBeforeItsLimit() {
        var owner = Self.quietDoor()
        owner.models.limits = LimitIndex([AlarmLimit(id: "l", metric: Metric(unchecked: "t*"), low: nil, high: 30)])
        for _ in 0..<3 {
            owner.wait(5)
            owner.hear(9)
        }
        let changed = owner.time()
        owner = owner.restarted(after: 5, for: 60)
        owner.wait(1)
        owner.hear(9)
        owner.compare(for: 120)
        #expect(owner.faults.map(\.limitSince) == [changed])
    }

    @Test func aGapOfManyPagesIsCheckedWhole() {
        var owner = Self.quietDoor(for: 2_500)
        owner.wait(3_000)
        for ago in (1...3_000 as ClosedRange<Int64>).reversed() { owner.store(9, ago: ago) }
        let broken = owner.time(ago: 3_000)
        owner.hear(4)
        owner.compare(for: 200)
        #expect(Set(owner.faults.map(\.limitSince)) == [broken])
    }

    /// Another node's "closed" is not stored yet, so the door seems to have been open throughout.
    @Test func aStoreThatLagsRaisesNoFault() {
        var owner = Self.quietDoor()
        owner.hear(9)
        owner.wait(10)
        owner.hear(4)
        owner.stored.removeLast()
        owner.wait(300)
        owner.hear(4)
        owner.compare(for: 120)
        #expect(owner.faults == [])
    }

    @Test func aDoorThatOpensUnscoredAfterTheClockWentBackIsFound() {
        var owner = Self.quietDoor()
        var clock = LogClock(reached: owner.time())
        owner.offset -= 86_400
        owner.wait(10)
        let broken = owner.time()
        owner.store(9)
        owner.commit([(broken, 9)], &clock)
        owner.compare(for: 120)
        #expect(Set(owner.faults.map(\.limitSince)) == [broken])
        #expect(owner.slot.takeChanged(atMost: 9).first?.replacesThrough != nil)
    }
}
