import Alerting
import Core
import Detection
import Ports
import Telemetry
import Testing

/// The green tick comes when the fault is gone, and only then.
struct RecoveryTests {
    private static func limit(_ id: String = "cold", high: Double = 8, for seconds: Int64 = 0) -> AlarmLimit {
        AlarmLimit(
            id: id, metric: Metric(unchecked: "t"), low: 0, high: high, patience: seconds * 1_000_000, priority: .high)
    }

    private func isRecovery(_ body: BodyText) -> Bool { body.has("ended_because", #""recovered""#) }

    @Test(arguments: [(12, 4), (12, 12), (-5, 4)] as [(Double, Int)])
    func oneCoolReadingAmongBadOnesSendsNothing(value: Double, count: Int) {
        var site = SiteBench(Self.limit(for: 300))
        site.sender.core.valueLimits = site.owner.models.limits

        #expect((0..<9).flatMap { _ in site.hear(12, for: 50) }.count == 1)
        site.hear(4)
        #expect((0..<count).flatMap { _ in site.hear(value, for: 50) }.isEmpty)
        #expect(site.hear(4, for: 70).map(isRecovery) == [true])
    }

    @Test(arguments: [0, 300], [(0, .swung), (1, .swung), (4, .recovered)] as [(Int, Ending)])
    func aSwingIsNoRecovery(wait: Int64, between: (count: Int, why: Ending)) {
        var site = SiteBench(Self.limit(for: wait))
        site.sender.core.valueLimits = site.owner.models.limits
        for _ in 0..<9 { site.hear(12, for: 50) }
        let values = Array(repeating: 4.0, count: between.count) + Array(repeating: -5.0, count: 9)
        let told = values.flatMap { site.hear($0, for: 50) }
        #expect(told.first?.has("ended_because", "\"\(between.why.name)\"") == true)
        #expect(told.last?.has("priority", #""high""#) == true && !told.dropFirst().contains(where: isRecovery))
    }

    @Test(arguments: [true, false]) func onlyASenderWithThePlantTakesALimitForRemoved(hasPlant: Bool) {
        var site = SiteBench(Self.limit())
        site.hear(12, for: 600)
        if hasPlant { site.sender.core.valueLimits = LimitIndex() }
        let verdict = Verdict(result: .learning, score: 0, model: .none, isLate: false)
        let row = LatestMetric(
            metric: Metric(unchecked: "t"), value: 12, verdict: verdict, time: site.owner.time(), isSilent: false)
        let ends = site.sender.core.ends(
            shownBy: [LiveReading(device: SlotBench.device, metric: row)], now: site.sender.now)
        #expect(ends.count == (hasPlant ? 1 : 0))
    }

    @Test func aSwingWhoseRowTheFeedLostIsNoRecovery() {
        var site = SiteBench(Self.limit(for: 300))
        site.sender.core.valueLimits = site.owner.models.limits
        for _ in 0..<9 { site.hear(12, for: 50) }
        site.hear(4)
        site.owner.hear(-5)
        site.owner.rows = []
        // An owner makes no round while its ticks leap.
        site.owner.wait(45)
        site.sender.wait(45)
        let told = site.pass(site.owner.rows, for: 50) + (0..<9).flatMap { _ in site.hear(-5, for: 50) }
        #expect(told.first?.has("ended_because", #""swung""#) == true)
    }

    @Test func aSwingThatTheDetectorSeesFirstIsNoRecovery() {
        var site = SiteBench(Self.limit(for: 300))
        site.sender.core.valueLimits = site.owner.models.limits
        for _ in 0..<9 { site.hear(12, for: 50) }
        site.hear(4)
        site.verdict = Verdict(result: .anomaly, score: 0.9, model: ModelID(name: "t", version: 1), isLate: false)
        #expect(site.hear(-5).first?.has("ended_because", #""swung""#) == true)
    }

    @Test(arguments: [(-5, .swung), (4, .recovered)] as [(Double, Ending)])
    func anIncidentWaitsForItsMembersSwing(last: Double, why: Ending) {
        var (bench, feed, limit) = (AlertBench.sender(activeDevices: 5), LiveEpisodes(), Self.limit(for: 300))
        bench.core.valueLimits = LimitIndex([limit])
        func hear(_ value: Double, isFault: Bool) -> [BodyText] {
            let verdict = Verdict(result: isFault ? .anomaly : .normal, score: 0.9, model: limit.model, isLate: false)
            let row = LatestMetric(
                metric: limit.metric, value: value, verdict: isFault ? verdict.with(limit.finding(value)) : verdict,
                time: bench.time, isSilent: false)
            let rows = (0..<5).map { LiveReading(device: DeviceID(unchecked: "d\($0)"), metric: row) }
            bench.core.note(rows, now: bench.now)
            bench.give(.heard(feed.take(rows, at: bench.time)))
            bench.wait(300)
            bench.recordAll()
            return bench.answerPosts().map { BodyText($0.body) }
        }
        #expect(hear(12, isFault: true).count == 1)
        #expect(hear(-5, isFault: false).isEmpty)
        #expect(hear(last, isFault: why == .swung).contains { $0.has("ended_because", "\"\(why.name)\"") })
    }

    @Test(arguments: [30, 3_000]) func aRepairIsNoFaultAlthoughTheWarmthHasBecomeUsual(count: Int) {
        var site = SiteBench(Self.limit())
        for index in 0..<count {
            site.owner.hear(12 + 0.1 * Double(index % 3))
            site.owner.now += 120
            site.sender.wait(120)
        }
        #expect(site.hear(12).count == 1)
        #expect((0..<4).flatMap { _ in site.hear(4, for: 30) }.map(isRecovery) == [true])
    }

    @Test func anUnusualValueWithinTheLimitDoesNotBringItsAlarmBack() {
        var site = SiteBench(Self.limit())
        site.hear(12)
        #expect(site.hear(4, for: 70).map(isRecovery) == [true])
        site.verdict = Verdict(result: .anomaly, score: 0.9, model: ModelID(name: "t", version: 1), isLate: false)
        #expect(site.hear(6).map { $0.has("priority", #""low""#) && $0.has("occasion", #""first""#) } == [true])
    }

    @Test func anUnusualValueBeyondAMilderLimitSendsNoEnd() {
        var site = SiteBench(Self.limit(), Self.limit("mild", high: 5, for: 3_000))
        site.sender.core.valueLimits = site.owner.models.limits
        site.hear(12)
        site.hear(4)
        site.verdict = Verdict(result: .anomaly, score: 0.9, model: ModelID(name: "t", version: 1), isLate: false)
        #expect(site.hear(6).isEmpty)
    }

    @Test func aThawMakesTheDetectorForgetNothing() {
        var owner = FaultBench(for: 0)
        let start = owner.time()
        for value in (0..<40).map({ 4 + 0.1 * Double($0 % 3) }) + [12, 4, 4] {
            owner.hear(value)
            owner.wait(5)
        }
        #expect(
            owner.slot.series?[Series(device: SlotBench.device, metric: Metric(unchecked: "t"))]?.detector.learnsSince
                == start)
    }

    /// On its first day, a series is left to its limit.
    @Test func aLeapAfterAThawIsFoundFromTheSecondDayOn() {
        var owner = FaultBench(for: 0)
        for value in (0..<200).map({ 4 + 0.1 * Double($0 % 3) }) + [12, 4, 4.1, 4.2] {
            owner.hear(value)
            owner.now += 600
        }
        #expect(owner.hear(-40)?.result == .anomaly)
    }

    @Test(arguments: ["a", "z"]) func aSecondLimitOfEqualPriorityIsNews(id: String) {
        var site = SiteBench(Self.limit(), Self.limit(id, high: 9))
        #expect(site.hear(8.5).count == 1)
        site.see()
        #expect(site.hear(9.5).map { $0.has("limit_id", "\"\(id)\"") } == [true])
        #expect(site.hear(9.5, for: 100).isEmpty && site.state == .open)
    }
}
