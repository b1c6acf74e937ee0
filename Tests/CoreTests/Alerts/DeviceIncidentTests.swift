import Alerting
import Core
import Ports
import Telemetry
import Testing

/// The alarms of one device that start close together are one message and one row.
@Suite struct DeviceIncidentTests {
    private var bench = AlertBench.sender()
    private var rows: [AlertID: Alert] = [:]
    private var bodies: [String] = []

    private func episode(
        _ metric: String, _ start: Double = 0, _ end: Double? = nil, score: Double = 0.7, reason: String = "odd",
        model: ModelID? = nil
    ) -> AnomalyEpisode {
        let plain = AlertBench.episode("pump", start, end, metric: metric)
        return AnomalyEpisode(
            id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak, end: plain.end,
            score: score, value: 1, reason: reason, model: model ?? plain.model)
    }

    /// - Returns: The event and the metric of each message.
    private mutating func hear(_ episodes: AnomalyEpisode..., for seconds: Double = 3) -> [String] {
        bench.give(.heard(episodes))
        bench.wait(seconds)
        var told: [String] = []
        while !bench.records.isEmpty || !bench.posts.isEmpty {
            for alert in bench.records.flatMap(\.change.alerts) { rows[alert.id] = alert }
            bench.recordAll()
            for post in bench.answerPosts() {
                told.append("\(post.key.event.name) \(post.key.alert.text.split(separator: "/")[1])")
                bodies.append(BodyText(post.body).text)
            }
        }
        return told
    }

    private var listed: [[String]] {
        Alarm.folded(rows.values.sorted { $0.id < $1.id }.map { Alarm($0) }, at: bench.time).map {
            ([$0] + $0.parts).map(\.alert.episode.series.metric.text)
        }
    }

    @Test mutating func theMetricThatMovedMostSpeaksForTheOthers() {
        #expect(hear(episode("a"), episode("b", score: 0.9), episode("c", score: 0.8)) == ["start b"])
        #expect(bodies[0].contains(#""also":["c","a"],"also_count":2"#))
        #expect(hear(for: 600) + hear(episode("d", 600)) == [])
        #expect(listed == [["b", "c", "a", "d"]])
        #expect(hear(for: 3_600) + hear(episode("e", 4_200)) == ["start e"], "it began over an hour later")
    }

    @Test mutating func theOtherMetricsOpinionCountsMoreThanTheScore() {
        let odd = episode("b", score: 0.6, reason: "odd, where the other metrics say 3")
        #expect(hear(episode("a", score: 0.9), odd) == ["start b"])
    }

    @Test mutating func aLimitAndAContactGetThroughAtOnce() {
        _ = hear(episode("a"))
        let limit = AlarmLimit(id: "cold", metric: Metric(unchecked: "b"), low: nil, high: 0, priority: .low)
        #expect(hear(episode("b", 3, reason: limit.finding(1).reason, model: limit.model)) == ["start b"])
        #expect(hear(episode("c", 6, reason: "a rare value: 1"), episode("d", 6, reason: "a rare value: 1")).count == 2)
    }

    @Test mutating func aPartThatBecomesMoreUrgentIsTold() {
        var far = episode("b", 3, reason: "outside everything seen so far: 9, never above 2 before; usually 1 to 2")
        far.hasSeveralReadings = true
        #expect(hear(episode("a")) + hear(far) == ["start a"])
        bench.answerLook()
        bench.wait(125)
        bench.answerLook()
        #expect(hear() == ["start b"])
    }

    @Test mutating func aPartThatOutlastsItsLeaderIsTold() {
        _ = hear(episode("a", score: 0.9), episode("b"), episode("c"), episode("d"), for: 60)
        #expect(Set(hear(episode("a", 0, 50, score: 0.9), episode("d", 0, 50))) == ["end a", "start b"])
        #expect(listed == [["a", "d"], ["b", "c"]])
    }

    @Test mutating func theEndNamesAPartThatCameAndWentHoursBefore() {
        #expect(
            hear(episode("a"), for: 60) + hear(episode("b", 60), for: 60) + hear(episode("b", 60, 120)) == ["start a"])
        for _ in 0..<5 {
            _ = hear(for: 3_600)
            bench.answerLook { $0.episodes = [AlertBench.episode("pump", 0, metric: "a")] }
        }
        #expect(hear(episode("a", 0, 18_000)) == ["end a"])
        #expect(bodies.last?.contains(#""also":["b"]"#) == true)
    }

    @Test mutating func aFaultThatBeginsAfterTheAcknowledgementIsTold() throws {
        _ = hear(episode("a"))
        let seen = Alarm.Acknowledgement(by: "anna", at: bench.time, note: "", priority: .low)
        let alarm = Alarm(try #require(rows.values.first), acknowledgement: seen)
        bench.answerLook { $0.handled = [alarm] }
        #expect(hear(for: 10) + hear(episode("b", 10)) == ["start b"])
    }

    @Test mutating func aReceiverOfOneMetricHearsOfIt() throws {
        bench.core.settings.rules = [try #require(AlertRule("only type b"))]
        #expect(hear(episode("a", score: 0.9), episode("b")) == ["start b"])
    }

    @Test mutating func anUnconfirmedAlarmIsListedAndSentOnceItLasts() {
        let reason = "odd, unconfirmed by the other metrics"
        #expect(hear(episode("a", reason: reason), episode("b", 0, 2, reason: reason), for: 3_600) == [])
        #expect(listed.joined().count == 2)
        #expect(hear(for: Double(AlertFilter.doubtedFor / 1_000_000)) == ["start a"])
    }
}
