import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Rules, repetitions and the pace of deliveries. The bench's clock starts at 15:00 UTC.
@Suite struct AudienceTests {
    private static let phone = AlertTarget(id: "p", label: "", name: "phone")
    private static let log = AlertTarget(id: "l", label: "", name: "log")
    private static let manager = AlertTarget(id: "m", label: "", forgets: true)
    private static let hour = 3_600.0

    private static func sender(
        _ rules: String..., to targets: [AlertTarget] = [phone, log], offsetHours: Int64 = 0
    ) -> AlertBench {
        AlertBench.sender { settings in
            settings.targets = targets
            settings.rules = rules.compactMap { AlertRule($0) }
            settings.clock = LocalClock(first: offsetHours * 3_600_000_000)
            settings.limits.goneAfter = 30 * 86_400_000_000
            #expect(settings.rules.count == rules.count)
        }
    }

    /// Lets time pass, and returns the deliveries that the receivers accepted.
    private static func run(
        _ bench: inout AlertBench, for seconds: Double, step: Double = 10,
        answer: (AlertDelivery) -> PostAnswer = { _ in .answered(status: 200, retryAfter: nil) }
    ) -> [AlertDelivery] {
        var accepted: [AlertDelivery] = []
        for _ in 0..<Int(seconds / step) {
            bench.wait(step)
            bench.answerLook()
            bench.recordAll()
            while !bench.posts.isEmpty {
                let post = bench.posts.removeFirst()
                if PostVerdict(answer(post)) == .delivered { accepted.append(post) }
                bench.give(.posted(post.key, answer(post)))
                bench.recordAll()
            }
        }
        return accepted
    }

    private static func told(_ deliveries: [AlertDelivery]) -> [String] {
        deliveries.map { "\($0.key.target) \($0.key.alert.text.prefix { $0 != "/" }) \($0.key.event.name)" }.sorted()
    }

    @Test func theDemoDrawsNoRealDeviceIntoAnIncident() {
        var bench = AlertBench.sender(activeDevices: 10)
        bench.give(.heard(((0..<8).map { "starling-demo-\($0)" } + ["real"]).map { AlertBench.episode($0, 0) }))
        bench.wait(3)
        let told = bench.deliverAll()
        #expect(told.count == 1 && told.allSatisfy { $0.hasPrefix("real/") })
    }

