import Detection
import Distributed
package import Ports
package import Telemetry

/// Operator-defined limits. Any node accepts changes, and all nodes poll the store every few seconds.
extension Node {
    static let limitsPeriod = Duration.seconds(2)

    package func limits() async throws(StoreError) -> [AlarmLimit] { try await store.limits() }

    package func put(_ limit: AlarmLimit, by name: String) async throws(StoreError) -> Bool {
        guard try await store.put(limit, by: name) else { return false }
        await takeLimits()
        return true
    }

    package func removeLimit(_ id: String, by name: String) async throws(StoreError) -> Bool {
        guard try await store.removeLimit(id, by: name) else { return false }
        await takeLimits()
        return true
    }

    func watchLimits() async {
        repeat { await takeLimits() } while (try? await Task.sleep(for: Self.limitsPeriod)) != nil
    }

    /// Reloads the limits, keeping the current ones while the store is unreachable.
    private func takeLimits() async {
        guard store.isReachable, let limits = try? await store.limits() else { return }
        await scoring.whenLocal { $0.models.limits = LimitIndex(limits) }
    }
}
