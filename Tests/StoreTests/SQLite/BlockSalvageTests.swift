import Foundation
import Ports
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

/// Damage to packed readings is told, and costs no more than the blocks that it hits.
struct BlockSalvageTests {
    private static let (busy, slow) = (Make.series("busy"), Make.series("slow"))
    private static let (count, pageBytes) = (20_480, SQLiteLimits.pageBytes)
    private let folder: DatabaseFolder

    /// Twenty blocks of one series, some longer than a page, and a run with ten readings of another.
    init() async throws {
        folder = try DatabaseFolder()
        let store = try await folder.prepared(.blocks)
        try await store.append(
            (0..<Int64(Self.count)).map {
                Make.reading(Self.busy, $0, Double(SeededGenerator.mixed(UInt64($0)) % ($0 < 4_096 ? 1 << 40 : 500)))
            })
        try await store.append(Make.readings(Self.slow, 0..<10))
        await store.close()
    }

    private func salvaged(_ bytes: Data? = nil) async throws -> (SQLiteSalvage, missing: [Reading]) {
        let copy = try DatabaseFolder()
        let saved = copy.path + "/saved.db"
        try (bytes ?? Data(contentsOf: URL(filePath: folder.database))).write(to: URL(filePath: copy.database))
        try Data().write(to: URL(filePath: saved))
        let salvage = try SQLiteSalvage(copy.database, to: saved)
        let store = copy.store(at: saved)
        _ = try await store.prepare()
        var missing: [Reading] = []
        for (series, count) in [(Self.busy, Self.count), (Self.slow, 10)] {
            let times = Set(try await store.historyIfKnown(of: series)?.map(\.time) ?? [])
            missing += Make.readings(series, 0..<Int64(count)).filter { !times.contains($0.time) }
        }
        store.check()
        #expect(store.troubles.isEmpty && salvage.readingsCount == Self.count + 10 - missing.count)
        await store.close()
        let unlisted = missing.count { one in
            !salvage.lostReadings.contains {
                $0.series == one.series && $0.after ?? .distantPast < one.time && one.time < $0.before ?? .distantFuture
            }
        }
        #expect(unlisted == 0)
        return (salvage, missing)
    }

    @Test func aDamagedBlockLosesOnlyItselfAndIsTold() async throws {
        try RawDatabase(folder.database).execute("UPDATE blocks SET data = substr(data, 2) WHERE id = 7")
        let store = try await folder.prepared()
        #expect(store.troubles.isEmpty)
        #expect(try await store.wholeHistory(of: Self.busy).count == Self.count - 1_024)
        #expect(store.troubles.map(\.cause) == [.damage])
        // New readings in the block's span are stored, and the damage is still known after a restart.
        try await store.append(Make.readings(Self.busy, 6_200..<6_500))
        #expect(try await store.wholeHistory(of: Self.busy).count == Self.count - 724)
        await store.close()
        let again = folder.store()
        again.check()
        #expect(again.troubles.first?.advice.contains("a block of 1024 readings") == true)
        let (salvage, missing) = try await salvaged()
        #expect(missing.count == 724 && salvage.lostReadings.count == 1)
    }

    @Test func aDamagedPartStopsNoMerge() async throws {
        let file = try RawDatabase(folder.database)
        try file.execute("UPDATE run_parts SET data = x'00'")
        let store = try await folder.prepared()
        for second in 10..<400 as Range<Int64> { try await store.append([Make.reading(Self.slow, second)]) }
        #expect(try await store.wholeHistory(of: Self.slow).count == 390)
        #expect(
            try file.numbers("SELECT count FROM damaged_blocks") == [10] && store.troubles.map(\.cause) == [.damage])
    }

    @Test func anyOneBadPageCostsNoMoreThanItsBlocks() async throws {
        let whole = try Data(contentsOf: URL(filePath: folder.database))
        #expect(try await salvaged().0.lostReadings.isEmpty)
        let raw = try RawDatabase(folder.database)
        let roots = try raw.numbers(
            "SELECT rootpage FROM sqlite_master WHERE name IN ('blocks', 'blocks_in_order', 'runs', 'run_parts_in_order')"
        )
        let others = try raw.numbers("SELECT rootpage FROM sqlite_master WHERE name = 'run_parts'")
        let pages = whole.count / Self.pageBytes
        for page in (roots + others).map(Int.init) + Array(stride(from: pages, to: pages - 14, by: -2)) {
            var bytes = whole
            bytes.resetBytes(in: (page - 1) * Self.pageBytes..<page * Self.pageBytes)
            let lostMax = roots.contains(Int64(page)) ? 0 : 3 * 1_024
            #expect(try await salvaged(bytes).missing.count <= lostMax, "page \(page)")
        }
    }
}
