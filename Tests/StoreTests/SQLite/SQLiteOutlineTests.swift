import Ports
import Store
import Telemetry
import Testing

/// Long charts of busy series in the embedded store.
@Suite struct SQLiteOutlineTests {
    private static let series = Make.series("meter")
    private static let count: Int64 = 30_000
    private let folder: DatabaseFolder
    private let store: SQLiteStore
    private let file: RawDatabase

    /// Stores a reading every ten seconds for three and a half days. Every thousandth is an anomaly.
    init() async throws {
        folder = try DatabaseFolder()
        store = try await folder.prepared()
        file = try RawDatabase(folder.database)
        for start in stride(from: -Self.count, to: 0, by: 6_000) {
            let numbers = start..<start + 6_000
            try await store.append(
                numbers.map {
                    Make.reading(Self.series, $0 * 10, Double(SeededGenerator.mixed(UInt64(-$0)) % 100_000))
                },
                verdicts: numbers.map { $0 % 1_000 == 0 ? Make.verdict(.anomaly, score: 0.75) : Make.normal })
        }
    }

    private func chart(from: Instant = .distantPast, to: Instant = .distantFuture) async throws -> [HistoryPoint] {
        try #require(try await store.outline(of: Self.series, from: from, to: to, points: 200))
    }

    /// Checks that a chart has only real readings, all anomalies, and the extremes of every hour.
    private func check(from: Instant = .distantPast, to: Instant = .distantFuture) async throws {
        let whole = try await store.history(of: Self.series, from: from, to: to, after: nil, limit: 100_000)
        let chart = try await chart(from: from, to: to)
        let hours = Dictionary(grouping: whole.filter { $0.result != .anomaly }) { $0.time.microseconds >> 32 }
        let missing = hours.values.count { hour in
            let range =
                hour[0].time.advanced(
                    byMicroseconds: -600_000_000)..<hour[hour.count - 1].time.advanced(byMicroseconds: 600_000_000)
            let (values, shown) = (hour.map(\.value), chart.filter { range.contains($0.time) }.map(\.value))
            return shown.min() ?? .infinity > values.min() ?? 0 || shown.max() ?? -.infinity < values.max() ?? 0
        }
        let isReal = Set(chart).isSubset(of: whole) && zip(chart, chart.dropFirst()).allSatisfy { $0.time <= $1.time }
        #expect(missing == 0 && isReal && chart.count < 3_000)
        #expect(chart.filter { $0.result == .anomaly } == whole.filter { $0.result == .anomaly })
    }

    @Test func aChartComesFromTheOutlineAndTheReadingsAtItsEnds() async throws {
        try await check()
        try await check(from: Make.time(-250_123), to: Make.time(-70_456))
        try file.execute("UPDATE outline_points SET value = -1 WHERE result = 0")
        #expect(try await chart().count { $0.value == -1 } > 700, "most of the chart is from the outline")
    }

    @Test func aLateReadingIsInTheNextChartAndTheOutlineGrowsBack() async throws {
        try await store.append([Make.reading(Self.series, -200_005, 1e9)])
        #expect(try await chart().contains { $0.value == 1e9 })
        #expect(try file.numbers("SELECT COUNT(*) FROM outline_points WHERE value = 1e9") == [1])
        try await check()
    }

    @Test func whatAReleaseWithoutOutlinesStoresIsInTheNextChart() async throws {
        try file.execute(
            """
            INSERT INTO readings SELECT id, \(Make.time(-200_005).microseconds), 1e9, 0, 0, 0, 1, NULL FROM series;
            UPDATE checkpoints SET stored = stored + 1
            """)
        #expect(try await chart().contains { $0.value == 1e9 })
        try await store.append([Make.reading(Self.series, 1)])
        try await check()
    }

    @Test func aChartIsOfferedMoreAnomaliesThanItHasPoints() async throws {
        try await store.append(
            (0..<300).map { Make.reading(Self.series, -200_005 + $0 * 10, -5) },
            verdicts: .init(repeating: Make.verdict(.anomaly, score: 0.75), count: 300))
        try await check()
    }

    @Test func theOutlineOfADeviceThatAReleaseWithoutOutlinesDeletedIsRemoved() async throws {
        try file.execute("DELETE FROM readings; DELETE FROM series; DELETE FROM devices")
        _ = try await store.prepare()
        #expect(try file.numbers("SELECT COUNT(*) FROM outline_points") == [0])
    }

    @Test func expiredAndDeletedReadingsLeaveTheOutline() async throws {
        let token = try await store.elect("n0")
        var cursor: RetentionCursor?
        repeat {
            cursor = try await store.dropReadings(before: Make.time(-200_000), after: cursor, token).next
        } while cursor != nil
        try await check()
        let oldest =
            try file.numbers("SELECT MIN(time) FROM outline_points") + file.numbers("SELECT MIN(time) FROM readings")
        #expect(oldest[0] >= oldest[1])
        _ = try await store.delete(Self.series.device, isKnown: true)
        await store.sweep(for: 60_000_000)
        #expect(
            try file.numbers("SELECT COUNT(*) FROM outline_points UNION ALL SELECT COUNT(*) FROM outlined") == [0, 0])
    }
}
