/// Stores the names, places, labels and units of devices. Deleting a device deletes them too.
package protocol NameStore: Sendable {
    func nameStamp() async throws(StoreError) -> NameStamp

    /// The entries written after `revision`, removals included, in no order. 0 selects all.
    func names(after revision: Int64) async throws(StoreError) -> [NameEntry]

    /// Applies a change (`NameChange.plan`) and writes its audit row, in one transaction.
    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome
}

/// The part of `NodeService` that serves names.
package protocol NameService: Sendable {
    /// All names, from memory. They follow the store within about a second, and stay while it is away.
    var names: NameCatalogue { get }

    /// Stores a change. On return, `names` shows it.
    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome
}

/// Identifies the state of the stored names.
package struct NameStamp: Hashable, Sendable {
    /// Increases with every change.
    package let revision: Int64
    /// The wrapping sum of all `NameEntry.digest`.
    package let digest: UInt64

    package init(revision: Int64, digest: UInt64) {
        self.revision = revision
        self.digest = digest
    }
}

extension NameStore {
    /// Brings a catalogue up to date. It reads all names only if the newer entries do not explain the store's digest,
    /// as after a deleted device or a restored backup.
    package func updated(_ known: NameCatalogue) async throws(StoreError) -> NameCatalogue {
        let stamp = try await nameStamp()
        guard stamp != known.stamp else { return known }
        if let revision = known.stamp?.revision {
            let next = known.applying(try await names(after: revision), reaching: stamp)
            if next.digest == stamp.digest { return next }
        }
        return NameCatalogue().applying(try await names(after: 0), reaching: stamp)
    }
}
