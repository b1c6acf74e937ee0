import Core
import Ports
import Telemetry
import Testing

/// Readings that the store refuses do not block later ones. Nothing is lost if the store refuses everything.
@Suite struct RefusalTests {
    typealias Failure = IngestCore.CommitFailure

    private static let hour: Int64 = 3_600_000_000
    static let failures: [Failure] = [.refused("out of locks"), .unknown("too slow")]

    /// A driver whose store refuses any transaction that contains one of these values.
    /// - Parameter patience: how long transient errors are retried, in microseconds.
    private static func driver(
        refusing values: Set<Double>, _ failure: Failure = .refused("no"), patience: Int64 = 20_000_000
    ) -> IngestDriver {
        var limits = IngestLimits()
        limits.transientErrorTimeout = patience
        var driver = IngestDriver(limits: limits)
        driver.refusal = { $0.contains { values.contains($0.value) } ? failure : nil }
        driver.start()
        driver.performAll()
        return driver
    }

    private func check(
        _ driver: IngestDriver, refused values: Set<Double>, of count: Int,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        #expect(Set(driver.quarantine.keys.map(\.value)) == values, sourceLocation: sourceLocation)
        #expect(driver.stored.count == count - values.count, sourceLocation: sourceLocation)
        let ledger = driver.core.ledger
        #expect(ledger.pending == 0 && ledger.discarded == UInt64(values.count), sourceLocation: sourceLocation)
        #expect(ledger.accepted == ledger.stored + ledger.duplicates + ledger.discarded, sourceLocation: sourceLocation)
    }

    @Test(arguments: failures) func whatIsRefusedIsSetAsideAndTheRestStored(_ failure: Failure) {
        let values: Set<Double> = [17, 18, 19, 55, 100]
        var driver = Self.driver(refusing: values, failure)
        for _ in 0..<10 { driver.offer(driver.fresh(10)) }
        driver.settle()
        check(driver, refused: values, of: 100)
        #expect(driver.quarantine.values.allSatisfy { $0 == "refused" || $0 == "out of locks" })
    }

    /// With no earlier or later reading to compare, the core probes the store with a synthetic reading.
    @Test(arguments: failures) func aRefusedReadingAloneIsSetAsideToo(_ failure: Failure) {
        var driver = Self.driver(refusing: [1], failure)
        driver.offer(driver.fresh(1))
        driver.step(.drain)
        driver.settle()
        check(driver, refused: [1], of: 1)
        #expect(driver.core.isDrained)
    }

    /// Each reading succeeds alone, as with years of daily values where every day locks its own table.
    @Test func whatIsTooMuchTogetherGoesInInParts() {
        var driver = Self.driver(refusing: [])
        driver.refusal = { $0.count > 9 ? .refused("out of shared memory") : nil }
        driver.offer(driver.fresh(4_000))
        driver.offer(driver.fresh(5))
        driver.settle()
        check(driver, refused: [], of: 4_005)
        #expect(driver.refusalsCount < 20)
    }

    /// The next process run resumes from a checkpoint inside a record, even if it must score the record again.
    @Test(arguments: [true, false]) func aLifeThatEndsWithinARecordIsFollowedByTheNext(_ hasVerdicts: Bool) {
        var driver = Self.driver(refusing: [])
        driver.refusal = { $0.count > 9 ? .refused("out of shared memory") : nil }
        driver.offer(driver.fresh(100))
        while driver.stored.count < 20 {
            if let order = driver.take({ _ in true }) { driver.perform(order) } else { driver.tick(100_000) }
        }
        #expect((1..<100).contains(driver.row?.position.readings ?? 0))
        if !hasVerdicts { driver.records.removeAll { !$0.holdsReadings } }
        driver.restart()
        driver.offer(driver.fresh(3))
        driver.settle()
        check(driver, refused: [], of: 103)
        #expect(driver.core.ledger.duplicates == 0 && driver.core.ledger.damaged == 0)
    }

    @Test(arguments: failures) func aStoreThatTakesNothingMakesReadingsWait(_ failure: Failure) {
        var driver = Self.driver(refusing: [])
        driver.offer(driver.fresh(50))
        driver.settle()
        driver.refusal = { _ in failure }
        for _ in 0..<5 { driver.offer(driver.fresh(50)) }
        let end = driver.now.advanced(byMicroseconds: Self.hour)
        while driver.now < end {
            driver.performAll()
            driver.tick(500_000)
        }
        #expect(driver.quarantine.isEmpty && driver.core.ledger.pending == 250)
        // One reading and one probe every two seconds put little load on an unhealthy store.
        #expect(driver.refusalsCount < 5_000)
        driver.refusal = { _ in nil }
        driver.settle()
        check(driver, refused: [], of: 300)
    }

