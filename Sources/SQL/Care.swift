package import Ports
import Telemetry

extension SQLStore {
    package func clocks() async throws(StoreError) -> StoreClocks {
        try await read("reading the time") { connection in
            let sql = "SELECT \(connection.dialect.now), (SELECT steady FROM jobs WHERE job = '\(JobTable.job)')"
            let rows = try connection.poll(sql, []) { StoreClocks(time: $0.time(0), steady: $0.timeIfAny(1)) }
            guard let clocks = rows.first else { throw StoreError(.unavailable, "the store did not report its time") }
            return clocks
        }
    }
}

extension StoreTrouble {
    package init(damage error: StoreError) { self.init(.damage, error.message) }
}
