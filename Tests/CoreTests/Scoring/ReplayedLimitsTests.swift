import Core
import Detection
import Ports
import Telemetry
import Testing

/// The owner dies before it has saved under other limits. Its trail has a reading every ten seconds.
struct ReplayedLimitsTests {
    private var owner = SparingOwner()
    private let series = SparingOwner.all[0]

    init() {
        for _ in 0..<RowTrail.readingsMax where owner.saves.isEmpty { owner.send(1) }
        owner.send(8)
    }

    private func limits(high: Double?) -> LimitIndex {
        LimitIndex(high.map { [AlarmLimit(id: "l", metric: series.metric, low: nil, high: $0)] } ?? [])
    }

    /// - Parameters:
    ///   - high: The numbers of the readings that are at 23.9 instead of 22.
    ///   - former: Each upper bound, and the number of the reading that it has outlasted by a second.
    /// - Returns: How many of the eight readings a successor with the upper bound 23.8 replays.
    private mutating func replayed(high: [Int], former: [(bound: Double?, through: Int)]) -> Int? {
        var saved = owner.saved
        let times = saved.later[series]?.map(\.time) ?? []
        saved.later[series] = times.enumerated().map { number, time in
            HistoryPoint(time: time, value: high.contains(number + 1) ? 23.9 : 22, score: 0, result: .normal)
        }
        let versions = former.map {
            FormerLimits(
                limits(high: $0.bound),
                until: times[0].advanced(byMicroseconds: Int64($0.through - 1) * 10_000_000 + 1_000_000))
        }
        owner.bench.models.limits = limits(high: 23.8)
        let wall = owner.wall.advanced(byMicroseconds: 2_000_000)
        let rows = StateReplay.rows(of: saved, owner.bench.models, at: wall) { since in
            versions.filter { since < $0.until }
        }
        return rows.first { $0.series == series }.map { row in times.count { $0 <= row.time } }
    }

    @Test(arguments: [nil, 30.0], [[3, 4], [6, 7, 8]])
    mutating func aLimitJudgesNoReadingFromBeforeIt(former: Double?, high: [Int]) {
        #expect(replayed(high: high, former: [(former, 8)]) == 8)
    }

    @Test(arguments: [23.8, 23.5]) mutating func aChangeHidesNoBreachOfTheLimitsBeforeIt(former: Double) {
        #expect(replayed(high: [3, 4], former: [(former, 8)]) == 2)
    }

    @Test mutating func aLimitBetweenTwoChangesCounts() {
        #expect(replayed(high: [1, 4], former: [(nil, 2), (23.5, 8)]) == 3)
    }

    @Test mutating func aReplayEndsWithAValueThatTheNewLimitHasFound() {
        #expect(replayed(high: [3, 4], former: [(nil, 4)]) == 4)
    }

    @Test(arguments: [-10, 2, 20]) mutating func anEarlierChangeOrOneThatIsDatedAheadExcusesNothing(through: Int) {
        #expect(replayed(high: [3, 4], former: [(nil, through)]) == 2)
    }
}
