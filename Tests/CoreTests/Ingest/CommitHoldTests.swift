import Core
import Ports
import Telemetry
import Testing

/// A lone node holds calm readings for a minute.
struct CommitHoldTests {
    private var driver: IngestDriver

    init() {
        var limits = IngestLimits()
        limits.calmCommitDelay = 60_000_000
        driver = IngestDriver(limits: limits)
        driver.start()
        driver.performAll()
    }

    /// Sends one reading a second.
    private mutating func send(_ seconds: Int) {
        for _ in 0..<seconds {
            driver.offer(driver.fresh(1))
            driver.performAll()
            pass(1_000_000)
        }
    }

    private mutating func pass(_ microseconds: Int64) {
        driver.tick(microseconds)
        driver.performAll()
    }

    @Test mutating func theRequestsOfAMinuteShareOneCommit() {
        send(150)
        #expect(driver.acknowledged.count == 150 && driver.commits.map(\.readingsCount) == [60, 60])
        #expect(driver.core.isHolding && driver.core.isAtRest)
    }

    @Test mutating func aReaderGetsAllAtOnce() {
        send(5)
        driver.step(.asked)
        #expect(driver.core.hold.release?.through == driver.core.end)
        driver.performAll()
        #expect(driver.stored.count == 5 && !driver.core.isHolding)
        send(5)
        #expect(driver.stored.count == 5)
    }

    @Test mutating func aReaderWaitsForNoReadingThatHasJustCome() {
        driver.offer(driver.fresh(1))
        driver.performAll()
        driver.step(.asked)
        #expect(driver.core.hold.release == nil && !driver.isOrdered(\.isCommit))
        pass(200_000)
        #expect(driver.stored.count == 1)
    }

    @Test(arguments: [
        Verdict(result: .anomaly, score: 1, model: IngestDriver.model, isLate: false),
        Verdict(result: .normal, score: 0, model: IngestDriver.model, isLate: true), .unscored,
    ])
    mutating func aReadingThatIsNotCalmTakesTheOthersAlong(verdict: Verdict) throws {
        send(5)
        driver.offer(driver.fresh(1))
        driver.performAll(leaving: \.isCall)
        let call = driver.takeCall()
        driver.step(
            .scored(try #require(call).number, ScoreAnswer(verdicts: VerdictBatch(repeating: verdict, count: 1))))
        driver.performAll()
        #expect(driver.stored.count == 6)
    }

    @Test mutating func aPeerEndsTheHoldForGood() {
        send(5)
        driver.step(.ring(Ring([IngestDriver.owner, Owner(name: "n1", incarnation: 1)])))
        driver.performAll()
        #expect(driver.stored.count == 5)
        driver.step(.ring(Ring([IngestDriver.owner])))
        send(1)
        #expect(driver.stored.count == 6)
    }

    @Test mutating func theNextRunStoresWhatWasHeldWithoutScoringIt() {
        send(5)
        driver.restart()
        #expect(!driver.core.hasStoredScored)
        driver.performAll()
        pass(200_000)
        #expect(driver.core.hasStoredScored && driver.stored.count == 5)
        #expect(driver.scoredTimes.values.allSatisfy { $0 == 1 })
    }

    @Test mutating func aNodeThatStopsStoresAll() {
        send(5)
        driver.step(.drain)
        driver.performAll()
        #expect(driver.core.isDrained && driver.stored.count == 5)
    }
}
