import Foundation
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Summaries and deletions of `/history`, on a node whose clocks are an hour ahead of UTC.
@Suite struct SummaryTests {
    /// A local midnight.
    private static let start: Int64 = 1_793_487_600

    private func node(_ type: String, _ readings: [(hour: Double, value: Double)]) -> FakeNode {
        let node = FakeNode()
        let points = readings.map {
            let time = Instant(microseconds: Self.start * 1_000_000 + Int64($0.hour * 3.6e9))
            return HistoryPoint(time: time, value: $0.value, score: 0, result: .normal)
        }
        node.change { $0.history[Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: type))] = points }
        return node
    }

    private func path(_ type: String, hours: Range<Int64>) -> String {
        "/history?device_id=d&type=\(type)&from=\(Self.start + 3_600 * hours.lowerBound)"
            + "&to=\(Self.start + 3_600 * hours.upperBound)"
    }

    private func uses(_ readings: [(hour: Double, value: Double)], hours: Range<Int64> = 0..<96) async throws
        -> [Double?]
    {
        let response = try await answer(node("energy", readings), .get, path("energy", hours: hours) + "&every=1d")
        return try #require(try response.object["periods"] as? [[String: Any]]).map { $0["use"] as? Double }
    }

    @Test func daysAreLocalAndLeaveOutErrors() async throws {
        let node = node("t", [(-1, 9), (0, 4), (5, -127), (6, 2), (23.5, 3), (50, 1.5e308), (51, 1.5e308)])
        let (text, weighted) = (
            try await answer(node, .get, path("t", hours: 0..<96) + "&every=1d").text, /,"mean_over_time":([^}]+)/
        )
        #expect(
            text.firstMatch(of: weighted).flatMap { Double($0.1) } == 56.5 / 23, "4 for 5 h, 2 for 17.5 h, 3 for 0.5 h")
        #expect(
            text.replacing(weighted, with: "") == #"""
                {"device_id":"d","type":"t","left_out":1,"periods":[\#
                {"start":"2026-10-31T23:00:00.000Z","count":3,"min":2,"mean":3,"max":4,"first":4,"last":3},\#
                {"start":"2026-11-02T23:00:00.000Z","count":2,"min":1.5e+308,"mean":1.5e+308,"max":1.5e+308,\#
                "first":1.5e+308,"last":1.5e+308}]}
                """#)
    }

    @Test func aRiseIsSplitWherePeriodsAndTheRangeEnd() async throws {
        let steady = stride(from: -6.0, through: 90, by: 8).map { (hour: $0, value: 1_000 + 2 * $0) }
        #expect(try await uses(steady, hours: 0..<72) == [48, 48, 48])
        #expect(try await uses(steady, hours: 12..<36) == [24, 24])
        #expect(
            try await uses([(0, 100), (96, 196)], hours: 0..<200) == [24, 24, 24, 24, 0], "across days without readings"
        )
    }

    @Test(arguments: [0.0, 10]) func aCounterThatTheDetectorDoesNotKnowYetHasItsUse(fall: Double) async throws {
        var readings: [(hour: Double, value: Double)] = (0...48).map { (Double($0), Double(100 + $0)) }
        readings[30].value -= fall
        let response = try await answer(node("water", readings), .get, path("water", hours: 0..<48) + "&every=1d")
        let days = try #require(try response.object["periods"] as? [[String: Any]])
        let expected: [Double?] = fall == 0 ? [24, 24] : [nil, nil]
        #expect(days.map { $0["use"] as? Double } == expected)
    }

    @Test func resetsDipsAndNewMetersAddNoUse() async throws {
        #expect(try await uses([(1, 5_000), (2, 5_010), (3, 3), (4, 7)]) == [17])
        #expect(try await uses([(1, 5_000), (2, 4_999.5), (3, 5_000), (4, 4_999.5), (5, 5_002)]) == [2])
        #expect(try await uses([(1, 5_000), (2, 5_010), (3, 3_000), (4, 3_004)]) == [14])
    }

    @Test(arguments: [0, 4_600, 99_999, 1e30], [24...24, 30...33]) func aTotalThatLeapsAndReturnsIsNoUse(
        wrong: Double, hours: ClosedRange<Int>
    ) async throws {
        let days = try await uses(
            (0...72).map { (Double($0), hours.contains($0) ? wrong : Double(5_000 + $0)) }, hours: 0..<72)
        #expect(days.compactMap(\.self).reduce(0, +) == 72 && days.allSatisfy { abs(($0 ?? 0) - 24) <= 1 })
    }

    @Test func aLastingLeapIsNoUseButABurstPipeIs() async throws {
        func days(_ extra: (Double) -> Double) async throws -> [Double?] {
            try await uses((-96...144).map(Double.init).map { ($0, 1_000 + 2 * $0 + extra($0)) }, hours: 0..<72).map {
                $0?.rounded()
            }
        }
        #expect(try await days { $0 > 30 ? 3_000 : 0 } == [48, 48, 48])
        #expect(try await days { 500 * min(max($0 - 30, 0), 6) } == [48, 3_048, 48])
        #expect(try await days { ($0 > 30 ? 3_000 : 0) + ($0 > 40 ? 2_000 : 0) } == [48, 48, 48], "two leaps")
        #expect(try await days { ($0 > 30 ? 3_000 : 0) + ($0 > 32 ? 3_000 : 0) } == [48, 48, 48], "close together")
        let draws = try await days { hour in 3_000 * Double([26.0, 32, 38, 44].count { $0 < hour }) }
        #expect(draws == [48, 12_048, 48], "a tank that is filled four times")
        #expect(try await days { $0 > 30 ? -1_000 : 0 } == [48, 48, 48], "another meter, which shows 62")
        for shown in [5.0, 12, 20] {
            #expect(try await days { $0 > 30 ? shown - 1_062 : 0 } == [48, 48, 48], "one that shows \(shown)")
        }
        let busy = try await days { $0 > 30 ? 10 * min($0 - 30, 3) - 1_060 : 0 }
        #expect(busy == [48, 78, 48], "a reset as a machine starts")
    }

    @Test(arguments: [0, 24]) func aCounterOfSessionsHasAllOfItsUseAfterIdleDays(unseen: Int) async throws {
        let readings = (-864 + unseen..<288).map { (step: Int) -> (hour: Double, value: Double) in
            let steps = min(step > 60 ? step - 60 : step + 864, 24)
            return (Double(step) / 6, Double(2 * steps))
        }
        #expect(try await uses(readings, hours: -144..<24).suffix(2) == [0, 48])
    }

    @Test func gapsAreThoseOfTheLog() async throws {
        let node = node(
            "t", (-48...72).filter { !(10...14).contains($0) && $0 != 30 }.map { (Double($0), Double($0 % 3)) })
        let text = try await answer(node, .get, path("t", hours: 0..<48).replacing("history", with: "history/gaps"))
            .text
        #expect(text == #"[{"from":"2026-11-01T09:00:00.000Z","to":"2026-11-01T14:00:00.000Z"}]"#)
    }

    @Test(arguments: UInt64(1)...4) func aDaysUseDoesNotDependOnTheRange(seed: UInt64) async throws {
        var (random, hour, total) = (SeededGenerator(seed: seed), -200.0, 5_000.0)
        var readings: [(hour: Double, value: Double)] = []
        while hour < 600 {
            let luck = random.drawUnit()
            let pause = luck < 0.01 ? 100.0 : 1
            (hour, total) = (hour + pause, luck > 0.99 ? 0 : total + pause * (1 + luck) + (luck > 0.98 ? 3_000 : 0))
            readings.append((hour, total))
        }
        let all = try await uses(readings, hours: 0..<360)
        #expect(all.count == 15)
        for (day, use) in zip(Int64(0)..., all) {
            #expect(try await uses(readings, hours: 24 * day..<24 * day + 24) == [use])
        }
    }

    @Test func aSmallCounterMayReachItsOldTotalAfterAReset() async throws {
        #expect(try await uses([(1, 0), (2, 5), (3, 0), (4, 5), (5, 0), (6, 1)]) == [11])
    }

    @Test func moreThanAPageIsSummedUpAndTooManyPeriodsAreRefused() async throws {
        let node = node("t", (0..<12_000).map { (Double($0), 1) })
        let months = try await answer(node, .get, path("t", hours: 0..<12_000) + "&every=1mo").object["periods"]
        let counts = try #require(months as? [[String: Any]]).compactMap { $0["count"] as? Int }
        #expect(counts.prefix(4) == [720, 744, 744, 672] && counts.reduce(0, +) == 12_000)
        for every in ["1h", "1w"] {
            try expectProblem(
                try await answer(node, .get, path("t", hours: 0..<12_000) + "&every=\(every)"), .badRequest)
        }
    }

    @Test func aDeletionNeedsBothEnds() async throws {
        let node = node("t", [(0, 1), (1, 2), (2, 3)])
        try expectProblem(try await answer(node, .delete, "/history?device_id=d&type=t&from=0"), .badRequest)
        try expectProblem(try await answer(node, .delete, path("other", hours: 0..<2)), .notFound)
        #expect(try await answer(node, .delete, path("t", hours: 0..<2)).text == #"{"deleted":2}"#)
    }
}
