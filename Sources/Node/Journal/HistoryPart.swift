import Plant
import Ports
import Telemetry

/// A part of a series' history that one sensor has stored, and of which all counts.
struct HistoryPart {
    let stretch: SeriesCourse.Stretch
    let readings: StruckSpans.Part

    private static let pageMax = 5_000

    /// In the unit of today's series.
    func shown(_ point: HistoryPoint) -> HistoryPoint {
        guard !stretch.conversions.isEmpty else { return point }
        let value = stretch.conversions.reading(point.value)
        return HistoryPoint(time: point.time, value: value, score: point.score, result: point.result)
    }

    /// Gives `take` the readings as they are stored, oldest first.
    func forEach(in store: any Store, _ take: (HistoryPoint) -> Void) async throws(StoreError) {
        switch readings {
        case .spared(let points): for point in points { take(point) }
        case .whole(let range):
            var page: [HistoryPoint] = []
            repeat {
                page = try await store.history(
                    of: stretch.series, from: range.lowerBound, to: range.upperBound, after: page.last,
                    limit: Self.pageMax)
                for point in page { take(point) }
            } while page.count == Self.pageMax && !Task.isCancelled
        }
    }

    /// A store orders readings by time and stored value, so it cannot go on from a converted point by itself.
    func page(after: HistoryPoint?, limit: Int, in store: any Store) async throws(StoreError) -> [HistoryPoint] {
        func following(_ points: [HistoryPoint]) -> [HistoryPoint] {
            points.map(shown).filter { point in after.map { ($0.time, $0.value) < (point.time, point.value) } ?? true }
        }
        switch readings {
        case .spared(let points): return Array(following(points).prefix(limit))
        case .whole(let range):
            let (series, to) = (stretch.series, range.upperBound)
            guard !stretch.conversions.isEmpty else {
                return try await store.history(of: series, from: range.lowerBound, to: to, after: after, limit: limit)
            }
            let from = max(range.lowerBound, after?.time ?? .distantPast)
            var (points, page) = ([HistoryPoint](), [HistoryPoint]())
            repeat {
                page = try await store.history(of: series, from: from, to: to, after: page.last, limit: limit)
                points += following(page)
            } while page.count == limit && points.count < limit
            return Array(points.prefix(limit))
        }
    }
}
