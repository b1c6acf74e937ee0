import Core
import Ports
import Telemetry
import Testing

/// Load is shed when clients offer more than the log can append, not merely because the disk is slow.
@Suite struct StandingQueueTests {
    private static func driver() -> IngestDriver {
        var limits = IngestLimits()
        limits.appendReadingsMax = 10
        var driver = IngestDriver(limits: limits)
        driver.start()
        driver.performAll()
        return driver
    }

    /// Every sync takes two seconds, but each group commit empties the queue, so it is no standing queue.
    @Test func aSlowDiskShedsNoLoad() {
        var driver = Self.driver()
        for _ in 0..<20 {
            driver.offer(driver.fresh(5))
            driver.now = driver.now.advanced(byMicroseconds: 1_000_000)
            driver.offer(driver.fresh(5))
            driver.now = driver.now.advanced(byMicroseconds: 1_000_000)
            driver.performAll()
        }
        #expect(driver.refused.isEmpty)
    }

    /// With large requests each group commit leaves one queued, but none waits longer than one append.
    @Test func aShortWaitCausesNoRefusal() {
        var driver = Self.driver()
        for _ in 0..<200 {
            for _ in 0..<2 { driver.offer(driver.fresh(6)) }
            let append = driver.take { if case .append = $0 { true } else { false } }
            if let append { driver.perform(append) }
            driver.now = driver.now.advanced(byMicroseconds: 20_000)
            driver.performAll()
        }
        #expect(driver.refused.isEmpty)
    }

    /// Clients offer three times what each group commit holds. After `standingTimeMax` new requests are refused, the
    /// queue drains, and requests are accepted again.
    @Test func moreThanGoesInIsRefusedAfterAWhile() {
        var driver = Self.driver()
        let step = driver.core.limits.standingTimeMax / 3
        for _ in 0..<3 {
            for _ in 0..<6 { driver.offer(driver.fresh(5)) }
            let append = driver.take { if case .append = $0 { true } else { false } }
            if let append { driver.perform(append) }
            driver.now = driver.now.advanced(byMicroseconds: step)
        }
        #expect(driver.refused.isEmpty, "a burst waits")
        driver.now = driver.now.advanced(byMicroseconds: step)
        #expect(driver.core.busyFrom.map { $0 <= driver.now } == true, "whoever asks before is told the same")
        driver.offer(driver.fresh(5))
        #expect(driver.refused.values.map { $0 } == [.overloaded(retryAfterSeconds: 1)])
        driver.performAll()
        #expect(driver.core.busyFrom == nil)
        driver.offer(driver.fresh(5))
        driver.performAll()
        #expect(driver.refused.count == 1)
        #expect(driver.acknowledged.count == 19)
    }

    /// - Returns: How many of `count` requests are refused when they arrive behind a standing queue.
    private static func refusals(ofWave count: Int, readingsEach: Int, _ driver: inout IngestDriver) -> Int {
        let before = driver.refused.count
        for _ in 0..<4 { driver.offer(driver.fresh(readingsEach)) }
        if let append = driver.take({ if case .append = $0 { true } else { false } }) { driver.perform(append) }
        for _ in 0..<count { driver.offer(driver.fresh(readingsEach)) }
        return driver.refused.count - before
    }

    @Test func aLastingOverloadKeepsTheQueueShort() {
        var driver = Self.driver()
        let limits = driver.core.limits
        #expect(Self.refusals(ofWave: 100, readingsEach: 100, &driver) == 0, "the first burst waits")
        driver.tick(limits.standingTimeMax)
        driver.performAll()
        #expect(Self.refusals(ofWave: 4, readingsEach: 2_000, &driver) == 0, "a few large batches are no overload")
        driver.performAll()
        #expect(Self.refusals(ofWave: 100, readingsEach: 100, &driver) == 102 - limits.overloadRequestsMax)
        driver.performAll()
        driver.tick(limits.overloadRemembered)
        driver.performAll()
        #expect(Self.refusals(ofWave: 100, readingsEach: 100, &driver) == 0, "the overload is forgotten")
    }
}
