import Core
import Platform
import Ports
import Telemetry

/// Composes bulletins from the store.
extension Node {
    /// - Returns: Nothing if the bulletin was sent before, or has nothing to tell.
    func compose(_ bulletin: Bulletin, _ settings: AlertSettings) async throws(StoreError) -> [AlertDelivery] {
        guard try await stored([bulletin.key]).isEmpty else { return [] }
        let (names, now) = (names, clock.instant)
        switch bulletin.kind {
        case .digest:
            let alarms = try await store.alarms(bulletin.digestQuery)
            let untold = bulletin.untold(among: alarms, settings, names: names, at: now)
            let marks = try await stored(untold.map(bulletin.mark))
            return bulletin.digest(
                of: untold.filter { !marks.contains(bulletin.mark(of: $0)) }, settings, names: names, at: now)
        }
    }

    private func stored(_ keys: [AlertDelivery.Key]) async throws(StoreError) -> Set<AlertDelivery.Key> {
        Set(try await store.deliveries(of: keys.map(\.alert)).map(\.key)).intersection(keys)
    }
}
