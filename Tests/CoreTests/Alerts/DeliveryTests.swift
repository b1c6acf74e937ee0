import Alerting
import Core
import Ports
import Telemetry
import Testing

/// What a receiver has heard follows the alarm's state. The bench's clock starts on a Sunday at 15:00 UTC.
@Suite struct DeliveryTests {
    private static let phone = AlertTarget(id: "p", label: "", name: "phone", isRead: true)
    private static let program = AlertTarget(id: "l", label: "", name: "log")

    private static func sender(_ rules: String..., to targets: [AlertTarget] = [phone]) -> AlertBench {
        AlertBench.sender { settings in
            (settings.targets, settings.rules) = (targets, rules.compactMap { AlertRule($0) })
            settings.limits.goneAfter = 30 * 86_400_000_000
        }
    }

    static func broken(
        _ start: Double, _ end: Double? = nil, value: Double = 9, device: String = "d",
        _ priority: AlarmPriority = .high
    ) -> AnomalyEpisode {
        let plain = AlertBench.episode(device, start, end, metric: "t-\(device)")
        let limit = AlarmLimit(id: "l", metric: plain.series.metric, low: 2, high: 8, priority: priority)
        return AnomalyEpisode(
            id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak, end: plain.end,
            score: limit.score(value), value: value, finding: limit.finding(value), model: limit.model)
    }

    /// Lets time pass, and returns each message as its target and its occasion, or `end`.
    static func run(_ bench: inout AlertBench, for seconds: Int, seen: [Alarm] = []) -> [String] {
        var told: [String] = []
        for _ in 0..<seconds / 5 {
            bench.answerLook { $0.handled = seen }
            bench.wait(5)
            for _ in 0..<4 {
                bench.recordAll()
                told += bench.answerPosts().map { post in
                    let occasion = BodyText(post.body).text.firstMatch(of: /"occasion":"(\w+)"/)?.1
                    return "\(post.key.target) \(occasion ?? "end")"
                }
            }
        }
        return told
    }

    static func acknowledged(_ episode: AnomalyEpisode, _ bench: AlertBench) -> [Alarm] {
        var alert = Alert(episode, fate: .told)
        alert.priority = .high
        guard case .done(let seen) = Alarm(alert).after(AlarmAct(.acknowledge, by: "anna", at: bench.time)) else {
            return []
        }
        return [seen]
    }

    @Test func anAlarmThatReturnsAfterItsEndIsToldAgainAndAStutterIsNot() {
        var bench = Self.sender()
        var told: [String] = []
        for (start, pause) in [(0.0, 30), (40, 30), (80, 100)] {
            for (end, seconds) in [(nil, 10), (start + 10, pause)] as [(Double?, Int)] {
                bench.give(.heard([Self.broken(start, end)]))
                told += Self.run(&bench, for: seconds)
            }
        }
        #expect(told == ["p first", "p end"])
        bench.give(.heard([Self.broken(190)]))
        #expect(Self.run(&bench, for: 60) == ["p returned"])
    }

    @Test func anAlarmThatKeepsReturningFallsQuietWithAStartAsItsLastWord() {
        var bench = Self.sender(to: [Self.program])
        var told: [String] = []
        for start in stride(from: 0.0, to: 1_800, by: 120) {
            bench.give(.heard([Self.broken(start, start + 1)]))
            told += Self.run(&bench, for: 120)
        }
        #expect(told.count == 7 && told.last == "l returned")
        #expect(Self.run(&bench, for: 600) == ["l end"])
    }

    @Test func onlyAMuchWorseValueIsToldAgain() {
        var bench = Self.sender()
        bench.give(.heard([Self.broken(0)]))
        #expect(Self.run(&bench, for: 10) == ["p first"])
        let seen = Self.acknowledged(Self.broken(0), bench)
        for (value, told) in [(10.5, []), (40, ["p worse"]), (45, [])] {
            bench.give(.heard([Self.broken(0, value: value)]))
            #expect(Self.run(&bench, for: 10, seen: seen) == told)
        }
    }

    @Test func aSwingToTheOtherLimitIsANewAlarmAfterTheEndOfTheOld() {
        var (bench, feed) = (Self.sender(), LiveEpisodes())
        var told: [String] = []
        for (second, value) in [(0.0, 30.0), (10, 1)] {
            let one = Self.broken(second, value: value)
            let verdict = Verdict(
                result: .anomaly, score: one.score, model: one.model, isLate: false, reason: one.reason)
            let metric = LatestMetric(
                metric: one.series.metric, value: value, verdict: verdict, time: one.start, isSilent: false)
            bench.give(.heard(feed.take([LiveReading(device: one.series.device, metric: metric)], at: bench.time)))
            told += Self.run(&bench, for: 10)
        }
        #expect(told == ["p first", "p end", "p first"] && Self.run(&bench, for: 120) == [])
    }

