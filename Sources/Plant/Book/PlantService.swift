package import Ports

/// The one way to read and change the plant.
package protocol PlantService: Sendable {
    /// From memory. It follows the store within a second, and stays while that is away.
    var plant: PlantState { get }

    /// Also has what another node has changed a moment ago, if the store answers.
    /// - Throws: if this node knows no plant at all.
    func freshPlant() async throws(StoreError) -> PlantState

    /// Makes one change. `edit` runs again if another node was faster. On return, the change is in force on this node.
    /// - Throws: What `edit` or the review throws, a `StoreError`, or a `PlantRefusal`.
    @discardableResult
    func change(by author: String?, _ edit: (inout PlantDraft) throws -> Void) async throws -> PlantDraft

    /// See `PlantStore`.
    func changes(_ query: ChangeQuery) async throws(StoreError) -> [PlantChange]

    /// Calls back with the present plant, and then with each new one and the kinds that have changed in it.
    func observe(_ observer: @escaping @Sendable (PlantState, _ kinds: Set<String>?) -> Void)
}

/// Sees every draft of a request before it is stored, so that no route can forget rights, a dry run, or what is lost.
package enum PlantReview {
    @TaskLocal package static var current: (@Sendable (inout PlantDraft) async throws -> Void)?
}
