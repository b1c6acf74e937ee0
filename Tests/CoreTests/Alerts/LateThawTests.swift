import Alerting
import Core
import Detection
import Ports
import Telemetry
import Testing

/// A logger sends its present reading, and then a thaw of the last minutes.
struct LateThawTests {
    private var site = SiteBench()

    /// Polls bring the owner's records, with the ends that a store gives them.
    private mutating func pass(_ seconds: Int64) {
        for _ in 0..<seconds {
            site.owner.compare(for: 1)
            site.sender.wait(1)
            guard !site.sender.looks.isEmpty else { continue }
            let faults = exchange(&site.owner.faults, with: []).filter { $0.kind == .anomaly }.map { [site] in
                var fault = $0
                let good = site.owner.stored.first { $0.time > fault.start && $0.result != .anomaly }
                fault.end = fault.provenEnd ?? good?.time
                return fault
            }
            site.sender.answerLook { $0.faults = faults }
            site.store()
            _ = site.sender.answerPosts()
        }
    }

    @Test(arguments: [(false, 0), (false, 100), (true, 0), (true, 100)] as [(Bool, Int64)], [0, 6, 100] as [Int64])
    mutating func itEndsWithItsFirstGoodValue(_ upload: (isNewestFirst: Bool, patience: Int64), pause: Int64) {
        site.owner.models.limits = FaultBench(for: upload.patience).models.limits
        site.owner.hear(4, ago: 800)
        site.owner.hear(4)
        let end = site.owner.time(ago: 360)
        let thaw: [(Int64, Double)] = [(660, 4), (600, 20), (540, 21), (480, 20), (420, 20), (360, 4), (300, 4)]
        for (ago, value) in upload.isNewestFirst ? thaw.reversed() : thaw {
            site.owner.hear(value, ago: ago + site.owner.now)
            pass(pause)
        }
        pass(150)
        #expect(site.alarm?.alert.episode.end == end)
    }

    @Test mutating func aFarValueEndsWhileItsSeriesLearns() {
        site.owner.models.limits = LimitIndex()
        for number in 0..<300 {
            site.owner.hear(4 + Double(number % 5) / 10)
            site.owner.now += 10
            site.sender.wait(10)
        }
        let end = site.owner.time(ago: 100)
        #expect(site.owner.hear(900, ago: 105)?.result == .anomaly)
        pass(10)
        #expect(site.alarm?.alert.episode.end == end)
    }

    @Test func theEpisodeOfAnUploadHasTheProvenTimes() {
        let (late, proven) = (thaw(of: "d", until: 0, isProven: false), thaw(of: "d", until: -400, isProven: true))
        let row = AnomalyRow(
            series: late.series, time: late.start, value: 9, score: late.score, model: late.model, normalAfter: nil)
        for rows in [[row], []] {
            let found = episodes(of: rows, [late, proven])
            #expect(found.map(\.start) == [proven.start] && found.map(\.end) == [proven.end])
            #expect(episodes(of: rows, [proven]).map(\.limitSince) == [proven.limitSince])
        }
        #expect(episodes(of: [], [late]) == [late])
    }

    @Test func withoutARecordABreachDatesFromItsFirstReading() {
        let fault = thaw(of: "d", until: 0, isProven: false)
        let rows = ([(3, 0.9, fault.model), (2, 0.8, fault.model), (1, 0.6, .none)] as [(Int64, Double, ModelID)]).map {
            AnomalyRow(
                series: fault.series, time: fault.start.advanced(byMicroseconds: $0), value: 9, score: $1, model: $2,
                normalAfter: nil)
        }
        #expect(episodes(of: rows, []).map(\.limitSince) == [rows[1].time])
    }

    private func episodes(of rows: [AnomalyRow], _ records: [AnomalyEpisode]) -> [AnomalyEpisode] {
        var pages = EpisodePages()
        pages.records = records
        pages.take(rows, within: .distantPast..<(.distantFuture))
        return pages.episodes
    }

