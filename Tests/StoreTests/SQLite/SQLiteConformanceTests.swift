import Store
import Testing

@testable import StoreKit

@Suite("The SQLite store is a reading store")
struct SQLiteConformanceTests {
    @Test(arguments: ConformanceCase.all, [false, true])
    func conforms(_ one: ConformanceCase, inBlocks: Bool) async throws {
        let folder = try DatabaseFolder()
        if inBlocks, !one.needsNoFlock { try await folder.prepared(.blocks).close() }
        try await one.run(
            StorePlace {
                folder.store()
            } keeper: {
                SQLiteFlockKeeper(path: folder.database)
            })
    }
}