    /// Another session rewrites or compresses a table, and holds its lock for ten minutes.
    @Test func whatIsLockedForAWhileWaits() {
        var driver = Self.driver(refusing: [], patience: IngestLimits().transientErrorTimeout)
        driver.offer(driver.fresh(20))
        driver.settle()
        let end = driver.now.advanced(byMicroseconds: 600_000_000)
        var isLocked = true
        driver.refusal = { isLocked && $0.contains { $0.value == 25 } ? .unknown("a lock is held") : nil }
        driver.refusalTime = 10_000_000
        driver.offer(driver.fresh(20))
        while driver.now < end {
            driver.performAll()
            driver.tick(500_000)
        }
        #expect(driver.quarantine.isEmpty && driver.core.ledger.pending > 0)
        isLocked = false
        driver.settle()
        check(driver, refused: [], of: 40)
    }

    /// After midnight the store cannot create the new day's table, but still accepts the previous day's readings.
    @Test func aStoreWithoutATableForTodayMakesReadingsWait() {
        var driver = Self.driver(refusing: [])
        driver.offer(driver.fresh(50))
        driver.settle()
        let midnight = Instant(microseconds: 51)
        var hasTable = false
        driver.refusal = { !hasTable && $0.contains { $0.time >= midnight } ? .refused("no permission") : nil }
        for _ in 0..<5 { driver.offer(driver.fresh(50)) }
        let end = driver.now.advanced(byMicroseconds: Self.hour)
        while driver.now < end {
            driver.performAll()
            driver.tick(500_000)
        }
        #expect(driver.quarantine.isEmpty && driver.core.ledger.pending == 250)
        hasTable = true
        driver.settle()
        check(driver, refused: [], of: 300)
    }

    /// The store recovers at the worst moment: between refusing a reading and the next probe.
    @Test func aStoreThatComesBackTakesWhatItRefused() {
        for refusals in 1..<40 {
            var driver = Self.driver(refusing: [])
            driver.offer(driver.fresh(20))
            driver.settle()
            var left = refusals
            driver.refusal = { _ in
                left -= 1
                return left >= 0 ? .refused("no permission") : nil
            }
            driver.offer(driver.fresh(20))
            driver.settle()
            check(driver, refused: [], of: 40)
        }
    }

    /// Ever smaller batches failed during the outage. That must not limit the batch size after recovery.
    @Test func aStoreThatComesBackTakesABacklogInLargeParts() {
        for refusals in 1..<40 {
            var driver = Self.driver(refusing: [])
            var left = refusals
            driver.refusal = { _ in
                left -= 1
                return left >= 0 ? .refused("no permission") : nil
            }
            for _ in 0..<10 { driver.offer(driver.fresh(4_000)) }
            driver.settle()
            check(driver, refused: [], of: 40_000)
            #expect(driver.commits.count < 150, "after \(refusals) refusals")
        }
    }

    /// Finds one bad reading in a full transaction when each refusal takes the store's 30-second timeout.
    @Test func oneOfManyIsFoundWithFewTries() {
        let value = 12_345.0
        var driver = Self.driver(refusing: [value], .refused("statement timeout"))
        driver.refusalTime = 30_000_000
        for _ in 0..<5 { driver.offer(driver.fresh(4_000)) }
        driver.settle()
        check(driver, refused: [value], of: 20_000)
        #expect(driver.refusalsCount <= 12)
    }

    /// A locked day has a reading per minute, and each refusal takes 30 seconds. One by one would take a day.
    @Test func aLongRunIsSetAsideInGrowingGroups() {
        let values = Set((100..<1_540).map(Double.init))
        var driver = Self.driver(refusing: values, .refused("statement timeout"))
        driver.refusalTime = 30_000_000
        driver.offer(driver.fresh(2_000))
        driver.settle()
        #expect(driver.core.ledger.pending == 0)
        #expect(values.isSubset(of: driver.quarantine.keys.map(\.value)))
        #expect(driver.quarantine.count < 2 * values.count)
        #expect(driver.refusalsCount < 60)
    }
}