    private func thaw(of device: String, until end: Double, isProven: Bool) -> AnomalyEpisode {
        let plain = AlertBench.episode(device, isProven ? -660 : -600, end)
        let limit = AlarmLimit(id: "l", metric: plain.series.metric, low: nil, high: 8)
        var fault = AnomalyEpisode(
            id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.start, end: plain.end,
            score: limit.score(9), value: 9, finding: limit.finding(9), model: limit.model)
        (fault.limitSince, fault.provenEnd) = (plain.start, isProven ? plain.end : nil)
        return fault
    }

    @Test(arguments: [3, 60]) mutating func anIncidentFollowsItsMembers(polls: Int) {
        for (end, isProven, count) in [(0.0, false, polls), (-400, true, 60)] {
            let faults = (0..<30).map { thaw(of: "d\($0)", until: end, isProven: isProven) }
            for round in 0..<count {
                site.sender.wait(5)
                site.sender.answerLook { $0.faults = round == 0 ? faults : [] }
                site.store()
            }
        }
        let (whole, alert) = (AlertBench.episode("d", -660, -400), site.alarm?.alert)
        #expect(alert?.episode.start == whole.start && alert?.episode.end == whole.end)
        #expect(alert?.members.values.count { $0.start == whole.start && $0.end == whole.end } == 30)
    }

    @Test mutating func anIncidentOfDroppedSeriesHasNotRecoveredForTheNextSender() throws {
        let faults = (0..<30).map { thaw(of: "d\($0)", until: 0, isProven: false).with(end: nil) }
        site.sender.give(.heard(faults))
        site.sender.wait(5)
        site.store()
        let open = try #require(site.alarm?.alert)
        site.sender = AlertBench.sender()
        site.sender.core.names = NameCatalogue().applying(
            faults.map { NameEntry($0.series.device, .role($0.series.metric), "dropped") })
        for _ in 0..<60 {
            site.sender.wait(5)
            site.sender.answerLook { ($0.alerts, $0.episodes) = ([open], faults) }
            site.store()
        }
        #expect(site.alarm?.ending == .unwatched)
    }

    @Test(arguments: [(-400, 0), (-200, 2)] as [(Double, Int)]) mutating func aPastMuteAwaitsTheEnd(
        end: Double, messages: Int
    ) {
        let span = AlertBench.episode("d", -700, -300)
        let mute = Mute(scope: .init(device: span.series.device), since: span.start, until: span.end, reason: "")
        let faults = [0: thaw(of: "d", until: 0, isProven: false), 3: thaw(of: "d", until: end, isProven: true)]
        let sent = (0..<30).flatMap { round in
            site.sender.wait(5)
            site.sender.answerLook { ($0.mutes, $0.faults) = ([mute], faults[round].map { [$0] } ?? []) }
            return site.sender.deliverAll()
        }
        #expect(sent.count == messages)
    }

    @Test(arguments: [6, 100] as [Int64]) mutating func blipsThatSeemedToLastGetTheirEnd(pause: Int64) {
        site.owner.models.limits = FaultBench(for: 90).models.limits
        site.owner.hear(4)
        let end = site.owner.time(ago: 470)
        for (ago, value) in [(600, 20), (480, 20), (590, 4), (470, 4)] as [(Int64, Double)] {
            site.owner.hear(value, ago: ago + site.owner.now)
            pass(pause)
        }
        pass(150)
        #expect(site.alarm?.alert.episode.end == end)
    }

