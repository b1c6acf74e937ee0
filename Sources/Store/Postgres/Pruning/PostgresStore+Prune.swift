package import Ports
import SQL
package import Telemetry

/// The pruner's store methods. Fenced ones use their own connection, so waiting for the job row blocks no other work.
extension PostgresStore: PruneStore, KeepStore {
    package func census(_ query: CensusQuery) async throws(StoreError) -> Census {
        try await use(pruner, "counting devices", isRead: true) { link throws(Failure) in
            try SilentDeviceSQL.census(query, link)
        }
    }

    package func silentDevices(
        heardThrough time: Instant, grace: HidingGrace?, isHidden: Bool?, limit: Int
    ) async throws(StoreError) -> [SilentDevice] {
        try await use(pruner, "reading silent devices", isRead: true) { link throws(Failure) in
            try SilentDeviceSQL.silent(heardThrough: time, grace: grace, isHidden: isHidden, limit: limit, link)
        }
    }

    package func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [DeviceID] {
        try await use(pruner, "hiding devices") { link throws(Failure) in
            try SilentDeviceSQL.hide(heardThrough: time, grace: grace, limit: limit, reason: reason, token, link)
        }
    }

    package func delete(
        _ devices: [SilentDevice], reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [Tombstone] {
        try await use(pruner, "deleting silent devices") { link throws(Failure) in
            try SilentDeviceSQL.delete(devices, reason: reason, token, link)
        }
    }

    package func restore(_ device: DeviceID) async throws(StoreError) -> Instant? {
        try await use(upkeep, "restoring device \(device)") { link throws(Failure) in
            try SilentDeviceSQL.restore(device, link)
        }
    }

    package func dropReadings(
        before time: Instant, after cursor: RetentionCursor?, _ token: FencingToken
    ) async throws(StoreError) -> RetentionPart {
        let step = RetentionSQL(time: time, cursor: cursor, token: token, hasChunks: chunks.server.hasChunks)
        let part = try await use(pruner, "dropping old readings") { link throws(Failure) in try step.run(link) }
        if part.dropped > 0 { chunks.forget() }
        return part
    }
}

extension PostgresStore: SilenceStore {
    package func silences(_ query: AnomalyQuery) async throws(StoreError) -> [Silence] {
        try await use(searcher, "reading silences", isRead: true) { link throws(Failure) in
            try PostgresSilences.find(query, link)
        }
    }
}
