import Plant
package import Ports
import Telemetry

/// The plant in either database.
package struct SQLPlant<Base: SQLStore & ReadingStore>: PlantStore {
    /// Enough transactions to take over all names that a release can hold.
    private static var adoptionsMax: Int { 1_000 }
    /// The most of SQLite's pages that a change keeps in memory until it is committed.
    private static var cacheKibibytes: Int { 64 * 1_024 }

    private let store: Base

    package init(_ store: Base) { self.store = store }

    package var isReachable: Bool { store.isReachable }

    package func news(after sequence: Int64) async throws(StoreError) -> (PlantHead, PlantParcel) {
        for _ in 0..<Self.adoptionsMax {
            let found = try await store.read("reading the plant", on: sequence == 0 ? .search : .short) {
                try PlantRows($0).news(after: sequence)
            }
            if let found { return found }
            try await store.write("taking over the settings of an earlier release") { connection in
                var writes = ReleasedWrites(rows: try PlantRows(locking: connection))
                try writes.take()
            }
        }
        throw StoreError(.unavailable, "another program keeps writing settings into the store")
    }

    package func commit(_ parcel: PlantParcel, at clock: PlantChange.ID, replacing: Int64) async throws(StoreError)
        -> PlantHead?
    {
        try await write("changing the plant") { connection in
            var rows = try PlantRows(locking: connection)
            let old = try rows.facts(parcel.facts.map(\.key))
            guard rows.head.clock == clock, old.digest == replacing, try !rows.hasReleasedWrites() else { return nil }
            try rows.write(parcel, over: old)
            try ReleasedTables(rows: rows).mirror(parcel, over: old)
            return rows.head
        }
    }

    package func merge(_ parcel: PlantParcel) async throws(StoreError) {
        try await write("completing the plant") { connection in
            var rows = try PlantRows(locking: connection)
            try rows.recount()
            // The node offers its copy again once those writes are taken over.
            guard !parcel.isEmpty, try !rows.hasReleasedWrites() else { return }
            let old = try rows.facts(parcel.facts.map(\.key))
            let changes = try ChangeRows(connection: connection).lacking(parcel.changes)
            let lost = PlantParcel(old.lacking(parcel.facts), changes: changes)
            try rows.write(lost, over: old)
            try ReleasedTables(rows: rows).mirror(lost, over: old)
            guard !lost.facts.isEmpty else { return }
            let reason = "a node's copy: the store had lost settings, which are set again"
            try connection.audit(.setup, job: AuditRow.operatorJob, reason, nil)
        }
    }

    /// A wide change touches pages all over three tables. If they outgrow its cache, SQLite writes and reads them twice.
    private func write<Value: Sendable>(
        _ doing: String, _ body: @escaping @Sendable (Base.Connection) throws -> Value
    ) async throws(StoreError) -> Value {
        try await store.write(doing) { connection in
            guard connection.dialect == .sqlite, let usual = try connection.int64("PRAGMA cache_size") else {
                return try body(connection)
            }
            try connection.run("PRAGMA cache_size = -\(Self.cacheKibibytes)", [])
            defer { _ = try? connection.run("PRAGMA cache_size = \(usual)", []) }
            return try body(connection)
        }
    }

    package func changes(_ query: ChangeQuery) async throws(StoreError) -> [PlantChange] {
        try await store.read("reading the plant's changes", on: .search) { try ChangeRows(connection: $0).read(query) }
    }
}
