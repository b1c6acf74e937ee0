import Platform
package import Ports
package import Telemetry
import Upkeep

/// Deletes for a person, so that neither a step back of the store nor a log brings the readings back.
package struct Eraser: Sendable {
    private let store: any Store
    private let watch: StoreWatch?

    package init(_ store: any Store, _ storeGuard: StoreGuard?) { (self.store, watch) = (store, storeGuard?.watch) }

    /// - Parameter time: a time of receipt. Readings that arrive later are stored.
    package func delete(_ choice: ReadingChoice, at time: Instant) async throws(StoreError) -> Int {
        guard let watch else { return try await store.delete(choice) }
        let erasure = Erasure(of: choice.series.device, choice, at: time, salt: .random(in: 0 ... .max))
        return try await watch.erase(erasure) { _ throws(StoreError) in try await store.delete(choice) }
    }

    /// See `ReadingStore.delete`.
    package func delete(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) async throws(StoreError)
        -> Instant?
    {
        guard let watch else { return try await store.delete(device, isKnown: isKnown, leaving: lines) }
        guard try await store.device(device) != nil || isKnown else { return nil }
        let erasure = Erasure(of: device, nil, at: SystemClock().instant, salt: .random(in: 0 ... .max))
        return try await watch.erase(erasure) { erasure throws(StoreError) in
            erasure.time = try await store.delete(device, isKnown: true, leaving: lines) ?? erasure.time
            return erasure.time
        }
    }
}