    @Test func peopleAreRemindedOfAHighAlarmUntilItIsSeenAndProgramsOnlyByARule() {
        let ticker = AlertTarget(id: "t", label: "", name: "ticker")
        var bench = Self.sender("ticker: only high", "ticker: repeat 50m", to: [Self.phone, Self.program, ticker])
        bench.give(.heard([Self.broken(0), Self.broken(0, device: "e", .medium)]))
        #expect(Self.run(&bench, for: 60).count == 5)
        #expect(Self.run(&bench, for: 3_600) == ["p reminder", "t reminder", "p reminder"])
        #expect(Self.run(&bench, for: 7_200, seen: Self.acknowledged(Self.broken(0), bench)) == [])
    }

    @Test(arguments: [false, true]) func theBossHearsOnlyOfWhatStaysUnseen(isSeen: Bool) {
        var bench = Self.sender("log: unseen for 15m", to: [Self.phone, Self.program])
        bench.give(.heard([Self.broken(0)]))
        #expect(Self.run(&bench, for: 890) == ["p first"])
        let seen = isSeen ? Self.acknowledged(Self.broken(0), bench) : []
        #expect(Self.run(&bench, for: 60, seen: seen) == (isSeen ? [] : ["l first"]))
    }

    @Test(arguments: [Alert.Fate.told, .unwanted, .muted]) func aNewReceiverGetsTheActiveAlarmsOnly(fate: Alert.Fate) {
        var bench = AlertBench(AlertSettings(targets: [Self.phone], node: "n"))
        bench.give(.sending(true))
        bench.answerLook {
            $0.alerts = [Self.broken(-60), Self.broken(-600, -500, device: "e")].map { Alert($0, fate: fate) }
        }
        #expect(Self.run(&bench, for: 60) == ["p first"])
    }

    @Test func aHighAlarmOvertakesLowOnes() {
        var bench = Self.sender(to: [AlertTarget(id: "c", label: "", spacing: 1_000_000)])
        bench.give(.heard((0..<20).map { Self.broken(0, device: "d\($0)", .low) }))
        _ = Self.run(&bench, for: 5)
        bench.give(.heard([Self.broken(5, device: "urgent")]))
        bench.wait(2)
        bench.recordAll()
        _ = bench.answerPosts()
        bench.wait(1)
        #expect(bench.posts.map(\.key.alert) == [Self.broken(5, device: "urgent").id])
    }

    @Test func aLimitThatBreaksDuringAnotherAlarmIsNewsAtTheSamePriority() throws {
        let bench = Self.sender()
        var alarm = Alarm(Alert(Self.broken(0, nil, value: 8.1, .medium), fate: .told))
        func state(after message: AlertDelivery) -> DeliveryStatus.State? {
            DeliveryPlan(
                alarm, conversations: ["p": Conversation([message])], settings: bench.core.settings,
                names: NameCatalogue(), at: bench.time
            ).statuses.first?.state
        }
        alarm.alert.priority = .medium
        var message = bench.start(of: alarm.alert, to: "p")
        (message.priority, message.value, message.isOfLimit) = (.medium, 8.1, true)
        #expect(state(after: message) == .sent)
        message.isOfLimit = false
        #expect(state(after: message) == .waiting)
        for (seen, isKept) in [(8.05, true), (7.9, false)] {
            var before = alarm
            (before.alert.episode, before.acknowledgement) = (Self.broken(0, nil, value: seen, .medium), nil)
            guard case .done(let done) = before.after(AlarmAct(.acknowledge, by: "anna", at: bench.time)) else {
                Issue.record("not acknowledged")
                return
            }
            alarm.acknowledgement = done.acknowledgement
            #expect((alarm.acknowledgement(at: bench.time) != nil) == isKept)
        }
    }

    @Test func aLimitThatBreaksAgainAfterItsAcknowledgementIsUnseen() throws {
        var bench = Self.sender()
        var alarm = try #require(Self.acknowledged(Self.broken(0), bench).first)
        bench.wait(100)
        #expect(alarm.state(at: bench.time) == .acknowledged)
        (alarm.alert.times, alarm.alert.through) = (2, Self.broken(90).start)
        #expect(alarm.state(at: bench.time) == .open)
    }

    @Test func theWaitOfAnEscalationBeginsWithTheFirstMessage() {
        var bench = Self.sender("log: unseen for 1m", to: [Self.program, Self.phone])
        bench.give(.heard([Self.broken(-600)]))
        #expect(Self.run(&bench, for: 55) == ["p first"])
        #expect(Self.run(&bench, for: 20) == ["l first"])
    }

