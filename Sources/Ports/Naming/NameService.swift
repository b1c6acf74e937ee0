package import Telemetry

/// The part of `NodeService` that serves names, limits and mutes.
package protocol NameService: Sendable {
    /// All names, from memory. They follow the store within about a second, and stay while it is away.
    var names: NameCatalogue { get }

    /// Stores a change. On return, `names` shows it.
    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome

    /// The limits that operators have set, ordered by id.
    func limits() async throws(StoreError) -> [AlarmLimit]

    /// This node's copy of the limits, which needs no store.
    var valueLimits: LimitIndex { get }

    /// The mutes in force, ordered by end time with open-ended mutes last.
    func mutes() async throws(StoreError) -> [Mute]
}
