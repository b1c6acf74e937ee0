import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// Long charts of busy series in the embedded store.
@Suite struct SQLiteChartTests {
    private static let series = Make.series("meter")
    private static let count: Int64 = 30_000
    private let folder: DatabaseFolder
    private let store: SQLiteStore
    private let file: RawDatabase

    /// A chart's buckets are aligned to the epoch, so times relative to today would give another chart each day.
    private static func time(_ seconds: Int64) -> Instant {
        Instant(microseconds: (1_798_470_245 + seconds) * 1_000_000)
    }

    private static func reading(_ seconds: Int64, _ value: Double) -> Reading {
        Reading(series: series, time: time(seconds), value: value)
    }

    /// Stores a reading every ten seconds for three and a half days. Every thousandth is an anomaly.
    init() async throws {
        folder = try DatabaseFolder()
        store = try await folder.prepared()
        file = try RawDatabase(folder.database)
        for start in stride(from: -Self.count, to: 0, by: 6_000) {
            let numbers = start..<start + 6_000
            try await store.append(
                numbers.map {
                    Self.reading($0 * 10, Double(SeededGenerator.mixed(UInt64(-$0)) % 100_000))
                },
                verdicts: numbers.map { $0 % 1_000 == 0 ? Make.verdict(.anomaly, score: 0.75) : Make.normal })
        }
    }

    private func chart(from: Instant = .distantPast, to: Instant = .distantFuture) async throws -> [HistoryPoint] {
        try #require(try await store.outline(of: Self.series, from: from, to: to, points: 200))
    }

    private func whole(from: Instant, to: Instant) async throws -> [HistoryPoint] {
        try await store.history(of: Self.series, from: from, to: to, after: nil, limit: 100_000)
    }

    /// Checks that a chart is the one that all readings give.
    private func check(from: Instant = .distantPast, to: Instant = .distantFuture) async throws {
        var reducer = HistoryReducer(pointsMax: 200)
        for point in try await whole(from: from, to: to) { reducer.add(point) }
        #expect(try await chart(from: from, to: to) == reducer.finish())
    }

    @Test func aChartOfFewBlocksChoosesAmongAllReadings() async throws {
        try await check()
        try await check(from: Self.time(-250_123), to: Self.time(-70_456))
        #expect(try await chart().count { $0.result == .anomaly } == 30)
    }

    @Test func aChartOfManyBlocksHasEveryAnomalyAndTheExtremesOfEachDay() async throws {
        let all = try await whole(from: .distantPast, to: .distantFuture)
        let chart = try #require(
            try await store.outline(of: Self.series, from: .distantPast, to: .distantFuture, points: 50))
        #expect(Set(chart).isSubset(of: all) && chart.count <= 50)
        #expect(chart.filter { $0.result == .anomaly } == all.filter { $0.result == .anomaly })
        let ordinary = all.filter { $0.result != .anomaly }
        for day in Dictionary(grouping: ordinary, by: { $0.time.microseconds >> 36 }).values {
            let block = Int64(1_024 * 10_000_000)
            let near =
                day[0].time.advanced(byMicroseconds: -block)...day[day.count - 1].time.advanced(byMicroseconds: block)
            let (values, shown) = (day.map(\.value), chart.filter { near.contains($0.time) }.map(\.value))
            #expect(shown.min() ?? .infinity <= values.min() ?? 0 && shown.max() ?? -.infinity >= values.max() ?? 0)
        }
    }

    @Test(arguments: [50, 200]) func aLateReadingIsInTheNextChart(points: Int) async throws {
        try await store.append([Self.reading(-200_005, 1e9)])
        let chart = try await store.outline(of: Self.series, from: .distantPast, to: .distantFuture, points: points)
        #expect(chart?.contains { $0.value == 1e9 } == true)
    }

    @Test func aRowOfAnOlderReleaseIsInTheNextChart() async throws {
        try file.execute(
            "INSERT INTO readings SELECT id, \(Self.time(-200_005).microseconds), 1e9, 0, 0, 0, 1, NULL FROM series")
        #expect(try await chart().contains { $0.value == 1e9 })
        try await check()
    }

    @Test func expiredAndDeletedReadingsLeaveTheChartAndTheFile() async throws {
        let token = try await store.elect("n0")
        var cursor: RetentionCursor?
        repeat {
            cursor = try await store.dropReadings(before: Self.time(-200_000), after: cursor, token).next
        } while cursor != nil
        try await check()
        #expect(try await chart().allSatisfy { $0.time > Self.time(-200_600) })
        _ = try await store.delete(Self.series.device, isKnown: true)
        await store.sweep(for: 60_000_000)
        #expect(try file.readingsCount() == 0)
    }
}
