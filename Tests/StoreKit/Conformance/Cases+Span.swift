import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let spans: [ConformanceCase] = [
        .init("a span of a series is deleted from its history, charts and count", spanIsDeleted),
        .init("listed readings are deleted, and others at the same times stay", listedAreDeleted),
    ]

    private static func listedAreDeleted(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        let right = Make.readings(series, -9_000..<0)
        let wrong = right.map { Reading(series: series, time: $0.time, value: 1.8 * $0.value - 0.1) }
        try await store.append(right + wrong + [Make.reading(series, -50, 0)])
        let keys = (wrong + [Make.reading(series, -50, -0.0), Make.reading(series, 7)]).map {
            ReadingChoice.Key(time: $0.time, value: $0.value)
        }
        #expect(try await store.delete(ReadingChoice(series, keys: Set(keys))) == 9_001)
        #expect(try await store.wholeHistory(of: series).map(\.value) == right.map(\.value))
        #expect(try await store.delete(ReadingChoice(series, keys: [])) == 0)
    }

    private static func spanIsDeleted(_ store: any ReadingStore) async throws {
        let (series, other) = (Make.series("d"), Make.series("d", "other"))
        let all = Make.readings(series, -100_000 ..< -70_000)
        try await store.append(all + Make.readings(other, -90_000 ..< -89_000))
        func chart() async throws -> [HistoryPoint] {
            let (from, to) = (Make.time(-100_000), Make.time(0))
            guard let outline = try await store.outline(of: series, from: from, to: to, points: 20) else {
                return try await store.wholeHistory(of: series)
            }
            return outline
        }
        let span = Make.time(-95_001)..<Make.time(-83_001)
        #expect(try await chart().contains { span.contains($0.time) })
        #expect(try await store.delete(ReadingChoice(series, in: span)) == 12_000)
        let left = all.filter { !span.contains($0.time) }
        #expect(try await store.wholeHistory(of: series).map(\.time) == left.map(\.time))
        #expect(try await !chart().contains { span.contains($0.time) })
        #expect(try await store.device(series.device)?.readings == 19_000)
        #expect(try await store.delete(ReadingChoice(series, in: span)) == 0)
        #expect(try await store.append([all[6_000]]).stored == 31_001, "it may be sent again")
        #expect(
            try await code { _ = try await store.delete(ReadingChoice(Make.series("x"), in: span)) } == .unknownSeries)
    }
}
