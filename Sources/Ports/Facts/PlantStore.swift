/// Says what a store has of the plant.
package struct PlantHead: Equatable, Sendable {
    /// Counts the writes. It goes back when the store does.
    package var sequence: Int64 = 0
    /// The highest id of a change.
    package var clock: PlantChange.ID = 0
    /// See `FactTable.digest`.
    package var digest: Int64 = 0

    package init() {}
}

/// Stores the facts of every kind, and the whole list of changes (docs/develop/decisions/0064).
package protocol PlantStore: Sendable {
    /// See `ReadingStore`.
    var isReachable: Bool { get }

    /// The facts written after `sequence`, and the head that they lead to. The newest of those writes' changes come along.
    func news(after sequence: Int64) async throws(StoreError) -> (PlantHead, PlantParcel)

    /// Writes an edit, unless the store differs from what its author saw.
    /// - Parameter replacing: The sum of the digests that the parcel's keys must have now.
    /// - Returns: The new head; nil if nothing was written.
    func commit(_ parcel: PlantParcel, at clock: PlantChange.ID, replacing: Int64) async throws(StoreError)
        -> PlantHead?

    /// Takes what it lacks of a node's copy, and counts its head anew.
    func merge(_ parcel: PlantParcel) async throws(StoreError)

    /// Newest first.
    func changes(_ query: ChangeQuery) async throws(StoreError) -> [PlantChange]
}

/// The part of `Store` that has the plant.
package protocol PlantHolding: Sendable {
    var plant: any PlantStore { get }
}
