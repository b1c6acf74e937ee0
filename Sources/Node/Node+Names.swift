package import Ports
import Synchronization
import Telemetry

/// Names, places and units. Any node accepts changes, and all nodes follow the store.
extension Node {
    static let namesPeriod = Duration.seconds(1)

    package var names: NameCatalogue { catalogue.withLock { $0 } }

    package func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        let outcome = try await store.rename(change)
        try await takeNames()
        return outcome
    }

    func watchNames() async {
        while (try? await Task.sleep(for: Self.namesPeriod)) != nil {
            if store.isReachable { try? await takeNames() }
        }
    }

    /// Updates the catalogue. Of concurrent calls, the one that read the newer revision wins.
    func takeNames() async throws(StoreError) {
        let known = names
        let next = try await store.updated(known)
        catalogue.withLock { current in
            let isNewer = (next.stamp?.revision ?? 0) > (current.stamp?.revision ?? 0)
            if current.stamp == known.stamp || isNewer { current = next }
        }
        if next.stamp != known.stamp { await useNames() }
    }
}
