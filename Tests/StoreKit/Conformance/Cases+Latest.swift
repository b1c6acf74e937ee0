import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let latestRows: [ConformanceCase] = [
        .init("a latest row is replaced by none that is older", newestWins),
        .init("a latest row dated ahead gives way to the next one heard", aheadGivesWay),
        .init("a latest row from before the clock went back gives way when told to", replacedAfterStep),
        .init("a latest row goes with its reading only when told to", deletedWithReading),
        .init("latest rows of unknown series are left out", unknownLatest),
        .init("latest rows come by slot, whole", bySlot),
        .init("a flush moves last_heard by the store's clock", heard),
        .init("many latest rows go in one call", manyLatest),
    ]

    private static func newestWins(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        try await store.append(Make.readings(series, 0..<3))
        let steps: [(seconds: Int64, value: Double, expected: Double)] = [
            (5, 1, 1), (4, 2, 1), (5, 3, 3), (6, 4, 4), (0, 5, 4),
        ]
        for step in steps {
            try await store.flush(latest: [Make.latest(series, step.seconds, step.value)])
            #expect(try await store.saved(in: [Slot(of: series.device)]).rows.map(\.value) == [step.expected])
        }
    }

    /// A clock runs four minutes fast and is then corrected. Steps give receive and reported times in seconds.
    private static func aheadGivesWay(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        try await store.append(Make.readings(series, 0..<3))
        let steps: [(heard: Int64, says: Int64, value: Double, expected: Double)] = [
            (10, 250, 1, 1), (11, 251, 2, 2), (12, 12, 3, 3), (13, 13, 4, 4),
            // Another owner's row from before the correction arrives late.
            (11, 251, 2, 4),
            // The clock is fast again, and a very old reading arrives.
            (20, 260, 5, 5), (21, -600, 6, 5), (22, 22, 7, 7),
            // With only slight skew, the later timestamp still wins.
            (30, 32, 8, 8), (31, 31, 9, 8),
        ]
        for step in steps {
            let row = LatestRow(
                series: series, time: Make.time(step.says), value: step.value, verdict: Make.normal,
                lastHeard: Make.time(step.heard), usualInterval: 1_000_000, state: [])
            try await store.flush(latest: [row])
            #expect(try await store.saved(in: [Slot(of: series.device)]).rows.map(\.value) == [step.expected])
        }
    }

    private static func deletedWithReading(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        try await store.append(Make.readings(series, 0..<3))
        for (second, includesLatest) in [(1, false), (2, true)] as [(Int64, Bool)] {
            try await store.flush(latest: [Make.latest(series, second, 1)])
            var choice = ReadingChoice(series, in: Make.time(second)..<Make.time(second + 1))
            choice.includesLatest = includesLatest
            #expect(try await store.delete(choice) == 1)
            #expect(try await store.saved(in: [Slot(of: series.device)]).rows.isEmpty == includesLatest)
        }
    }

    private static func replacedAfterStep(_ store: any ReadingStore) async throws {
        let series = ["a", "b", "c"].map { Make.series("d", $0) }
        try await store.append(series.map { Make.reading($0, 1) })
        try await store.flush(latest: series.map { Make.latest($0, 100, 1) })
        var rows = series.map { Make.latest($0, 5, 2) }
        rows[1].replacesThrough = Make.time(100)
        rows[2].replacesThrough = Make.time(99)
        try await store.flush(latest: rows.reversed())
        let stored = try await store.saved(in: [Slot(of: series[0].device)]).rows.sorted { $0.series < $1.series }
        #expect(stored.map(\.value) == [1, 2, 1])
    }

    private static func unknownLatest(_ store: any ReadingStore) async throws {
        let known = Make.series("d", "a")
        try await store.append(Make.readings(known, 0..<1))
        try await store.flush(latest: [
            Make.latest(Make.series("d", "b"), 1), Make.latest(known, 1), Make.latest(Make.series("e"), 1),
        ])
        #expect(try await store.saved(in: Make.allSlots).rows.map(\.series) == [known])
        #expect(try await store.device(DeviceID(unchecked: "e")) == nil)
        try await store.flush(latest: [])
    }

    private static func bySlot(_ store: any ReadingStore) async throws {
        let rows = (0..<20).map(latestRow)
        try await store.append(rows.map { Reading(series: $0.series, time: $0.time, value: $0.value) })
        try await store.flush(latest: rows)
        #expect(Set(try await store.saved(in: Make.allSlots).rows) == Set(rows))
        for row in rows {
            let slot = Slot(of: row.series.device)
            let expected = rows.filter { Slot(of: $0.series.device) == slot }
            #expect(Set(try await store.saved(in: [slot, slot]).rows) == Set(expected))
        }
        #expect(try await store.saved(in: []).rows.isEmpty)
        let none = Make.allSlots.filter { slot in !rows.contains { Slot(of: $0.series.device) == slot } }
        #expect(try await store.saved(in: none).rows.isEmpty)
    }

    private static func latestRow(_ number: Int) -> LatestRow {
        let verdict = Verdict(
            result: .anomaly, score: 0.75, model: ModelID(name: "forest", version: UInt32(number)),
            isLate: number % 2 == 0)
        let second = Int64(number)
        return LatestRow(
            series: Make.series("d\(number)", "m\(number % 3)"), time: Make.time(second), value: Double(number) / 3,
            verdict: verdict, lastHeard: Make.time(second + 1), usualInterval: second * 1_000,
            state: [UInt8](repeating: UInt8(number), count: number * 7))
    }

    private static func heard(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        try await store.append(Make.readings(series, 0..<1))
        let before = try #require(try await store.device(series.device))
        #expect(before.firstSeen <= before.lastHeard)
        // A row older than the stored one, from a clock that is years off, still counts as device activity.
        try await store.flush(latest: [Make.latest(series, -400_000_000)])
        let after = try #require(try await store.device(series.device))
        #expect(after.lastHeard >= before.lastHeard)
        #expect(after.lastHeard > Make.time(-400_000_000))
        #expect(after.firstSeen == before.firstSeen)
    }

    private static func manyLatest(_ store: any ReadingStore) async throws {
        let series = (0..<4_500).map { Make.series("d\($0)") }
        try await store.append(series.map { Make.reading($0, 0) })
        try await store.flush(latest: series.map { Make.latest($0, 1) })
        #expect(try await store.saved(in: Make.allSlots).rows.count == 4_500)
    }
}
