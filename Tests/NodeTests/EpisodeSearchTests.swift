import Core
import Depth
import Ports
import Telemetry
import Testing

@testable import Node

/// `/anomalies` reads in pages, and must answer as if it had read everything.
@Suite(.tags(.seeded)) struct EpisodeSearchTests {
    private static let minute: Int64 = 60_000_000
    private static let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: 0, high: 8)

    /// One anomalous reading every `step` minutes of each span, and a normal one at its end.
    private func rows(of device: String, _ spans: [Range<Int64>], every step: Int64, value: Double = 9) -> [AnomalyRow]
    {
        spans.flatMap { span in
            stride(from: span.lowerBound, to: span.upperBound, by: Int(step)).map { at in
                let value = value + Double(at % 7) / 8
                return AnomalyRow(
                    series: Series(device: DeviceID(unchecked: device), metric: Self.limit.metric),
                    time: Instant(microseconds: at * Self.minute), value: value, score: Self.limit.score(value),
                    model: Self.limit.model, normalAfter: Instant(microseconds: span.upperBound * Self.minute),
                    reason: Self.limit.finding(value).reason)
            }
        }
    }

    private func search(_ all: [AnomalyRow], newest count: Int, _ limits: EpisodeSearch.Limits) async throws
        -> (episodes: [AnomalyEpisode], cutAfter: Int?, rowsCount: Int)
    {
        var (sorted, rowsCount) = (all.sorted { $0.time > $1.time }, 0)
        let source = EpisodeSearch.Source(
            rows: { query in
                let own = sorted.lazy.filter { query.device ?? $0.series.device == $0.series.device }
                let page = Array(own.filter { query.from <= $0.time && $0.time < query.to }.prefix(query.limit))
                rowsCount += page.count
                return page
            }, records: { _ in [] })
        let query = AnomalyQuery(from: .epoch, to: .distantFuture, limit: count)
        var search = EpisodeSearch(query, in: source, limits: limits) { _, _, _ in true }
        let (episodes, cutAfter) = try await search.run()
        return (Array(episodes.prefix(count)), cutAfter, rowsCount)
    }

    private let small = EpisodeSearch.Limits(rowsPerEpisode: 2, pageGrowth: 2, pageMax: 100)

    @Test func anEpisodeOfManyPagesHasItsStartAndAllItsReadings() async throws {
        let all = rows(of: "d", [10..<1_010], every: 1)
        let found = try await search(all, newest: 5, small)
        #expect(found.episodes.map(\.start) == [Instant(microseconds: 10 * Self.minute)] && found.cutAfter == nil)
        #expect(found.episodes.map(\.finding) == AnomalyEpisode.episodes(of: all.reversed()).map(\.finding))
    }

    @Test func aSlowSeriesBesideBusyOnesDoesNotSeemToBeginLate() async throws {
        let busy = (0..<3).flatMap { rows(of: "busy-\($0)", [990..<1_000], every: 1) }
        let all = rows(of: "slow", [0..<1_000], every: 111) + busy + rows(of: "old", [0..<900], every: 1)
        let found = try await search(all, newest: 3, small)
        #expect(found.episodes.map(\.series.device.text) == ["busy-2", "busy-1", "busy-0"])
        #expect(found.cutAfter == nil && found.rowsCount < 100)
    }

    @Test func aSearchThatReachesItsLimitSaysSo() async throws {
        var limits = small
        limits.rowsMax = 300
        let found = try await search(rows(of: "d", [10..<1_010], every: 1), newest: 5, limits)
        #expect(found.episodes.count == 1 && found.cutAfter == found.rowsCount && found.rowsCount < 400)
    }

    @Test func soDoesOneWhoseReadingsOfOneTimeFillAPage() async throws {
        let found = try await search((0..<150).flatMap { rows(of: "d\($0)", [5..<6], every: 1) }, newest: 3, small)
        #expect(found.episodes.count == 3 && found.cutAfter != nil)
    }

    @Test(arguments: Depth.seeds(quick: 3, deep: 100))
    func pagesChangeNoEpisode(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let all = (0..<4).flatMap { device in
            var at = Int64(random.draw(below: 200))
            return (0..<5).flatMap { _ in
                let span = at..<at + 1 + Int64(random.draw(below: 300))
                at = span.upperBound + 1 + Int64(random.draw(below: 150))
                let step = [3, 20, 100][random.draw(below: 3)] as Int64
                return rows(of: "d\(device)", [span], every: step, value: random.draw(below: 4) == 0 ? -9 : 9)
            }
        }
        let whole = try await search(all, newest: 1_000, EpisodeSearch.Limits()).episodes
        for count in [1, 3, 8, 50] {
            let found = try await search(all, newest: count, small)
            #expect(found.episodes == Array(whole.prefix(count)) && found.cutAfter == nil)
        }
    }
}
