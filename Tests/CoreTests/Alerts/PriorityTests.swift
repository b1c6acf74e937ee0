import Alerting
import Core
import Detection
import Ports
import Telemetry
import Testing

/// What the priority and the off-delay of an alarm mean for its messages.
@Suite struct PriorityTests {
    private static let id = "d/t/1795359600000000"
    private static let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 8, priority: .high)

    /// An episode of a series that has a usual range.
    private static func episode(_ start: Double, _ end: Double? = nil, value: Double = 6) -> AnomalyEpisode {
        let plain = AlertBench.episode("d", start, end)
        let isBroken = !limit.holds(value)
        return AnomalyEpisode(
            id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak, end: plain.end,
            score: isBroken ? limit.score(value) : 0.6, value: value, reason: "off; usually 3 to 5",
            model: isBroken ? limit.model : plain.model)
    }

    private static func sent(_ bench: inout AlertBench, _ episodes: [AnomalyEpisode], wait: Double = 3) -> [String] {
        bench.give(.heard(episodes))
        bench.wait(wait)
        return bench.deliverAll()
    }

    @Test func theEndWaitsUntilTheSeriesHasStayedBack() {
        var bench = AlertBench.sender()
        #expect(Self.sent(&bench, [Self.episode(0, 1)], wait: 500) == ["\(Self.id)/start"])
        #expect(Self.sent(&bench, [Self.episode(499, 500)], wait: 599) == [])
        #expect(Self.sent(&bench, []) == ["\(Self.id)/end"])
    }

    @Test func aRiseIsToldAnewAndHasAnEndAlsoAfterAnEnd() {
        var bench = AlertBench.sender()
        #expect(Self.sent(&bench, [Self.episode(0, 1)], wait: 700) == ["\(Self.id)/start", "\(Self.id)/end"])
        #expect(Self.sent(&bench, [Self.episode(700, value: 9)]) == ["\(Self.id)/high/start"])
        #expect(Self.sent(&bench, [Self.episode(700, 703, value: 9)], wait: 61) == ["\(Self.id)/high/end"])
    }

    @Test func onlyWhatHoldsLongEnoughIsSent() {
        var bench = AlertBench.sender { $0.filter.after = [.low: 600_000_000] }
        #expect(Self.sent(&bench, [Self.episode(0)], wait: 591) == [])
        #expect(Self.sent(&bench, [AlertBench.episode("brief", 500, 590)], wait: 8) == [])
        #expect(Self.sent(&bench, [Self.episode(0)]) == ["\(Self.id)/start"])
    }

    @Test(arguments: [false, true]) func whatAShelvingKeptBackIsSentWhenItEnds(wasTold: Bool) {
        var bench = AlertBench.sender()
        #expect(Self.sent(&bench, wasTold ? [Self.episode(0)] : []).count == (wasTold ? 1 : 0))
        let until = bench.time.advanced(byMicroseconds: 60_000_000)
        let since = wasTold ? bench.time : Self.episode(0).start
        let shelving = Shelving(device: DeviceID(unchecked: "d"), since: since, until: until)
        bench.answerLook { $0.shelvings = [shelving] }
        #expect(Self.sent(&bench, [Self.episode(0, value: 9)], wait: 59) == [])
        #expect(Self.sent(&bench, [Self.episode(0, value: 9)]) == [Self.id + (wasTold ? "/high/start" : "/start")])
    }

    @Test(arguments: [false, true], [false, true])
    func aThawFromBeforeAHoldIsSentWhenItArrivesDuringIt(isMute: Bool, comesInParts: Bool) {
        var bench = AlertBench.sender()
        bench.wait(7_200)
        let (device, since) = (DeviceID(unchecked: "d"), bench.time)
        bench.answerLook {
            if isMute {
                $0.mutes = [Mute(scope: .init(device: device), since: since, until: nil, reason: "")]
            } else {
                $0.shelvings = [Shelving(device: device, since: since, until: .distantFuture)]
            }
        }
        let first = comesInParts ? Self.sent(&bench, [Self.episode(0, value: 9)]) : []
        #expect(first + Self.sent(&bench, [Self.episode(0, 600, value: 9)]) == ["\(Self.id)/start", "\(Self.id)/end"])
        #expect(Self.sent(&bench, [Self.episode(7_201, value: 9)]) == [])
    }

    @Test(arguments: [false, true], [(100, 500, 0), (-100, 500, 2), (100, 700, 2)])
    func aHoldThatIsOverCoversTheThawsWithinIt(isMute: Bool, thaw: (start: Int, end: Int, messages: Int)) {
        var bench = AlertBench.sender()
        let (device, since, until) = (DeviceID(unchecked: "d"), bench.time, Self.episode(600).start)
        bench.wait(7_200)
        bench.answerLook {
            $0.mutes = isMute ? [Mute(scope: .init(device: device), since: since, until: until, reason: "")] : []
            $0.furtherShelvings = isMute ? [] : [Shelving(device: device, since: since, until: until)]
        }
        #expect(
            Self.sent(&bench, [Self.episode(Double(thaw.start), Double(thaw.end), value: 9)]).count == thaw.messages)
    }

    /// Answers a poll with holds over these seconds.
    private static func hold(
        _ spans: [Range<Double>], of device: DeviceID = DeviceID(unchecked: "d"), isMute: Bool,
        faults: [AnomalyEpisode] = [], _ bench: inout AlertBench
    ) {
        bench.answerLook { look in
            look.faults = faults
            for (since, until) in spans.map({ (episode($0.lowerBound).start, episode($0.upperBound).start) }) {
                if isMute {
                    look.mutes.append(Mute(scope: .init(device: device), since: since, until: until, reason: ""))
                } else {
                    look.shelvings.append(Shelving(device: device, since: since, until: until))
                }
            }
        }
    }

    @Test(arguments: [false, true], [600.0, 30_000])
    func aThawWhoseWaitRanOutInAHoldIsSentAfterIt(isMute: Bool, until: Double) {
        var bench = AlertBench.sender()
        bench.wait(7_200)
        Self.hold([0..<until], isMute: isMute, &bench)
        var thaw = Self.episode(100, 500, value: 9)
        #expect(Self.sent(&bench, [thaw]) == [])
        thaw.limitSince = Self.episode(-1).start
        var counts: [Int] = []
        for round in 0..<5 {
            Self.hold([0..<until], isMute: isMute, faults: round == 0 ? [thaw] : [], &bench)
            counts.append(bench.deliverAll().count)
            bench.wait(10_000)
        }
        #expect(counts == (until == 600 ? [2, 0, 0, 0, 0] : [0, 0, 0, 2, 0]))
    }

    @Test(arguments: [false, true], [(999, 2), (1_001, 0)] as [(Double, Int)])
    func aReturnJustBeforeAHoldIsSentAfterIt(isMute: Bool, back: (since: Double, messages: Int)) {
        var bench = AlertBench.sender()
        #expect(Self.sent(&bench, [Self.episode(0, 10, value: 9)], wait: 200).count == 2)
        bench.wait(1_400)
        Self.hold([1_000..<15_000], isMute: isMute, &bench)
        var thaw = Self.episode(1_100, 1_500, value: 9)
        #expect(Self.sent(&bench, [thaw]) == [])
        thaw.limitSince = Self.episode(back.since).start
        var counts: [Int] = []
        for round in 0..<4 {
            Self.hold([1_000..<15_000], isMute: isMute, faults: round == 0 ? [thaw] : [], &bench)
            counts.append(bench.deliverAll().count)
            bench.wait(10_000)
        }
        #expect(counts == [0, 0, back.messages, 0])
    }

    @Test(arguments: [false, true]) func aDeferredFaultLetsNoLaterOneOutOfItsHold(isMute: Bool) {
        var bench = AlertBench.sender()
        func look(after seconds: Double, _ holds: [Range<Double>], faults: [AnomalyEpisode] = []) -> Int {
            bench.wait(seconds)
            Self.hold(holds, isMute: isMute, faults: faults, &bench)
            return bench.deliverAll().count
        }
        var thaw = Self.episode(100, 500, value: 9)
        #expect(look(after: 550, [0..<600]) == 0 && Self.sent(&bench, [thaw]) == [])
        thaw.limitSince = Self.episode(-1).start
        #expect(look(after: 200, [0..<600], faults: [thaw]) == 2)
        let holds = [0..<600, 1_000..<2_000.0]
        #expect(look(after: 900, holds) == 0 && Self.sent(&bench, [Self.episode(1_100, 1_500, value: 9)]) == [])
        #expect((0..<3).map { _ in look(after: 500, holds) } == [0, 0, 0])
    }

    /// The hold begins at second 0. A milder limit is broken at `first`, and a graver one 200 seconds later.
    @Test(arguments: [false, true], [(-1, 100), (-1, 300), (1, 100), (1, 300)] as [(Int64, Int64)])
    func aSecondLimitHidesNoThawFromBeforeAHold(isMute: Bool, mild: (first: Int64, wait: Int64)) {
        var (bench, owner) = (AlertBench.sender(), FaultBench(for: 0))
        let warning = AlarmLimit(
            id: "w", metric: Metric(unchecked: "t"), low: nil, high: 6, patience: mild.wait * 1_000_000, priority: .low)
        owner.models.limits = LimitIndex([Self.limit, warning])
        owner.offset = bench.time.microseconds / 1_000_000 + mild.first
        for value in [7.0, 7, 7, 7, 9, 9, 9, 9] {
            owner.hear(value)
            owner.wait(1)
            owner.now += 49
        }
        let faults = owner.faults.map { $0.with(end: owner.time()) }
        bench.wait(500)
        Self.hold([0..<600], of: SlotBench.device, isMute: isMute, faults: faults, &bench)
        bench.wait(90)
        #expect(!faults.isEmpty && bench.deliverAll() == [])
        bench.wait(7_200)
        for _ in 0..<2 {
            Self.hold([0..<600], of: SlotBench.device, isMute: isMute, &bench)
            bench.wait(60)
        }
        #expect(bench.deliverAll().count == (mild.first < 0 ? 2 : 0))
    }

    @Test(arguments: [false, true], [(500, 0), (700, 2), (nil, 1)] as [(Double?, Int)])
    func theRestOfAnUploadIsAwaited(isMute: Bool, thaw: (end: Double?, messages: Int)) {
        var bench = AlertBench.sender()
        bench.wait(7_200)
        Self.hold([0..<600], isMute: isMute, &bench)
        #expect(Self.sent(&bench, [Self.episode(100, value: 9)], wait: 20) == [])
        #expect(Self.sent(&bench, [Self.episode(100, thaw.end, value: 9)], wait: 11).count == thaw.messages)
    }

    @Test(arguments: [false, true], [0.0, 1]) func holdsWithoutAGapCountAsOne(isMute: Bool, gap: Double) {
        var bench = AlertBench.sender()
        bench.wait(7_200)
        Self.hold([300 + gap..<600, 0..<300], isMute: isMute, &bench)
        #expect(Self.sent(&bench, [Self.episode(100, 500, value: 9)]).count == (gap == 0 ? 0 : 2))
    }

    @Test func aLateThawThatEndsDuringAMuteIsSent() {
        var bench = AlertBench.sender()
        bench.wait(7_200)
        let mute = Mute(scope: .init(), since: bench.time, until: nil, reason: "")
        bench.answerLook { $0.mutes = [mute] }
        bench.wait(600)
        #expect(Self.sent(&bench, [Self.episode(0, 7_300, value: 9)]) == ["\(Self.id)/start", "\(Self.id)/end"])
    }

    @Test func workThatIsExtendedGoesOnHolding() {
        var bench = AlertBench.sender()
        bench.wait(3)
        for _ in 0..<3 {
            let until = bench.time.advanced(byMicroseconds: 60_000_000)
            let work = Shelving(device: DeviceID(unchecked: "d"), since: bench.time, until: until)
            bench.answerLook { $0.shelvings = [work] }
            #expect(Self.sent(&bench, [Self.episode(3, value: 9)], wait: 59) == [])
        }
        #expect(Self.sent(&bench, []).count == 1)
    }

    @Test func onlyThePresentAlarmIsAcceptedAndOnlyAnAcceptedOneReopened() {
        let (present, past) = (
            Alarm(Alert(Self.episode(0), fate: .told)), Alarm(Alert(Self.episode(0, 1), fate: .told))
        )
        #expect(
            present.refusal(of: .accept) == nil && past.refusal(of: .accept) != nil
                && present.refusal(of: .reopen) != nil)
    }

    @Test func aSilenceIsAsGraveAsTheLimitsOfItsDevice() {
        var bench = AlertBench.sender()
        bench.core.valueLimits = LimitIndex([Self.limit])
        var silence = AlertBench.episode("d", 0, metric: "a", kind: .silence)
        silence.types = ["a", "t"].map { Metric(unchecked: $0) }
        bench.give(.heard([silence]))
        bench.wait(3)
        bench.recordAll()
        let body = BodyText(bench.answerPosts())
        #expect(body.has("priority", #""high""#) && body.has("types", #"["a","t"]"#))
    }

    @Test func aGatewayIsOneAlarmInAFleetOfAnySize() {
        var bench = AlertBench.sender(activeDevices: 10_000)
        let silences = (0..<200).map { AlertBench.episode("d\($0)", 0, metric: "m\($0)", kind: .silence) }
        #expect(Self.sent(&bench, silences) == ["fleet/m0/silence/1795359600000000/start"])
    }

    @Test func anAlarmThatGoesMuchFurtherMustBeSeenAgain() {
        let time = AlertBench().time
        let act = AlarmAct(.acknowledge, by: "anna", at: time)
        guard case .done(var alarm) = Alarm(Alert(Self.episode(0), fate: .told)).after(act) else {
            Issue.record("it was not acknowledged")
            return
        }
        for (value, state) in [(7.9, Alarm.State.acknowledged), (8.1, .open)] {
            alarm.alert.episode = Self.episode(0, value: value)
            #expect(alarm.state(at: time) == state)
        }
    }
}
