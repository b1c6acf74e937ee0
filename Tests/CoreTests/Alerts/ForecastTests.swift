import Alerting
import Core
import Ports
import Telemetry
import Testing

/// A forecast is an alarm of its own, beside whatever else is wrong with its series.
@Suite struct ForecastTests {
    private var bench = AlertBench.sender()
    private var written: [Alert] = []

    /// Repeats the owners' answer for a while, with a store that answers.
    /// - Returns: The events of the messages.
    private mutating func foresee(_ hours: Int?, for seconds: Int = 10, isWhole: Bool = true) -> [String] {
        let series = AlertBench.episode("disk", 0).series
        var events: [String] = []
        for _ in 0..<seconds / 5 {
            let forecast = hours.map {
                Forecast(
                    series: series, time: bench.time, level: 80, finding: .forecast(.above, 90, hours: $0))
            }
            bench.give(.foreseen([forecast].compactMap(\.self), isWhole: isWhole))
            bench.wait(5)
            bench.answerLook()
            written += bench.records.flatMap(\.change.alerts)
            bench.recordAll()
            events += bench.answerPosts().map(\.key.event.name)
        }
        return events
    }

    @Test mutating func itIsToldOnceAndKeepsItsWordsFresh() {
        #expect(foresee(150) == ["start"])
        #expect(foresee(40, for: 3_600) == [], "no poll finds it in the store, and none ends it")
        #expect(written.last?.episode.finding.seconds == 40 * 3_600 && written.last?.priority == .low)
        #expect(Set(written.map(\.id)).count == 1 && written.count < 5)
    }

    @Test mutating func itEndsOnlyWhenItsAbsenceLasts() {
        _ = foresee(150)
        #expect(foresee(nil, for: 40) + foresee(150) + foresee(nil, for: 300, isWhole: false) + foresee(150) == [])
        #expect(foresee(nil, for: 90) == ["end"])
    }

    @Test mutating func itCannotBeShelvedWhichWouldSilenceItsLimit() throws {
        _ = foresee(150)
        let act = AlarmAct(.shelve(until: .distantFuture), by: "anna", at: bench.time)
        guard case .refused = Alarm(try #require(written.last)).after(act) else {
            Issue.record("it was shelved")
            return
        }
    }

    @Test mutating func anotherFaultOfTheSeriesIsToldAndListedApart() {
        _ = foresee(150)
        bench.give(.heard([AlertBench.episode("disk", 10)]))
        #expect(foresee(150) == ["start"])
        let rows = Dictionary(written.map { ($0.id, Alarm($0)) }) { $1 }
        #expect(Set(Alarm.listed(Array(rows.values), []).map(\.alert.what)) == [.forecast, .level])
    }
}