    @Test(arguments: [false, true], [-300, -900] as [Double])
    mutating func aThawThatComesAfterSeenIsUnseen(hasOwnRow: Bool, start: Double) throws {
        let first = thaw(of: "d", until: -400, isProven: true)
        let times = AlertBench.episode("d", start, start + 100)
        let second = first.with(id: times.id, start: times.start, end: times.end)
        var seen: Alarm?
        for fault in [first, second] {
            site.sender.give(.heard([fault]))
            pass(10)
            if seen == nil,
                case .done(let done)? = site.alarm?.after(AlarmAct(.acknowledge, by: "a", at: site.sender.time))
            {
                seen = done
            }
        }
        var rows = [try #require(seen)]
        if hasOwnRow {
            rows.append(Alarm(Alert(second, fate: .told)))
        } else {
            rows[0].alert = try #require(site.alarm).alert
        }
        #expect(Alarm.listed(rows, []).map { $0.state(at: site.sender.time) } == [.unseen])
    }

    @Test mutating func aFullPollDropsNoThawThatWaitsForItsOwner() {
        var fault = thaw(of: "d", until: -400, isProven: false)
        fault.limitSince = AlertBench.episode("d", -7_200, nil).start
        for _ in 0..<20 where site.alarm == nil {
            #expect(site.sender.records.allSatisfy { $0.1.taken.isEmpty })
            site.store()
            site.sender.wait(5)
            site.sender.answerLook {
                ($0.faults, $0.conditions.isWhole) = (
                    Array(repeating: fault, count: AlertPoll.Request.faultsMax), false
                )
            }
        }
        #expect(site.alarm?.id == fault.id)
    }

    @Test mutating func recordsThatWaitKeepNoOtherFromItsAlarm() {
        var waiting = thaw(of: "d", until: -400, isProven: false)
        waiting.limitSince = AlertBench.episode("d", -7_200, nil).start
        let other = thaw(of: "e", until: -400, isProven: true)
        let all = Array(repeating: waiting, count: AlertPoll.Request.faultsMax) + [other]
        for _ in 0..<4 {
            site.sender.wait(5)
            site.sender.answerLook {
                $0.faults = Array(all.dropFirst($0.request.faultsSkipped).prefix(AlertPoll.Request.faultsMax))
                $0.conditions.isWhole = false
            }
            site.store()
        }
        #expect(site.alarm?.id == other.id)
    }

    @Test mutating func aSilenceThatAnOldReadingEndsGetsItsLength() {
        let times = AlertBench.episode("d", -600, 0)
        let silence = AnomalyEpisode(
            id: .silence(of: times.series, from: times.start), kind: .silence, series: times.series, start: times.start,
            peak: times.start,
            end: nil, score: 0.5, value: 4, finding: .silence(since: times.start), model: .none)
        var cancelledAt = Instant.epoch
        for end in [nil, times.start, times.end, times.end] {
            site.sender.answerLook()
            site.sender.wait(31)
            if end == times.start { cancelledAt = site.sender.time }
            site.sender.answerLook { $0.episodes = [silence.with(end: end)] }
            site.sender.wait(3)
            site.store()
        }
        #expect(site.alarm?.id == silence.id && site.alarm?.alert.episode.end == times.end)
        let told = site.sender.answerPosts() + site.sender.answerPosts()
        #expect(told.filter(\.key.event.isEnd).map { BodyText($0.body).has("end", "\"\(cancelledAt)\"") } == [true])
    }

    @Test mutating func liveReturnsAfterALateThawAllCount() {
        var faults = [thaw(of: "d", until: 0, isProven: false), thaw(of: "d", until: -400, isProven: true)]
        for number in 0..<5 {
            if number == faults.count {
                let (now, first) = (site.sender.time, faults[0])
                faults.append(first.with(id: .anomaly(of: first.series, from: now), start: now, end: nil))
                faults[number].limitSince = now
            }
            for _ in 0..<4 {
                site.sender.wait(5)
                site.sender.answerLook { [faults] in $0.faults = [faults[number]] }
                site.store()
            }
            if number > 1 { site.sender.give(.heard([faults[number].with(end: site.sender.time)])) }
            site.sender.wait(5)
        }
        #expect(site.alarm?.alert.times == 4)
    }

    @Test mutating func aRecordThatWasTakenStillShortensAnAlarm() {
        let proven = thaw(of: "d", until: -400, isProven: true)
        for episodes in [[proven.with(end: site.sender.time)], [proven], []] {
            site.sender.answerLook()
            site.sender.wait(31)
            site.sender.answerLook { $0.episodes = episodes }
            site.sender.wait(3)
            site.store()
        }
        #expect(site.alarm?.alert.episode.end == proven.end)
    }

    @Test mutating func aRestartDuringTheUploadLosesNoEnd() {
        site.owner.models.limits = FaultBench(for: 0).models.limits
        site.owner.hear(4)
        site.owner.hear(20, ago: 600)
        pass(150)
        site.owner = site.owner.restarted(after: 0, for: 0)
        let end = site.owner.time(ago: 500)
        site.owner.hear(4, ago: 500)
        pass(200)
        #expect(site.alarm?.alert.episode.end == end)
    }
}
