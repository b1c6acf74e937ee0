import Testing

@testable import StoreKit

@Suite("The PostgreSQL store is a reading store", .serialized, .enabled(if: Server.isInstalled, .noPostgres))
struct PostgresConformanceTests {
    @Test(arguments: ConformanceCase.all)
    func conforms(_ one: ConformanceCase) async throws {
        try await one.runOnPostgres(.plain)
    }
}
