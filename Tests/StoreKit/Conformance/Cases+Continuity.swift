import Ports
import SQL
import Telemetry
import Testing

extension ConformanceCase {
    static let continuity: [ConformanceCase] = [
        .init("a mark advances only in a store that continues what the node saw", markProves),
        .init("an erasure is repeated once, and keeps out only what was received before it", erasureHolds),
        .init("a node's first write makes its mark, which shows a step to the others", firstWriteMarks),
        .init("nodes remember only the newest deeds that fit", deedsAreLimited),
    ]

    private static func firstWriteMarks(_ store: any Store) async throws {
        let (marks, step) = (try #require(store.continuity), StepBack(after: Make.time(0), noticed: Make.time(1)))
        for _ in 0..<2 {
            marks.withSight { ($0.node, $0.count) = ("n0", 0) }
            try await store.put(sourceRecords: [SourceRecord.Key(scope: "s", topic: "t"): "v"])
            #expect(try await marks.view(of: []).marks["n0"]?.count == marks.withSight { _ in }.count)
        }
        try await marks.show(step)
        #expect(try await marks.view(of: []).marks["n0"]?.step == step)
    }

    private static func deedsAreLimited(_ store: any Store) async throws {
        func limited(_ store: some ContinuingStore) -> any ContinuityStore { SQLContinuity(store, deedBytesMax: 4_000) }
        let database = try #require(store as? any ContinuingStore)
        let (marks, series) = (limited(database), Make.series("d"))
        let choice = ReadingChoice(series, keys: Set((0..<100).map { .init(time: Make.time(0), value: Double($0)) }))
        let all = (0..<4).map { Erasure(of: series.device, choice, at: Make.time(0), salt: Int64(2 * $0)) }
        for erasure in all { try await marks.redo(.erasure(erasure)) }
        let kept = try await marks.deeds(from: 0, unless: Set(all.map(\.id)))
        #expect(kept?.ids == [all[2].id, all[3].id])
        #expect(kept?.first == all[1].id + 1)
    }

    private static func markProves(_ store: any Store) async throws {
        let marks = try #require(store.continuity)
        let row = try await store.append([Make.reading(Make.series("d"), 0)])
        let mark = StoreMark(count: 5, time: Make.time(0), since: Make.time(0), lost: 2)
        marks.withSight { ($0.node, $0.log, $0.count) = ("n0", row.log, 6) }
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
        try await marks.redo(.erasure(erasure))
        #expect(try await store.append(readings, receivedAt: time).discarded == 3)
        try await store.append([readings[0]], receivedAt: time.advanced(byMicroseconds: 1))
        try await marks.redo(.erasure(erasure))
        #expect(try await store.wholeHistory(of: series).map(\.time) == [readings[0].time, readings[3].time])
        #expect(try await marks.deeds(from: 0, unless: [])?.ids == [erasure.id])
        #expect(try await marks.deeds(from: 0, unless: [erasure.id]) == nil)
        #expect(try await marks.deed(erasure.id) == .erasure(erasure))
    }
}
