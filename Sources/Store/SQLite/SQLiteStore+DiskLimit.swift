package import Ports
import SQL
package import Telemetry

/// Finds out what a limit on the store's size demands.
extension SQLiteStore {
    package enum Fit: Hashable, Sendable {
        case fits
        case without(readingsBefore: Instant)
        /// Rows take many times the room of blocks, so readings that do not fit now may fit once they are packed.
        case waitsForPacking
        /// Other tables and the last hour's readings exceed the limit, so dropping history would not help.
        case never(usedBytes: Int64)
    }

    package func cutOff(toFit bytes: Int64, now: Instant) async throws(StoreError) -> Instant? {
        guard case .without(let time) = try await fit(into: bytes, now: now) else { return nil }
        return time
    }

    /// It reads no readings while the store is within the limit.
    package func fit(into bytes: Int64, now: Instant) async throws(StoreError) -> Fit {
        try await scanning("measuring the store") { tables in
            let connection = tables.connection
            let used = try FreeRoom(connection).usedBytes
            // The readings of deleted devices are about to go, and may make room enough.
            guard used > bytes, try connection.int64("SELECT series FROM deleted_series LIMIT 1") == nil else {
                return .fits
            }
            guard try ReadingLayout(connection).writesBlocks, try !tables.hasRows() else { return .waitsForPacking }
            let profile = try AgeProfile(connection)
            let room = min(Double(used), profile.bytesMax)
            func time(toReach size: Double) -> Instant { profile.time(after: (Double(used) - size) / max(1, room)) }
            let spared = now.advanced(byMicroseconds: -SQLiteLimits.diskLimitSpares)
            guard time(toReach: Double(bytes)) <= spared else { return .never(usedBytes: used) }
            return .without(readingsBefore: min(spared, time(toReach: SQLiteLimits.diskLimitFilled * Double(bytes))))
        }
    }
}
