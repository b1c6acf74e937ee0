import Core
import Ports
import Telemetry
import Testing
import Upkeep

struct HistoryLineTests {
    private static let other = Owner(name: "n1", incarnation: 1)

    private func running(as node: String = "n0") -> IngestDriver {
        var limits = IngestLimits()
        (limits.recordReadingsMax, limits.historyReadingsMax) = (4, 8)
        limits.followerStalledAfter = limits.stalledAfter
        var driver = IngestDriver(node: node, limits: limits)
        driver.start()
        driver.performAll()
        return driver
    }

    private func batch(_ values: Range<Int>, isHistory: Bool, device: (Int) -> Int = { _ in 0 }) -> ReadingBatch {
        let readings = values.map {
            Reading(
                series: Series(device: DeviceID(unchecked: "d\(device($0))"), metric: Metric(unchecked: "t")),
                time: Instant(microseconds: Int64($0)), value: Double($0))
        }
        let receivedAt = Instant(microseconds: isHistory ? 2 * ReadingBatch.historyAge : 0)
        return ReadingBatch(receivedAt: receivedAt, readings: readings).markedAsHistory()
    }

    @Test func liveReadingsPassTheHistoryOfOtherDevicesWhoseSenderWaits() throws {
        var driver = running()
        let requests = [
            batch(0..<12, isHistory: true), batch(12..<16, isHistory: true),
            batch(16..<18, isHistory: false) { $0 % 2 },
        ].map { driver.offer($0) }
        driver.performAll(leaving: \.isCall)
        #expect(driver.acknowledged == [requests[0], requests[2]])
        let calls = (0..<3).compactMap { _ in driver.takeCall() }
        try #require(calls.map(\.values) == [[0, 1, 2, 3], [17]])
        #expect(calls[0].origin != calls[1].origin)
        for call in calls { driver.answer(call) }
        driver.settle()
        #expect(driver.acknowledged.count == 3 && driver.scoredTimes.count == 18)
    }

    @Test func aSenderOfHistoryGetsAnAnswerHoweverSlowScoringIs() {
        var limits = IngestLimits()
        (limits.recordReadingsMax, limits.historyReadingsMax, limits.scoringReadingsMax) = (4, 8, 32)
        var driver = IngestDriver(node: "n0", limits: limits)
        driver.start()
        driver.performAll()
        for first in [0, 12, 24] { driver.offer(batch(first..<first + (first == 0 ? 12 : 6), isHistory: true)) }
        let answers = [0, limits.historyHeldFor, limits.historyHeldMax].map { wait in
            driver.tick(wait)
            driver.performAll(leaving: \.isCall)
            return [driver.acknowledged.count, driver.refused.count]
        }
        #expect(answers == [[1, 0], [2, 0], [2, 1]])
        driver.settle()
        #expect(driver.scoredTimes.count == 18)
    }

    @Test func anOwnerSeesTheLiveReadingsThatWaitUntilItConfirmsThem() {
        var (driver, waiting) = (running(), WaitingReadings())
        func next() -> [Double]? { waiting.calls(in: driver.core, now: driver.now)[IngestDriver.owner]?.values }
        driver.offer(batch(0..<4, isHistory: true))
        driver.offer(batch(4..<8, isHistory: false) { $0 % 2 })
        driver.performAll(leaving: \.isCall)
        #expect(next() == nil)
        driver.tick(1_000_000)
        #expect([next(), next()] == [[4, 6], [4, 6]])
        waiting.confirm(IngestDriver.owner)
        #expect(next() == nil)
    }

    @Test(arguments: [true, false]) func onlyHistoryMayWaitWhileModelsKeepComing(isHistory: Bool) {
        var (driver, watch) = (running(), TrainingWatch())
        driver.offer(batch(0..<2, isHistory: isHistory))
        driver.performAll(leaving: \.isCall)
        watch.note(modelsRevision: 1, now: driver.now)
        let stalls = ([2, 3, 3] as [UInt64]).map { revision in
            driver.tick(30_000_000)
            watch.note(modelsRevision: revision, now: driver.now)
            return driver.core.isScoringStalled(now: driver.now, isTraining: watch.isTraining(now: driver.now))
        }
        #expect(stalls == [!isHistory, !isHistory, true])
    }

