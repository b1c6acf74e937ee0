import Testing

@testable import StoreKit

/// The conformance cases on both editions of TimescaleDB.
@Suite(.serialized, .enabled(if: Server.isInstalled, .noPostgres)) struct TimescaleConformanceTests {
    @Test(.enabled(if: Server.hasTimescale, .noTimescale), arguments: [Mode.apache, .community], ConformanceCase.all)
    func conformsWithTimescale(_ mode: Mode, _ one: ConformanceCase) async throws {
        try await one.runOnPostgres(mode)
    }
}
