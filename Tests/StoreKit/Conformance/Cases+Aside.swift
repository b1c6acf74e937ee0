import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let aside: [ConformanceCase] = [
        .init("readings that are set aside are discarded, and the others stored", setAside),
        .init("a transaction of nothing but readings that are set aside moves the row", allAside),
        .init("what a deletion covers is not set aside", asideOfDeleted),
        .init("a rehearsal counts what would be stored, and keeps nothing", rehearsal),
        .init("a rehearsal does not disturb the commits around it", rehearsalBetweenCommits),
    ]

    private static func transaction(_ readings: [Reading], aside: [Range<UInt64>]) -> StoreTransaction {
        let whole = Make.transaction(Make.log(1), readings)
        return StoreTransaction(
            log: whole.log, writer: whole.writer, start: whole.start, end: whole.end, batches: whole.batches,
            damaged: 0, accepted: whole.accepted,
            aside: aside.map {
                SetAside(positions: LogPosition($0.lowerBound)..<LogPosition($0.upperBound), reason: "refused before")
            })
    }

    private static func setAside(_ store: any ReadingStore) async throws {
        try await store.register(Make.log(1))
        let (kept, refused) = (Make.series("kept"), Make.series("refused"))
        // Set aside some readings of one series and all of the other.
        let readings = Make.readings(kept, 0..<10) + Make.readings(refused, 0..<5)
        let row = try await store.commit(transaction(readings, aside: [2..<4, 10..<15]))
        #expect(row.position == LogPosition(15) && row.stored == 8 && row.discarded == 7 && row.isBalanced)
        #expect(try await store.wholeHistory(of: kept).map(\.value) == [0, 1, 4, 5, 6, 7, 8, 9])
        #expect(try await store.historyIfKnown(of: refused) == nil)
        #expect(try await store.device(refused.device) == nil)
        #expect(try await store.device(kept.device)?.readings == 8)
    }

    private static func allAside(_ store: any ReadingStore) async throws {
        try await store.register(Make.log(1))
        let row = try await store.commit(transaction(Make.readings(Make.series("d"), 0..<3), aside: [0..<3]))
        #expect(row.position == LogPosition(3) && row.stored == 0 && row.discarded == 3)
        #expect(try await store.devices(after: nil, limit: 10).isEmpty)
        #expect(try await store.append(Make.readings(Make.series("d"), 0..<3)).stored == 3)
    }

    private static func asideOfDeleted(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        try await store.register(Make.log(1))
        _ = try await store.delete(series.device, isKnown: true)
        let readings = Make.readings(series, 0..<3) + Make.readings(Make.series("e"), 0..<1)
        let row = try await store.commit(transaction(readings, aside: [1..<2]))
        #expect(row.discarded == 3 && row.stored == 1 && row.isBalanced)
    }

    private static func rehearsal(_ store: any ReadingStore) async throws {
        let series = Make.series("d")
        let whole = Make.transaction(Make.log(1), Make.readings(series, 0..<10))
        #expect(try await store.rehearse(whole.batches) == 10)
        #expect(try await store.historyIfKnown(of: series) == nil)
        #expect(try await store.device(series.device) == nil)
        #expect(try await store.checkpoints().isEmpty)
        try await store.register(Make.log(1))
        #expect(try await store.commit(whole).stored == 10)
        #expect(try await store.rehearse(whole.batches) == 0)
    }

    private static func rehearsalBetweenCommits(_ store: any ReadingStore) async throws {
        let (known, fresh) = (Make.series("known"), Make.series("fresh"))
        let first = try await store.append(Make.readings(known, 0..<3))
        let tried = Make.transaction(Make.log(1), Make.readings(known, 3..<5) + Make.readings(fresh, 0..<2))
        #expect(try await store.rehearse(tried.batches) == 4)
        #expect(try await store.checkpoint(of: Make.log(1)) == first)
        let row = try await store.append(Make.readings(fresh, 0..<4) + Make.readings(known, 3..<6))
        #expect(row.stored == 10 && row.duplicates == 0)
        #expect(try await store.device(known.device)?.readings == 6)
        #expect(try await store.device(fresh.device)?.readings == 4)
    }
}
