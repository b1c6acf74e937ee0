import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// A statement inserts many rows at once, and each row is still counted on its own.
@Suite struct SQLiteInsertTests {
    @Test(arguments: [[0], [31], [32], [5, 6, 40, 99], Array(0..<100)] as [[Int]], SQLiteStore.Layout.allCases)
    func duplicatesAnywhereInAStatementAreCounted(known: [Int], layout: SQLiteStore.Layout) async throws {
        let folder = try DatabaseFolder()
        let store = try await folder.prepared(layout)
        let devices = ["a", "b", "c", "d"].map { Make.series($0) }
        let readings = devices.flatMap { Make.readings($0, 0..<25) }
        try await store.append(devices.map { Make.reading($0, -1) } + known.map { readings[$0] })
        let row = try await store.append(readings)
        #expect(row.stored == 104 && row.duplicates == UInt64(known.count))
        for series in devices {
            #expect(try await store.wholeHistory(of: series).count == 26)
            #expect(try await store.device(series.device)?.readings == 26)
        }
    }

    @Test(arguments: SQLiteStore.Layout.allCases)
    func savedRowsComeWithTheSilenceThatHasNoEnd(layout: SQLiteStore.Layout) async throws {
        let folder = try DatabaseFolder()
        let (store, series) = (try await folder.prepared(layout), Make.series("d"))
        try await store.append(Make.readings(series, 0..<9))
        #expect(try await store.flush(latest: [Make.latest(series, 2)]).isEmpty)
        let silences = [(1, nil), (3, Make.time(4)), (5, nil), (7, nil)].map { start, end in
            Silence(
                series: series, start: Make.time(start), noticed: Make.time(9), end: end, value: 1, usualInterval: 1)
        }
        #expect(try await store.note(silences, ended: []).isEmpty)
        #expect(try await store.saved(in: [Slot(of: series.device)]).silentSince == [series: Make.time(5)])
    }

    @Test(arguments: SQLiteStore.Layout.allCases)
    func aRowThatBreaksAConstraintIsTheOnlyOneSetAside(layout: SQLiteStore.Layout) async throws {
        let folder = try DatabaseFolder()
        let store = try await folder.prepared(layout)
        let verdicts = (0..<64).map { $0 == 40 ? Make.verdict(.normal, score: .nan) : Make.normal }
        let row = try await store.append(Make.readings(Make.series("d"), 0..<64), verdicts: verdicts)
        #expect(row.stored == 63 && row.discarded == 1)
        #expect(try RawDatabase(folder.database).numbers("SELECT position FROM quarantine") == [40])
    }
}
