import Platform
package import Ports
import Telemetry

/// Drives a node's `JournalTrail`.
package actor JournalGuard {
    /// Sparkplug can write all the time, so the disk gets the trail only after so many microseconds, and at a stop.
    private static let savedEvery: Int64 = 30_000_000
    private static let tombstonesMax = 1_000

    private let store: any Store
    private let folder: WatchFolder
    private var trail: JournalTrail
    private var saved: (trail: JournalTrail, at: Moment)

    init(store: any Store, folder: WatchFolder) {
        let trail = folder.openJournal()
        (self.store, self.folder) = (store, folder)
        self.trail = trail
        saved = (trail, Moment(microseconds: .min))
    }

    /// Call this once the store has the entry, or its withdrawal.
    package func note(_ entry: JournalEntry) { trail.note(entry, at: folder.time) }

    /// Call this after the node has repeated lost deletions. Calls must not overlap.
    func look(in flock: FlockID, since: Instant) async {
        var deleted: [Slot: [Tombstone]] = [:]
        for entry in trail.due(in: flock, since: since, at: folder.time) {
            guard (try? await write(again: entry, unless: &deleted)) == true else {
                trail.postpone()
                break
            }
            trail.finish()
        }
        if saved.at.advanced(byMicroseconds: Self.savedEvery) <= folder.moment { save() }
    }

    func save() {
        guard trail != saved.trail, !trail.isEmpty || !saved.trail.isEmpty else { return }
        folder.save(trail)
        saved = (trail, folder.moment)
    }

    /// - Returns: false if the journal is full.
    private func write(again entry: JournalEntry, unless deleted: inout [Slot: [Tombstone]]) async throws(StoreError)
        -> Bool
    {
        if let device = entry.device, case let slot = Slot(of: device) {
            if deleted[slot] == nil {
                deleted[slot] = try await store.tombstones(in: [slot], limit: Self.tombstonesMax)
            }
            if deleted[slot, default: []].contains(where: { $0.device == device && entry.remark.at <= $0.time }) {
                return true
            }
        }
        let hasRoom = try await store.add(entry)
        if let withdrawal = entry.withdrawal { try await store.withdraw(entry.id, withdrawal) }
        return hasRoom
    }
}
