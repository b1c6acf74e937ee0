import Foundation
import Ports
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

struct SalvageTests {
    private static let series = ["a", "b"].map { Make.series($0) }
    private static let (readingsCount, pageBytes) = (3_000, SQLiteLimits.pageBytes)

    private func filled() async throws -> DatabaseFolder {
        let folder = try DatabaseFolder()
        let store = try await folder.prepared(.rows)
        for series in Self.series { try await store.append(Make.readings(series, 0..<Int64(Self.readingsCount))) }
        await store.close()
        return folder
    }

    private func salvage(_ bytes: Data) async throws -> (SQLiteSalvage, [[HistoryPoint]], isNoticed: Bool) {
        let folder = try DatabaseFolder()
        let saved = folder.path + "/saved.db"
        try bytes.write(to: URL(filePath: folder.database))
        try Data().write(to: URL(filePath: saved))
        let damaged = folder.store()
        damaged.check()
        let salvage = try SQLiteSalvage(folder.database, to: saved)
        let store = folder.store(at: saved)
        _ = try await store.prepare()
        var points: [[HistoryPoint]] = []
        for series in Self.series { points.append(try await store.historyIfKnown(of: series) ?? []) }
        await store.close()
        return (salvage, points, damaged.troubles.map(\.cause) == [.damage])
    }

    /// Every reading is saved or lies in a listed gap.
    private func expectAccounted(_ salvage: SQLiteSalvage, _ points: [[HistoryPoint]], _ comment: Comment) {
        #expect(salvage.readingsCount == points.joined().count, comment)
        for (series, points) in zip(Self.series, points) {
            let (saved, gaps) = (Set(points.map(\.time)), salvage.lostReadings.filter { $0.series == series })
            let unlisted = (0..<Int64(Self.readingsCount)).map(Make.time).filter { time in
                !saved.contains(time)
                    && !gaps.contains { $0.after ?? .distantPast < time && time < $0.before ?? .distantFuture }
            }
            #expect(unlisted.count == 0, comment)
        }
    }

    @Test func anyOneBadPageIsNoticedAndCostsNoMoreThanItself() async throws {
        let folder = try await filled()
        let whole = try Data(contentsOf: URL(filePath: folder.database))
        let (clean, _, isNoticed) = try await salvage(whole)
        #expect(!isNoticed && clean.lostReadings.isEmpty && clean.damagedTables.isEmpty)
        let raw = try RawDatabase(folder.database)
        let root = try raw.numbers("SELECT rootpage FROM sqlite_master WHERE name = 'readings'")
        let named = try raw.numbers(
            "SELECT rootpage FROM sqlite_master WHERE name IN ('devices', 'series', 'flock', 'limits')")
        let pages = whole.count / Self.pageBytes
        for page in named.map(Int.init) + Array(stride(from: pages, to: pages - 40, by: -3)) + root.map(Int.init) {
            var bytes = whole
            bytes.resetBytes(in: (page - 1) * Self.pageBytes..<page * Self.pageBytes)
            let (salvage, points, isNoticed) = try await salvage(bytes)
            #expect(isNoticed && !(salvage.lostReadings.isEmpty && salvage.damagedTables.isEmpty), "page \(page)")
            expectAccounted(salvage, points, "page \(page)")
            #expect(salvage.readingsCount > 2 * Self.readingsCount - 200, "page \(page)")
        }
    }

    @Test func readingsBelowALostPageAreSavedAsTheyWere() async throws {
        let folder = try await filled()
        var bytes = try Data(contentsOf: URL(filePath: folder.database))
        let (_, whole, _) = try await salvage(bytes)
        let root = try RawDatabase(folder.database).numbers(
            "SELECT rootpage FROM sqlite_master WHERE name = 'readings'")
        bytes.resetBytes(in: Int(root[0] - 1) * Self.pageBytes..<Int(root[0]) * Self.pageBytes)
        let (salvage, points, _) = try await salvage(bytes)
        #expect(salvage.lostReadings.map(\.foundCount) == points.map(\.count))
        for (saved, all) in zip(points, whole) { #expect(saved.count > all.count - 50 && Set(saved).isSubset(of: all)) }
    }

    @Test func noPageTraps() {
        var random = SeededGenerator(seed: 1)
        for round in 0..<2_000 {
            var page = (0..<512).map { _ in UInt8(truncatingIfNeeded: random.next() % (round % 2 == 0 ? 256 : 10)) }
            page[0] = round % 4 < 2 ? 0x0A : 0x02
            for place in stride(from: 8, to: 100, by: 2) { page[place] &= 1 }
            #expect(LoosePages.rows(on: page).allSatisfy { $0.values.count == 8 })
        }
    }

    @Test func rowsBetweenBadPagesAndBeforeACutAreSaved() async throws {
        let folder = try await filled()
        var bytes = try Data(contentsOf: URL(filePath: folder.database)).dropLast(2 * Self.pageBytes)
        for back in [5, 7, 12] {
            bytes.resetBytes(in: bytes.count - back * Self.pageBytes..<bytes.count - (back - 1) * Self.pageBytes)
        }
        let (salvage, points, isNoticed) = try await salvage(bytes)
        expectAccounted(salvage, points, "five pages")
        #expect(isNoticed && salvage.readingsCount > 2 * Self.readingsCount - 5 * 200)
    }
}
