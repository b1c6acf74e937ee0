import Alerting
import Detection
import Distributed
import Logging
import Pipeline
package import Ports
import Synchronization
package import Telemetry

/// Operator-defined limits. Any node accepts changes, and all nodes poll the store every few seconds.
extension Node {
    static let limitsPeriod = Duration.seconds(2)
    private static let keepCopiesEvery = Duration.seconds(1)
    /// Saving costs as much as there are limits. A change therefore waits for `keepCopies` while the unsaved changes
    /// are fewer than one for this many limits.
    private static let limitsPerUnsavedChange = 50
    private static let linkKeyBytes = 32

    /// What a node needs to raise and send alarms.
    struct Watching {
        var limits = KnownLimits()
        var linkKey: String?
        /// The number of changes that the copy in the data folder lacks.
        var unsaved = 0
    }

    package var valueLimits: LimitIndex { watching.withLock { $0.limits.index } }

    package func limits() async throws(StoreError) -> [AlarmLimit] { try await store.limits() }

    package func put(_ limit: AlarmLimit, by name: String) async throws(StoreError) -> Bool {
        guard try await store.put(limit, by: name) else { return false }
        await noteLimit(limit.id, limit)
        return true
    }

    package func removeLimit(_ id: String, by name: String) async throws(StoreError) -> Bool {
        guard try await store.removeLimit(id, by: name) else { return false }
        await noteLimit(id, nil)
        return true
    }

    private func noteLimit(_ id: String, _ limit: AlarmLimit?) async {
        let isSaveDue = watching.withLock {
            $0.limits.set(id, to: limit)
            $0.unsaved += 1
            return $0.unsaved * Self.limitsPerUnsavedChange >= $0.limits.byID.count
        }
        await useLimits()
        if isSaveDue { await keepLimits() }
    }

    func watchLimits() async {
        while (try? await Task.sleep(for: Self.limitsPeriod)) != nil {
            if store.isReachable { await takeLimits() }
        }
    }

    /// Saves changed limits, and the faults that wait for the store, so that they outlast a crash during its outage.
    func keepCopies() async {
        var isRunning = localCopy != nil
        while isRunning {
            isRunning = (try? await Task.sleep(for: Self.keepCopiesEvery)) != nil
            if watching.withLock({ $0.unsaved > 0 }) { await keepLimits() }
            if let waiting = await scoring.whenLocal({ $0.faults.faults }) { await localCopy?.keep(faults: waiting) }
        }
    }

    private func keepLimits() async {
        await localCopy?.keep { [self] in
            let present = watching.withLock {
                $0.unsaved = 0
                return $0
            }
            return (LocalCopy.Limits(limits: present.limits.sorted, linkKey: present.linkKey), names)
        }
    }

    /// Loads the copy in the data folder. Its limits and names count until the store answers.
    func takeLocalCopy() async {
        guard let (copy, names) = await localCopy?.read() else { return }
        catalogue.withLock { if $0.stamp == nil { $0 = names } }
        watching.withLock {
            _ = $0.limits.take(copy.limits, of: 0)
            $0.linkKey = $0.linkKey ?? copy.linkKey
        }
        await useNames()
        await useLimits()
        let faults = await localCopy?.readFaults() ?? []
        await scoring.whenLocal { $0.faults.note(faults) }
    }

    /// Reloads the limits, keeping the current ones while the store is unreachable.
    func takeLimits() async {
        let read = watching.withLock { $0.limits.beginRead() }
        guard let stored = try? await store.limits(), let limits = try? await completed(stored) else { return }
        if watching.withLock({ $0.limits.take(limits, of: read) }) { await useLimits() }
        await keepLimits()
    }

    /// The name under which a node writes its copies back into the store.
    var copyAuthor: String { "the copy of node \(settings.name)" }

    /// At the first read, puts back the limits of this node's copy that the store has lost: it was emptied, salvaged or
    /// restored from an older backup. A limit that nobody removed must not stop watching.
    private func completed(_ stored: [AlarmLimit]) async throws(StoreError) -> [AlarmLimit] {
        let ids = Set(stored.map(\.id))
        let absent = watching.withLock { $0.limits.hasRead ? [] : $0.limits.sorted.filter { !ids.contains($0.id) } }
        guard !absent.isEmpty else { return stored }
        let removed = try await store.removedLimits(among: absent.map(\.id))
        for limit in absent where !removed.contains(limit.id) {
            guard try await store.put(limit, by: copyAuthor) else { continue }
            logger.warning("the store had lost a limit, which is set again", metadata: ["limit": "\(limit.id)"])
        }
        return try await store.limits()
    }

    /// Call this after a change of the names, which hold places, roles and peers.
    func useNames() async {
        await scoring.whenLocal { $0.use(self.names) }
        if watching.withLock({ $0.limits.take(places: names.places) }) { await useLimits() }
    }

    private func useLimits() async { await scoring.whenLocal { $0.use(self.valueLimits) } }

    /// Proposes the key from the data folder, so that sent links outlast a store that was emptied.
    func takeLinkKey() async throws(StoreError) {
        let new = HexText.text(of: (0..<Self.linkKeyBytes).map { _ in UInt8.random(in: .min ... .max) })
        let key = try await store.linkKey(proposing: watching.withLock { $0.linkKey } ?? new)
        watching.withLock { $0.linkKey = key }
    }
}