    @Test func anIncidentNamesItsWorstLimitAndHidesNoLaterOne() throws {
        var bench = Self.sender()
        func freezer(_ number: Int, _ start: Double, _ value: Double = 9) -> AnomalyEpisode {
            let (plain, one) = (AlertBench.episode("f\(number)", start), Self.broken(start, value: value))
            return AnomalyEpisode(
                id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak, end: nil,
                score: one.score, value: value, reason: one.reason, model: one.model)
        }
        bench.give(.heard((0..<5).map { freezer($0, 0) }))
        bench.wait(5)
        let incident = try #require(bench.records.last?.change.alerts.last)
        #expect(incident.episode.words(names: NameCatalogue()).hasSuffix("; the worst is 9, above the limit of 8"))
        #expect(Self.run(&bench, for: 10) == ["p first"])
        let seen = Self.acknowledged(incident.episode, bench)
        #expect(Self.run(&bench, for: 10, seen: seen) == [])
        bench.give(.heard([freezer(9, 25)]))
        #expect(Self.run(&bench, for: 10, seen: seen) == ["p first"])
        bench.give(.heard([freezer(0, 0, 60)]))
        #expect(Self.run(&bench, for: 10, seen: seen) == ["p worse"])
    }

    @Test(arguments: [(["battery"], false), (["battery", "t"], true)])
    func aSilentDeviceIsMutedOnlyIfAllItsMetricsAre(muted: [String], isHeld: Bool) {
        var silence = AlertBench.episode("freezer", 0, metric: "battery", kind: .silence)
        silence.types = [Metric(unchecked: "t[0]")]
        let mutes = muted.map {
            Mute(scope: .init(metric: Metric(unchecked: $0)), since: .epoch, until: nil, reason: "")
        }
        #expect((Mute.holding(silence, among: mutes, at: .epoch) != nil) == isHeld)
    }

    @Test func theSilenceOfASeriesEndsWithItsLimitAndRulesKnowItsFamily() {
        var bench = Self.sender("only type t")
        let plain = AlertBench.episode("d", 0, metric: "t[0]", kind: .silence)
        bench.core.valueLimits = LimitIndex([AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 8)])
        bench.give(
            .heard([
                AnomalyEpisode(
                    id: plain.id, kind: .silence, series: plain.series, start: plain.start, peak: plain.peak, end: nil,
                    score: 0.5, value: 1, finding: .seriesSilence(usualInterval: 1_000_000), model: .none)
            ]))
        #expect(Self.run(&bench, for: 300) == ["p first"])
        bench.core.valueLimits = LimitIndex()
        #expect(Self.run(&bench, for: 60) == ["p end"])
    }

    @Test func aThawIsToldAfterARestoreHasRepeatedTheLastOne() {
        var bench = Self.sender()
        bench.give(.heard([Self.broken(-20, -15), Self.broken(-14, -10, value: 1)]))
        #expect(Self.run(&bench, for: 5).sorted() == ["p end", "p first", "p first"])
        bench.give(.heard([Self.broken(5)]))
        #expect(Self.run(&bench, for: 5).contains("p returned"))
    }

    @Test func anAlarmSaysWhyAReceiverHasNotHeardOfIt() throws {
        let bench = Self.sender("phone: sat-sun: only high", "log: unseen for 1h", to: [Self.phone, Self.program])
        let alarm = Alarm(Alert(Self.broken(0, nil, .medium), fate: .told))
        func statuses(_ messages: [AlertDelivery] = [], mutes: [Mute] = []) -> [DeliveryStatus] {
            DeliveryPlan(
                alarm, conversations: ["p": Conversation(messages)], settings: bench.core.settings,
                names: NameCatalogue(), pauses: Pauses(mutes: mutes), at: bench.time
            ).statuses
        }
        #expect(
            statuses() == [
                DeliveryStatus(
                    "phone", .held, at: Instant(rfc3339: "2026-11-23T00:00:00Z"),
                    #"by the rule "phone: sat-sun: only high""#),
                DeliveryStatus(
                    "log", .held, at: Instant(rfc3339: "2026-11-22T16:00:00Z"), #"by the rule "log: unseen for 1h""#),
            ])
        let mute = Mute(scope: Mute.Scope(), since: .epoch, until: nil, reason: "repair")
        #expect(statuses(mutes: [mute]).first == DeliveryStatus("phone", .muted, "repair"))
        var message = bench.start(of: alarm.alert, to: "p")
        #expect(statuses([message]).first == DeliveryStatus("phone", .sent, at: bench.time))
        (message.state, message.tried, message.trouble) = (.pending, bench.time, "answered 404")
        #expect(statuses([message]).first == DeliveryStatus("phone", .failing, at: bench.time, "answered 404"))
    }
}
