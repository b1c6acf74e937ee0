import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let continuity: [ConformanceCase] = [
        .init("a mark advances only in a store that continues what the node saw", markProves),
        .init("an erasure is repeated once, and keeps out only what was received before it", erasureHolds),
    ]

    private static func markProves(_ store: any Store) async throws {
        let marks = try #require(store.continuity)
        let row = try await store.append([Make.reading(Make.series("d"), 0)])
        let mark = StoreMark(count: 5, time: Make.time(0), since: Make.time(0), lost: 2)
        marks.withSight { ($0.node, $0.log) = ("n0", row.log) }
        #expect(try await marks.put(mark, replacing: nil))
        #expect(try await !marks.put(mark, replacing: 4))
        for (count, ahead, expected): (Int64, Int, Int64) in [(6, 0, 5), (5, 1, 5), (5, 0, 6)] {
            marks.withSight { ($0.count, $0.position) = (count, row.position + ahead) }
            try await store.put(sourceRecords: [SourceRecord.Key(scope: "s", topic: "t"): "v"])
            #expect(try await marks.view(of: []).marks["n0"]?.count == expected)
        }
        marks.shut(because: "a copy")
        #expect(try await code { _ = try await store.checkpoints() } == .unavailable)
        #expect(marks.withSight { _ in }.isContinued(by: try await marks.view(of: [row.log])))
    }

    private static func erasureHolds(_ store: any Store) async throws {
        let (marks, series) = (try #require(store.continuity), Make.series("d"))
        let (readings, time) = (Make.readings(series, 0..<4), Instant(microseconds: 1_600_000_000_000_000))
        let keys = Set(readings.prefix(3).map { ReadingChoice.Key(time: $0.time, value: $0.value) })
        let erasure = Erasure(of: series.device, ReadingChoice(series, keys: keys), at: time, salt: 7)
        try await store.append(readings, receivedAt: time)
        #expect(try await code { try await marks.finish(erasure) } == .unavailable)
        try await marks.redo(erasure)
        #expect(try await store.append(readings, receivedAt: time).discarded == 3)
        try await store.append([readings[0]], receivedAt: time.advanced(byMicroseconds: 1))
        try await marks.redo(erasure)
        #expect(try await store.wholeHistory(of: series).map(\.time) == [readings[0].time, readings[3].time])
        #expect(try await marks.erasures(from: 0, unless: []) == [erasure.id])
        #expect(try await marks.erasures(from: 0, unless: [erasure.id]) == nil)
        #expect(try await marks.erasure(erasure.id) == erasure)
    }
}