    @Test(arguments: [
        "", "only", "only urgent", "only high|", "only place", "night only high", "night: day: nothing",
        "a: b: nothing",
        "25-3: nothing x", "8:60-9:00: nothing", "8:00-8:00: nothing", ": nothing", "nothing at all",
    ])
    func otherTextsAreNoRules(text: String) { #expect(AlertRule(text) == nil) }

    @Test(arguments: [
        ("night: only high", 0, true), ("night: only high", 7, false), ("night: only high", -10, false),
        ("night: only high", -9, true), ("day: nothing", 0, false), ("phone: 15-16: nothing", 0, false),
        ("14:00-15:00: phone: nothing", 0, true), ("phone: only low | medium", 0, true), ("log: nothing", 0, true),
        ("only type p*|t", 0, true), ("only type p*", 0, false), ("only device tank 1", 0, true),
        ("only device press-*", 0, false), ("only place barn", 0, true), ("only place Barn/South", 0, false),
    ])
    func aRuleAdmitsOrHoldsBack(rule: String, offsetHours: Int64, isSent: Bool) {
        var bench = Self.sender(rule, offsetHours: offsetHours)
        let place = NameEntry(DeviceID(unchecked: "tank 1"), .place, "Barn/North")
        bench.core.names = NameCatalogue().applying([place])
        bench.give(.heard([AlertBench.episode("tank 1", 0)]))
        #expect(Self.run(&bench, for: 60).contains { $0.key.target == "p" } == isSent)
    }

    @Test func anAlarmOfTheNightIsSentInTheMorningIfItStillHolds() {
        var bench = Self.sender("phone: night: only high", offsetHours: 14)
        bench.give(.heard([AlertBench.episode("brief", 0), AlertBench.episode("lasting", 0, metric: "u")]))
        #expect(Self.told(Self.run(&bench, for: 60)) == ["l brief start", "l lasting start"])
        bench.give(.heard([AlertBench.episode("brief", 0, 50)]))
        #expect(Self.told(Self.run(&bench, for: Self.hour - 70)) == ["l brief end"])
        #expect(Self.told(Self.run(&bench, for: 17 * Self.hour, step: 60)) == ["p lasting start"])
        // It is night again, and the phone still gets the end of what it has heard of.
        bench.give(.heard([AlertBench.episode("lasting", 0, 17.5 * Self.hour, metric: "u")]))
        #expect(Self.told(Self.run(&bench, for: 60)) == ["l lasting end", "p lasting end"])
    }

    @Test func aSuccessorSendsEndsOnlyToThoseTargetsThatGotTheStart() {
        var bench = Self.sender("phone: nothing")
        let episodes = [AlertBench.episode("heard", -60), AlertBench.episode("unheard", -60, metric: "u")]
        bench.wait(30)
        let alerts = episodes.map { Alert($0, fate: .told) }
        let told = [bench.start(of: alerts[0], to: "p")] + alerts.map { bench.start(of: $0, to: "l") }
        bench.answerLook { ($0.alerts, $0.told) = (alerts, told) }
        bench.give(.heard([AlertBench.episode("heard", -60, 0), AlertBench.episode("unheard", -60, 0, metric: "u")]))
        #expect(Self.told(Self.run(&bench, for: 60)) == ["l heard end", "l unheard end", "p heard end"])
    }

    @Test(arguments: [
        ("only device d7*", ["p fleet start"]), ("only device d7", ["p d7 start"]), ("only device e*", []),
    ])
    func aReceiverGetsItsPartOfAnIncident(rule: String, told: [String]) {
        var bench = Self.sender(rule, to: [Self.phone])
        bench.give(.heard((0..<1_000).map { AlertBench.episode("d\($0)", 0) }))
        #expect(Self.told(Self.run(&bench, for: 60)) == told)
    }

    @Test func anAlarmOfHoursIsRepeatedEveryMinuteAndItsEndForAWhile() {
        var bench = Self.sender(to: [Self.manager, Self.log])
        let episode = AlertBench.episode("d", 0)
        bench.give(.heard([episode]))
        let firing = Self.run(&bench, for: 6 * Self.hour)
        let repetitions = firing.filter { $0.key == .repetition(to: "m") }
        #expect(firing.count - repetitions.count == 2 && (359...360).contains(repetitions.count))
        #expect(repetitions.allSatisfy { BodyText($0.body).has("id", "\"\(episode.id)\"") })
        #expect(repetitions.allSatisfy { BodyText($0.body).has("end", "null") })
        bench.give(.heard([AlertBench.episode("d", 0, 6 * Self.hour)]))
        let ended = Self.run(&bench, for: Self.hour).filter { $0.key.target == "m" }
        #expect((15...16).contains(ended.count) && ended.allSatisfy { BodyText($0.body).has("event", "\"end\"") })
    }

    @Test func aRepetitionCannotOvertakeAnEnd() {
        var bench = Self.sender(to: [Self.manager])
        bench.give(.heard([AlertBench.episode("d", 0)]))
        _ = Self.run(&bench, for: 10)
        bench.wait(60)
        bench.give(.heard([AlertBench.episode("d", 0, 60)]))
        bench.wait(2)
        bench.recordAll()
        #expect(bench.answerPosts().map(\.key) == [.repetition(to: "m")])
        #expect(bench.answerPosts().map(\.key.event) == [.end])
    }

    @Test func manyAlarmsAreRepeatedInParts() {
        var bench = Self.sender(to: [Self.manager])
        bench.core.settings.limits.repeatedMax = 2
        bench.give(.heard((0..<5).map { AlertBench.episode("d\($0)", 0, metric: "t\($0)") }))
        _ = Self.run(&bench, for: 10)
        let parts = Self.run(&bench, for: 70, step: 1).map { BodyText($0.body).text.split(separator: "},{").count }
        #expect(parts == [2, 2, 1])
    }

    @Test(arguments: [
        PostAnswer.unanswered(reason: "cannot connect"), .answered(status: 429, retryAfter: nil),
        .answered(status: 429, retryAfter: 1_000_000),
    ])
    func aReceiverThatFailsForOverADayMissesNothing(failure: PostAnswer) {
        var bench = Self.sender()
        var others: [AlertDelivery] = []
        for hour in 0..<26 {
            let start = Double(hour) * Self.hour
            bench.give(.heard([AlertBench.episode("d\(hour)", start - 60, start)]))
            let sent = Self.run(&bench, for: Self.hour, step: 30) {
                $0.key.target == "p" ? failure : .answered(status: 200, retryAfter: nil)
            }
            #expect(Self.told(sent) == ["l d\(hour) end", "l d\(hour) start"])
            others += sent
        }
        let late = Self.run(&bench, for: Self.hour)
        #expect(late.map(\.key.deliveryID).sorted() == others.map(\.key.deliveryID).sorted())
        #expect(Set(late.map(\.body)) == Set(others.map(\.body)))
    }

    @Test func aChatGetsOneMessageASecond() {
        var bench = Self.sender(to: [AlertTarget(id: "c", label: "", spacing: 1_000_000)])
        bench.give(.heard((0..<20).map { AlertBench.episode("d\($0)", 0, metric: "t\($0)") }))
        #expect(Self.run(&bench, for: 11.5, step: 0.25).count == 10)
    }

    @Test func tooManyRequestsWithoutADelayPauseAllDeliveries() {
        var bench = Self.sender(to: [Self.phone])
        bench.give(.heard((0..<100).map { AlertBench.episode("d\($0)", 0, metric: "t\($0)") }))
        _ = Self.run(&bench, for: 120, step: 0.25) { _ in .answered(status: 429, retryAfter: nil) }
        let attempts = bench.notes.count { if case .failed = $0 { true } else { false } }
        #expect((5...10).contains(attempts))
    }

    @Test func anAlertLinksToItsDeviceAndAnEndToItsTime() {
        func url(_ event: AlertDelivery.Event) -> BodyText {
            let alert = Alert(AlertBench.episode("a/b_c", 0, 60, metric: "t[x]"), fate: .told)
            return BodyText(AlertBody.bytes(of: alert, event, flock: "f", node: "n", publicURL: "https://p/s"))
        }
        let page = "https://p/s/#/device/a%2Fb%5Fc?type=t%5Bx%5D"
        #expect(url(.start).has("url", "\"\(page)\""))
        #expect(url(.end).has("url", "\"\(page)&from=1795357800000&to=1795361460000\""))
    }
}
