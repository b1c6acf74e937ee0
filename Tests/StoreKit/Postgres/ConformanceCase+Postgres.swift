import Harness
import Store

extension ConformanceCase {
    /// Runs the case in a new database of the shared server.
    func runOnPostgres(_ mode: Mode) async throws {
        let server = try Server.shared(mode)
        let database = try server.database()
        let url = try PostgresURL(server.address(database))
        try await run(
            StorePlace {
                PostgresStore(url: url, logger: Server.silent)
            } keeper: {
                PostgresFlockKeeper(url: url, logger: Server.silent)
            })
        try server.drop(database)
    }
}
