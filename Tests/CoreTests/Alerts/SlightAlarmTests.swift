import Alerting
import Core
import Ports
import Telemetry
import Testing

/// The rule `low in digest`. The bench's clock starts on a Sunday at 15:00 UTC.
@Suite struct SlightAlarmTests {
    private static let day: Int64 = 86_400_000_000
    private static let morning = Instant(rfc3339: "2026-11-23T08:00:00Z") ?? .epoch

    private func bench(_ rules: [String] = [], form: String = "ntfy") throws -> AlertBench {
        let rules = try (["low in digest"] + rules).map { try #require(AlertRule($0)) }
        return AlertBench.sender {
            ($0.targets, $0.rules) = ([AlertTarget(id: "t", label: "", name: "phone", form: form, isRead: true)], rules)
        }
    }

    private func alarm(
        _ device: String, end: Double? = nil, kind: AnomalyEpisode.Kind = .anomaly, score: Double = 0.6,
        _ priority: AlarmPriority = .low, fate: Alert.Fate = .told
    ) -> Alarm {
        var alert = Alert(AlertBench.episode(device, 0, end, kind: kind, score: score), fate: fate)
        alert.priority = priority
        return Alarm(alert)
    }

    private func status(of alarm: Alarm, _ bench: AlertBench, digest: AlertDelivery? = nil) throws -> DeliveryStatus {
        let plan = DeliveryPlan(
            alarm, conversations: [:], settings: bench.core.settings, names: NameCatalogue(), at: bench.time)
        plan.digests["t"] = digest
        return try #require(plan.statuses.first)
    }

    /// Mirrors `BulletinWriter.compose`.
    /// - Returns: The message's body; empty if there is none.
    private func digest(
        of alarms: [Alarm], day: Int64 = 0, _ rules: [String] = [], pauses: Pauses = Pauses(),
        stored: inout [AlertDelivery]
    ) throws -> String {
        let (settings, names) = (try bench(rules).core.settings, NameCatalogue())
        let now = Self.morning.advanced(byMicroseconds: day * Self.day)
        let bulletin = try #require(Bulletin.due(settings, at: now).first)
        stored.removeAll { now.microseconds(since: $0.created) > AlertRetention.deliveriesKept }
        let found = alarms.filter { $0.alert.episode.end ?? now >= bulletin.digestQuery(settings).from }
        let collected = try #require(CollectedDigest(bulletin, settings, names: names, at: now))
        let made = collected.deliveries(of: collected.kept(among: found, pauses: pauses), stored: stored)
        stored += made
        return String(decoding: made.flatMap(\.body), as: UTF8.self)
    }

    @Test(arguments: [
        ([], true), (["night: only high"], true), (["mon-fri: digest at 07:30"], true), (["sat-sun: nothing"], true),
        (["digest never"], false), (["mon: digest at 08:00"], false), (["07:00-09:00: nothing"], false),
    ])
    func aSlightAlarmWaitsOnlyIfADigestWillTellIt(rules: [String], waits: Bool) throws {
        var bench = try bench(rules)
        #expect(try status(of: alarm("d"), bench).isOfDigest == waits)
        bench.give(.heard([AlertBench.episode("d", 0, score: 0.6)]))
        bench.wait(3)
        #expect(bench.records.flatMap(\.change.alerts).last?.priority == .low)
        #expect(bench.deliverAll().isEmpty == waits)
    }

    @Test func whatNeedsAPersonDoesNotWait() throws {
        let limit = Alarm(Alert(DeliveryTests.broken(0, nil, .low), fate: .told))
        for one in [alarm("d", .medium), alarm("d", .high), alarm("*", kind: .system), alarm("*", kind: .fleet), limit]
        {
            #expect(try status(of: one, bench()).state == .waiting, "\(one.id)")
        }
        #expect(try status(of: alarm("d"), bench(form: "call")).state == .waiting)
        var bench = try bench()
        bench.give(.heard([DeliveryTests.broken(0, nil, .low)]))
        bench.wait(3)
        #expect(bench.deliverAll().count == 1)
    }

    @Test func theStatusSaysWhenTheDigestComesAndWhetherItCame() throws {
        let bench = try bench()
        for one in [alarm("d"), alarm("d", end: 1), alarm("d", kind: .silence)] {
            let held = try status(of: one, bench)
            #expect(held.state == .held && held.at == Self.morning && held.isOfDigest)
        }
        #expect(try !status(of: alarm("d"), self.bench(["only device other"])).isOfDigest)
        var stored: [AlertDelivery] = []
        _ = try digest(of: [alarm("d")], stored: &stored)
        var message = try #require(stored.first)
        #expect(Bulletin.digest(of: try #require(stored.last), bench.core.settings) == message.key)
        #expect(try status(of: alarm("d"), bench, digest: message).state == .waiting)
        message.trouble = "status 500"
        #expect(try status(of: alarm("d"), bench, digest: message).state == .failing)
        message.state = .delivered
        #expect(try status(of: alarm("d"), bench, digest: message).state == .sent)
    }

    @Test func theDigestRanksAllThatWaitedAndForgetsNoActiveAlarm() throws {
        var stored: [AlertDelivery] = []
        let alarms = [
            alarm("past", end: 60, score: 0.9), alarm("mild"), alarm("strong", score: 0.7),
            alarm("quiet", kind: .silence, score: 0),
        ]
        let first = try digest(of: alarms, stored: &stored)
        #expect(first.contains(/3 new and still open, 0 open from before, 1 over.*quiet.*strong.*mild.*Over:.*past/))
        let second = try digest(of: alarms, day: 1, stored: &stored)
        #expect(second.contains("0 new and still open, 3 open from before, 0 over") && !second.contains("past"))
    }

    @Test func aLongAlarmIsNotToldAgainWhenItsFirstMarkExpires() throws {
        var stored: [AlertDelivery] = []
        #expect(try digest(of: [alarm("d")], stored: &stored) != "")
        for day: Int64 in 5...13 {
            #expect(try digest(of: [alarm("d", end: 5 * 86_400)], day: day, stored: &stored) == "")
        }
    }

    @Test func theDigestLeavesOutWhatIsToldSeenMutedOrForOthers() throws {
        var (seen, sent) = (alarm("p-seen"), alarm("p-sent"))
        seen.acknowledgement = .init(by: "Anna", at: Self.morning, note: "", priority: .low)
        sent.alert.times = 2
        let mute = Mute(scope: .init(device: DeviceID(unchecked: "p-mute")), since: .epoch, until: nil, reason: "")
        let alarms = [
            seen, sent, alarm("p-mute"), alarm("p-held", fate: .muted), alarm("tank"), alarm("p-now", .medium),
        ]
        var stored = [AlertBench().start(of: sent.alert)]
        #expect(try digest(of: alarms, ["only device p*"], pauses: Pauses(mutes: [mute]), stored: &stored) == "")
        #expect(try digest(of: alarms, day: 1, ["only device p*"], stored: &stored).contains(/: 1 new.*p-mute/))
    }

    @Test func anAlarmThatRoseAndEndedUnsentIsInTheDigest() throws {
        let (lost, told) = (alarm("lost", end: 60, .medium), alarm("told", end: 60, .medium))
        var stored = [AlertBench().start(of: told.alert, to: "other")]
        stored[0].priority = .medium
        #expect(try digest(of: [lost, told], stored: &stored).contains(/, 1 over.*lost/))
    }

    @Test func theRuleHasNoHoursAndContradictsNone() throws {
        #expect(AlertRule("night: low in digest") == nil && AlertRule("a: low  in digest")?.receiver == "a")
        let rules = try ["low in digest", "nothing", "digest never"].map { try #require(AlertRule($0)) }
        #expect(AlertRule.contradiction(in: rules) == nil)
    }
}
