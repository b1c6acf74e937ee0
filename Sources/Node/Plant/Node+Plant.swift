import Plant
import Platform
package import Ports
package import Telemetry

/// The parts of the plant that `NodeService` offers.
extension Node {
    package var names: NameCatalogue { plantKeeper.names }
    package var valueLimits: LimitIndex { plantKeeper.plant.limitIndex }

    package func limits() async throws(StoreError) -> [AlarmLimit] { try await plantKeeper.freshPlant().limits }

    package func mutes() async throws(StoreError) -> [Mute] {
        try await plantKeeper.freshPlant().mutes(at: clock.instant)
    }

    package func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        do { return try await plantKeeper.apply(change) } catch {
            throw error as? StoreError ?? StoreError(.unavailable, "\(error)")
        }
    }
}
