import Alerting
import Core
import Ports
import Telemetry
import Testing

/// An alarm keeps its worst reading, and also says what holds now.
struct PresentWordsTests {
    @Test(arguments: [nil, 0] as [Int64?]) func aReminderTellsOfTheLeakThatOutlastsABurst(patience: Int64?) throws {
        var site = StandingNoteTests.leakingMain(limitFor: patience)
        let during = StandingNoteTests.pass([500, 500, 500, 500], &site)
        #expect(during.contains { $0.has("occasion", #""reminder""#) })
        #expect(!during.contains { $0.text.contains("; earlier: ") })
        let reminder = try #require(StandingNoteTests.pass([9.2, 9.1, 9.3, 9.2], &site).last)
        #expect(reminder.text.contains(/"text":"[^"]* since [^"]*; earlier: [^"]*500/), "\(reminder.text)")
        #expect(reminder.text.contains(/"present":\{[^}]*"finding":\{"kind":"base_load"/))
        #expect(site.alarm?.alert.episode.value == 500, "the record keeps the worst")
    }

    /// The store counts the readings so far, and the live feed then ends the alarm.
    @Test func theEndRepeatsNoCountFromTheMiddleOfAnAlarm() {
        var (bench, stored) = (AlertBench.sender(), AlertBench.episode("d", 0))
        stored.finding.add(readings: 2)
        bench.wait(30)
        bench.answerLook { $0.episodes = [stored] }
        bench.wait(3)
        #expect(bench.deliverAll().count == 1)
        bench.give(.heard([AlertBench.episode("d", 0, 33)]))
        bench.wait(120)
        bench.recordAll()
        let end = BodyText(bench.answerPosts())
        #expect(end.has("event", #""end""#) && end.has("reason", #""far""#), "\(end.text)")
    }
}
