import Detection
import Distributed
import Logging
package import Ports
import Synchronization
package import Telemetry

/// Operator-defined limits. Any node accepts changes, and all nodes poll the store every few seconds.
extension Node {
    static let limitsPeriod = Duration.seconds(2)
    private static let keepFaultsEvery = Duration.seconds(1)
    private static let linkKeyBytes = 32

    /// What a node needs to raise and send alarms, as it last read it.
    struct Watching {
        var copy = LocalCopy.Limits()
        var index = LimitIndex()
        /// The number of reads of the limits begun, and that of the newest one in `copy`.
        var reads = (begun: 0, taken: 0)
    }

    var valueLimits: LimitIndex { watching.withLock { $0.index } }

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
        while (try? await Task.sleep(for: Self.limitsPeriod)) != nil {
            if store.isReachable { await takeLimits() }
        }
    }

    /// Saves the faults that wait for the store, so that they outlast a crash during its outage.
    func keepFaults() async {
        var isRunning = localCopy != nil
        while isRunning {
            isRunning = (try? await Task.sleep(for: Self.keepFaultsEvery)) != nil
            if let waiting = await scoring.whenLocal({ $0.faults.faults }) { await localCopy?.keep(faults: waiting) }
        }
    }

    /// Loads the copy in the data folder. Its limits and names count until the store answers.
    func takeLocalCopy() async {
        guard let (limits, names) = await localCopy?.read() else { return }
        catalogue.withLock { if $0.stamp == nil { $0 = names } }
        watching.withLock { if $0.reads.taken == 0 { $0.copy = limits } }
        await indexLimits()
        let faults = await localCopy?.readFaults() ?? []
        await scoring.whenLocal { $0.faults.note(faults) }
    }

    /// Reloads the limits, keeping the current ones while the store is unreachable.
    func takeLimits() async {
        let read = watching.withLock {
            $0.reads.begun += 1
            return $0.reads.begun
        }
        guard let stored = try? await store.limits(), let limits = try? await completed(stored) else { return }
        let before = watching.withLock { watching -> [AlarmLimit] in
            guard read > watching.reads.taken else { return limits }
            watching.reads.taken = read
            return exchange(&watching.copy.limits, with: limits)
        }
        if before != limits { await indexLimits() }
        await localCopy?.keep { [self] in (watching.withLock { $0.copy }, names) }
    }

    /// The name under which a node writes its copies back into the store.
    var copyAuthor: String { "the copy of node \(settings.name)" }

    /// At the first read, puts back the limits of this node's copy that the store has lost: it was emptied, salvaged or
    /// restored from an older backup. A limit that nobody removed must not stop watching.
    private func completed(_ stored: [AlarmLimit]) async throws(StoreError) -> [AlarmLimit] {
        let ids = Set(stored.map(\.id))
        let absent = watching.withLock { $0.reads.taken == 0 ? $0.copy.limits.filter { !ids.contains($0.id) } : [] }
        guard !absent.isEmpty else { return stored }
        let removed = try await store.removedLimits(among: absent.map(\.id))
        for limit in absent where !removed.contains(limit.id) {
            guard try await store.put(limit, by: copyAuthor) else { continue }
            logger.warning("the store had lost a limit, which is set again", metadata: ["limit": "\(limit.id)"])
        }
        return try await store.limits()
    }

    /// Call this after a change of the limits or of the names, which hold the places.
    func indexLimits() async {
        watching.withLock { $0.index = LimitIndex($0.copy.limits, places: names.places) }
        await scoring.whenLocal { $0.use(self.valueLimits) }
    }

    /// Proposes the key from the data folder, so that sent links outlast a store that was emptied.
    func takeLinkKey() async throws(StoreError) {
        let new = HexText.text(of: (0..<Self.linkKeyBytes).map { _ in UInt8.random(in: .min ... .max) })
        let key = try await store.linkKey(proposing: watching.withLock { $0.copy.linkKey } ?? new)
        watching.withLock { $0.copy.linkKey = key }
    }
}
