package import Ports
import SQL
package import Telemetry

/// The pruner's store methods.
extension SQLiteStore: PruneStore, KeepStore {
    package func census(_ query: CensusQuery) async throws(StoreError) -> Census {
        try await read("counting devices") { connection in
            try SilentDevices.census(query, connection)
        }
    }

    package func silentDevices(
        heardThrough time: Instant, grace: HidingGrace?, isHidden: Bool?, limit: Int
    ) async throws(StoreError) -> [SilentDevice] {
        try await read("reading silent devices") { connection in
            try SilentDevices.search(heardThrough: time, grace: grace, isHidden: isHidden, limit: limit, connection)
        }
    }

    package func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [DeviceID] {
        try await reaching { () async throws(StoreError) in
            try await self.writer.hide(heardThrough: time, grace: grace, limit: limit, reason: reason, token)
        }
    }

    package func delete(
        _ devices: [SilentDevice], reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [Tombstone] {
        try await reaching { () async throws(StoreError) in
            try await self.writer.delete(devices, reason: reason, token)
        }
    }

    package func restore(_ device: DeviceID) async throws(StoreError) -> Instant? {
        try await reaching { () async throws(StoreError) in try await self.writer.restore(device) }
    }

    package func dropReadings(
        before time: Instant, after cursor: RetentionCursor?, _ token: FencingToken
    ) async throws(StoreError) -> RetentionPart {
        try await reaching { () async throws(StoreError) in
            try await self.writer.dropReadings(before: time, after: cursor, token)
        }
    }
}

extension SQLiteStore: SilenceStore {
    package func silences(_ query: AnomalyQuery) async throws(StoreError) -> [Silence] {
        try await read("reading silences") { connection in
            try SilenceSearch(query: query).run(connection)
        }
    }
}
