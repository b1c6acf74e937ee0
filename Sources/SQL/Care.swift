package import Ports
import Telemetry

extension SQLStore {
    package func clocks() async throws(StoreError) -> StoreClocks {
        try await read("reading the time") { connection in
            let sql = "SELECT \(connection.dialect.now), (SELECT steady FROM jobs WHERE job = '\(JobTable.job)')"
            let rows = try connection.select(sql, []) { StoreClocks(time: $0.time(0), steady: $0.timeIfAny(1)) }
            guard let clocks = rows.first else { throw StoreError(.unavailable, "the store did not report its time") }
            return clocks
        }
    }

    package func removedLimits(among ids: [String]) async throws(StoreError) -> Set<String> {
        try await read("reading which limits were removed", on: .search) { connection in
            let sql = "SELECT reason FROM audit WHERE decision = '\(AuditRow.Decision.limit.rawValue)'"
            return Set(try connection.select(sql, []) { AlarmLimit.removed(by: $0.text(0)) }).intersection(ids)
        }
    }
}

extension StoreTrouble {
    package init(damage error: StoreError) { self.init(.damage, error.message) }
}
