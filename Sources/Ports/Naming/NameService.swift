/// The part of `NodeService` that serves names.
package protocol NameService: Sendable {
    /// All names, from memory. They follow the store within about a second, and stay while it is away.
    var names: NameCatalogue { get }

    /// Stores a change. On return, `names` shows it.
    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome
}
