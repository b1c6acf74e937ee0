import Telemetry
import Testing

@Suite struct CalendarUnitTests {
    private static func time(_ text: String) -> Instant { Instant(rfc3339: text + ":00Z") ?? .epoch }

    private static func clock(_ hours: Double, _ changes: [(String, Double)]) -> LocalClock {
        LocalClock(
            first: Int64(hours * 3.6e9), changes: changes.map { .init(time: time($0), offset: Int64($1 * 3.6e9)) })
    }

    private static let zones = [
        "Berlin": clock(1, [("2026-03-29T01:00", 2), ("2026-10-25T01:00", 1)]),
        // Its clocks change at midnight.
        "Santiago": clock(-3, [("2026-04-05T03:00", -4), ("2026-09-06T04:00", -3)]),
        "Kathmandu": clock(5.75, []),
    ]

    private static let cases: [(String, CalendarUnit, [String])] = [
        ("Berlin", .day, ["2026-03-28T23:00", "2026-03-29T12:00", "2026-03-29T22:00"]),
        ("Berlin", .day, ["2026-10-24T22:00", "2026-10-25T22:30", "2026-10-25T23:00"]),
        ("Berlin", .hour, ["2026-10-25T01:00", "2026-10-25T01:30", "2026-10-25T02:00"]),
        ("Berlin", .month, ["2026-02-28T23:00", "2026-03-31T21:59", "2026-03-31T22:00"]),
        ("Berlin", .month, ["2028-01-31T23:00", "2028-01-31T23:00", "2028-02-29T23:00"]),
        ("Santiago", .day, ["2026-04-04T03:00", "2026-04-05T03:30", "2026-04-05T04:00"]),
        ("Santiago", .day, ["2026-09-06T04:00", "2026-09-06T04:00", "2026-09-07T03:00"]),
        ("Kathmandu", .hour, ["2026-05-01T09:15", "2026-05-01T10:00", "2026-05-01T10:15"]),
    ]

    @Test(arguments: cases) func periodsFollowTheLocalClocks(zone: String, unit: CalendarUnit, texts: [String]) throws {
        let times = texts.map(Self.time)
        #expect(unit.period(around: times[1], on: try #require(Self.zones[zone])) == times[0]..<times[2])
    }

    @Test(arguments: CalendarUnit.allCases) func thePeriodsOfAYearJoin(unit: CalendarUnit) {
        for (name, clock) in Self.zones {
            var period = unit.period(around: Self.time("2026-01-01T00:00"), on: clock)
            while period.upperBound < Self.time("2027-01-01T00:00") {
                let next = unit.period(around: period.upperBound, on: clock)
                #expect(next.lowerBound == period.upperBound, "\(name)")
                period = next
            }
        }
    }
}
