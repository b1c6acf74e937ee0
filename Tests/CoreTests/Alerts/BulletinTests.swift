import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Messages at set times.
@Suite struct BulletinTests {
    private static let hour: Int64 = 3_600_000_000

    private func settings(_ rules: String...) throws -> AlertSettings {
        var settings = AlertSettings(targets: [AlertTarget(id: "t", label: "t", name: "phone")], node: "n0")
        settings.rules = try rules.map { try #require(AlertRule($0)) }
        let summer = LocalClock.Change(time: try time("2026-03-29T01:00:00Z"), offset: 2 * Self.hour)
        settings.clock = LocalClock(first: Self.hour, changes: [summer])
        return settings
    }

    private func time(_ text: String) throws -> Instant { try #require(Instant(rfc3339: text)) }

    private func slight(_ device: String, end: Double? = 600, fate: Alert.Fate = .unwanted) -> Alarm {
        let plain = AlertBench.episode(device, 0, end)
        let episode = AnomalyEpisode(
            id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak, end: plain.end,
            score: 0.53, value: 1, reason: "odd, unconfirmed by the other metrics", model: plain.model)
        return Alarm(Alert(episode, fate: fate))
    }

    @Test func theTimesFollowTheRulesAndTheClocks() throws {
        func due(_ settings: AlertSettings) throws -> [String] {
            Bulletin.due(settings, at: try time("2026-03-29T12:00:00Z")).map { settings.clock.minute(of: $0.time) }
        }
        #expect(try due(settings()) == ["2026-03-29 08:00"])
        #expect(try due(settings("digest at 5", "phone: mon-fri: digest at 06:30|18:00")) == ["2026-03-27 18:00"])
        #expect(try due(settings("digest never")) + due(settings("unseen for 10m")) == [])
        for wrong in ["digest", "digest at", "digest at 25:00", "digest at 6|"] { #expect(AlertRule(wrong) == nil) }
    }

    @Test func theReportIsDueOnTheFirstOfAMonth() throws {
        let settings = try settings("digest never", "report at 06:00")
        let due = try ["2026-04-01T03:59:00Z", "2026-04-02T12:00:00Z", "2026-04-09T12:00:00Z"].map {
            Bulletin.due(settings, at: try time($0)).map { settings.clock.minute(of: $0.time) }
        }
        #expect(due == [[], ["2026-04-01 06:00"], []])
    }

    @Test(arguments: [("mon: report at 06:00", "2026-03-23 00:00"), ("daily-report at 06:00", "2026-03-29 00:00")])
    func aReportOfDaysCoversThoseSinceTheLast(rule: String, from: String) throws {
        let settings = try settings("digest never", rule)
        let spans = Bulletin.due(settings, at: try time("2026-03-30T04:01:00Z")).map { $0.span(settings) }
        #expect(
            spans.flatMap { [$0.lowerBound, $0.upperBound] }.map(settings.clock.minute) == [from, "2026-03-30 00:00"])
    }

    @Test func theHandOverTellsWhatHappenedSinceTheOneBefore() throws {
        var settings = try settings("digest never", "hand-over at 06:00|14:00|22:00")
        settings.language = .german
        let now = try time("2026-11-22T21:01:00Z")
        let bulletin = try #require(Bulletin.due(settings, at: now).first)
        let note = JournalEntry(.note, Alarm.Remark(by: "Anna", at: now, note: "Dichtung getauscht"))
        let message = bulletin.handOver(
            alarms: [slight("pump"), slight("press", end: nil)], entries: [note], settings, names: NameCatalogue(),
            at: now)
        let text = String(decoding: message.body, as: UTF8.self)
        #expect(text.contains(/Seit 2026-11-22 14:00: 1 offen.*press.*Anna: Dichtung getauscht.*pump/), "\(text)")
    }

    @Test func theDigestTellsWhatEndedUnsentAndMarksIt() throws {
        let (settings, now) = (try settings("only device p*"), try time("2026-11-23T09:00:00Z"))
        let bulletin = try #require(Bulletin.due(settings, at: now).first)
        let alarms = [slight("pump"), slight("press", end: nil), slight("pipe", fate: .told), slight("tank")]
        let untold = bulletin.untold(among: alarms, settings, names: NameCatalogue(), at: now)
        #expect(untold == [alarms[0].alert])
        var bench = AlertBench.sender()
        bench.give(.composed(bulletin.digest(of: untold, settings, names: NameCatalogue(), at: now)))
        #expect(
            Set(bench.records.flatMap(\.change.deliveries).map(\.key)) == [bulletin.key, bulletin.mark(of: untold[0])])
        bench.recordAll()
        #expect(bench.posts.count == 1 && BodyText(bench.posts).text.contains("2026-11-22 17:00 pump, t: "))
        #expect(bulletin.digest(of: [], settings, names: NameCatalogue(), at: now) == [])
    }
}
