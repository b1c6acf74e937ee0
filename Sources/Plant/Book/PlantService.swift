package import Ports
package import Telemetry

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
    package typealias Step = @Sendable (inout PlantDraft) async throws -> Void

    @TaskLocal package static var current: Step?

    /// The review of a change whose losses nobody is told, such as a sender's announcement. The change itself puts the watches
    /// that it ends on record, because `LossWatch` may not have seen them yet.
    package static func unattended(
        hearing: @escaping @Sendable (PlantState) -> any Hearing,
        inventory: @escaping @Sendable (Set<DeviceID>?) async -> Inventory
    ) -> Step {
        { draft in
            guard draft.keys.contains(where: { !FactKey.recordKinds.contains($0.kind) }) else { return }
            var search = DraftLosses(draft, hearing: hearing)
            let listed = await inventory(search.devices)
            draft.settle(search.find(in: listed), areAccepted: false)
        }
    }
}
