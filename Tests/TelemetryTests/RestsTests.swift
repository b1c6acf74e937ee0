import Telemetry
import Testing

struct RestsTests {
    private func time(_ text: String) throws -> Instant { try #require(Instant(rfc3339: text + ":00Z")) }
    private func spans(_ pairs: [(Int64, Int64)]) -> TimeSpans {
        TimeSpans(pairs.map { Instant(microseconds: $0)..<Instant(microseconds: $1) })
    }

    @Test func hoursFollowTheClockIntoSummer() throws {
        let hour = CalendarUnit.hour.length
        let berlin = LocalClock(first: hour, changes: [.init(time: try time("2026-03-29T01:00"), offset: 2 * hour)])
        let rests = Rests(
            of: LimitClauses(hours: LimitHours("mon-fri 07:00-18:00,sat 8-12")), pauses: CuePauses(), on: berlin)
        let sunday = try time("2026-03-29T12:00")
        let weekend = try time("2026-03-28T11:00")..<time("2026-03-30T05:00")
        #expect(rests.spans(around: sunday...sunday).span(containing: sunday) == weekend)
    }

    @Test(arguments: ["", "mon,", "25:00-26:00", "weekdays", "mon 8-12 14-18", "mon,wed 8-12"])
    func badHoursAreRefused(_ text: String) { #expect(LimitHours(text) == nil) }

    @Test func aRoomHasItsOwnHoursAndTheHolidaysOfItsHouse() throws {
        let house = PlaceCalendar(
            id: "1", place: "A", open: LimitHours("6-22"), holidays: [try #require(.init("2026-03-03"))])
        let room = PlaceCalendar(id: "2", place: "A/B", open: LimitHours("9-17"), holidays: [])
        let times = try ["2026-03-02T07:00", "2026-03-02T12:00", "2026-03-03T12:00"].map(time)
        func applies(_ hours: String, _ calendars: [PlaceCalendar]) -> [Bool] {
            let rests = Rests(
                of: LimitClauses(hours: LimitHours(hours)), pauses: CuePauses(), calendars: calendars, on: .utc)
            return times.map { rests.spans(around: $0...$0).span(containing: $0) == nil }
        }
        #expect(
            applies("open", [room, house]) == [false, true, false]
                && applies("closed", [room, house]) == [true, false, true])
        #expect(applies("open", [house]) == [true, true, false])
        #expect(applies("open", []) + applies("closed", []) == Array(repeating: true, count: 6))
    }

    @Test func noTimeIsTooFarForHours() {
        let rests = Rests(of: LimitClauses(hours: LimitHours("night")), pauses: CuePauses(), on: .utc)
        #expect(rests.spans(around: .distantPast ... .distantFuture).all.count < 500)
    }

    @Test func pausesThatSettlingJoinsRestNoLongerThanOne() {
        let circumstance = Circumstance(Metric(unchecked: "defrost"), .init(states: ["off"]), settling: 10, restMax: 50)
        var pauses = CuePauses()
        for span in spans([(0, 10), (100, 120), (125, 145), (150, 170), (300, 320), (340, 360), (400, .max)]).all {
            pauses.add(span)
            // After the last three, the cue is only unknown.
            if span.lowerBound.microseconds < 300 { pauses.end() }
        }
        let rests = Rests(of: LimitClauses(circumstance: circumstance), pauses: pauses, on: .utc)
        #expect(rests.spans(around: .epoch ... .epoch) == spans([(0, 20), (100, 150), (300, 330), (340, 350)]))
    }

    @Test func onlyAKnownValueFailsATest() {
        let (running, flowing) = (Circumstance.Test(states: ["Running", "on", "3"]), Circumstance.Test(low: 5))
        let values = [
            StateWord.code(of: "running"), 1, 3, StateWord.code(of: "unavailable"), 0, StateWord.code(of: "idle"),
        ]
        #expect(values.map(running.isPassed) == [true, true, true, nil, false, false])
        #expect([5, StateWord.code(of: "offline"), 4.9].map(flowing.isPassed) == [true, nil, false])
    }

    @Test func spansAreSubtracted() {
        #expect(
            spans([(0, 10), (20, 30)]).subtracting(spans([(-5, 2), (4, 6), (8, 22), (30, 40)]))
                == spans([(2, 4), (6, 8), (22, 30)]))
    }

    @Test func aCueFollowsItsSensorIntoAnotherUnit() {
        let (old, new, t) = (DeviceID(unchecked: "old"), DeviceID(unchecked: "new"), Metric(unchecked: "t"))
        var fitting = Fitting(old, by: new, entered: .epoch)
        (fitting.hasBegun, fitting.matches) = (true, MetricMatches([.init(t, Metric("f"), units: ("°C", "°F"))]))
        let heir = Cue(Series(device: new, metric: Metric(unchecked: "f")), .init(low: 50))
        let named = Circumstance(of: old, t, .init(low: 10))
        #expect(Circumstance(t, .init(low: 10)).cue(beside: new, Fittings([fitting])) == heir)
        #expect(named.cue(beside: new, Fittings([fitting])).series.device == old)
        fitting.takenOver = .epoch
        #expect(named.cue(beside: old, Fittings([fitting])) == heir)
    }
}