    @Test func aNodeWaitsForItselfAndSaysSo() {
        var driver = running()
        driver.offer(batch(0..<2, isHistory: false))
        driver.performAll(leaving: \.isCall)
        #expect(!driver.core.isScoringStalled(now: driver.now))
        for _ in 0..<20 { driver.tick(5_000_000) }
        #expect(driver.orders.count(where: \.isCall) == 1)
        var condition = NodeCondition(node: "n0")
        (condition.isScoringStalled, condition.isStalled) = (driver.core.isScoringStalled(now: driver.now), true)
        #expect(condition.troubles.filter(\.haltsWork).map(\.key.text) == ["scoring[n0]"])
        driver.settle()
        #expect(driver.stored.values.map(\.result) == [.normal, .normal])
        #expect(!driver.core.isScoringStalled(now: driver.now))
    }

    @Test(arguments: [(true, 10_000_000, true), (false, 10_000_000, false), (false, NodeCondition.storePatience, true)])
    func slowHistoryIsAStallSoonerIfLiveReadingsWaitForIt(isFollowed: Bool, wait: Int64, isStalled: Bool) {
        var driver = running()
        driver.offer(batch(0..<2, isHistory: true))
        if isFollowed { driver.offer(batch(2..<3, isHistory: false)) }
        driver.performAll(leaving: \.isCall)
        driver.tick(wait)
        #expect(driver.core.isScoringStalled(now: driver.now) == isStalled)
    }

    @Test(arguments: [(true, false, 60, ScoreResult.normal), (true, false, 120, .unscored), (false, true, 60, .normal)])
    func anotherOwnerGetsItsTime(isHistory: Bool, originStalls: Bool, seconds: Int, result: ScoreResult) {
        var driver = running(as: "n1")
        driver.offer(batch(0..<8, isHistory: isHistory))
        for _ in 0..<seconds {
            driver.performAll(leaving: \.isCall)
            if originStalls { driver.core.wokeAt = driver.now }
            driver.tick(1_000_000)
        }
        driver.settle()
        #expect(driver.stored.values.map(\.result) == Array(repeating: result, count: 8))
    }

    /// Runs one import and live readings on two owners, in an order and with failures that the seed chooses.
    /// - Returns: The values of the calls with history.
    private func historyCalls(seed: UInt64, changesRing: Bool) -> [[Double]] {
        var (driver, random) = (running(), SeededGenerator(seed: seed))
        let rings = [Ring([IngestDriver.owner, Self.other]), Ring([Self.other]), Ring([IngestDriver.owner])]
        driver.step(.ring(rings[0]))
        var (offered, calls, newest) = (0, [[Double]](), [Series: Double]())
        for _ in 0..<5_000 where driver.scoredTimes.count < 120 {
            if offered == driver.acknowledged.count, offered < 12 {
                driver.offer(batch(offered * 10..<offered * 10 + 10, isHistory: offered % 3 != 1) { $0 * 5 % 13 })
                offered += 1
            }
            driver.tick(5_000)
            if changesRing, random.next() % 20 == 0 { driver.step(.ring(rings[Int(random.next() % 3)])) }
            guard let index = driver.orders.indices.randomElement(using: &random) else { continue }
            let order = driver.orders.remove(at: index)
            if case .call(_, let call) = order {
                guard random.next() % 5 > 0 else {
                    driver.step(.callFailed(call.number, .noAnswer))
                    continue
                }
                if !call.history.isEmpty { calls.append(call.values) }
                for (number, value) in zip(call.seriesIndices, call.values) {
                    let before = newest.updateValue(value, forKey: call.series[Int(number)]) ?? -1
                    #expect(before < value, "seed \(seed)")
                }
            }
            driver.perform(order)
        }
        #expect(driver.scoredTimes.count == 120, "seed \(seed)")
        return calls
    }

    @Test func timingChangesNeitherTheCallsOfAnImportNorTheOrderOfADevice() {
        #expect(Set((1...10).map { historyCalls(seed: $0, changesRing: false) }).count == 1)
        for seed: UInt64 in 11...20 { _ = historyCalls(seed: seed, changesRing: true) }
    }
}
