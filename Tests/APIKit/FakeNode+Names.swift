import Plant
import Ports
import Telemetry

extension FakeNode {
    var names: NameCatalogue { now.names }

    func mqtt() async -> MQTTOverview { MQTTOverview([], missing: []) { _ in nil } }
    var brokerListener: BrokerListener? { nil }

    func rename(_ wanted: NameChange) async throws(StoreError) -> NameChange.Outcome {
        do { return try await apply(wanted) } catch { throw error as? StoreError ?? StoreError(.refused, "\(error)") }
    }
}

/// Tests set names, limits, mutes and work in the state, so the plant is made of those.
extension FakeNode: PlantService {
    var plant: PlantState {
        let state = now
        guard state.names.isKnown else { return PlantState() }
        let work = state.journal.filter { $0.kind == .work }.map { Work($0) }
        let settings: [[any PlantSetting]] = [state.names.entries, state.limits, state.mutes, work]
        return PlantState(settings.joined().map { Fact($0.key, $0.factValue, version: 0) } + state.facts)
    }

    func freshPlant() throws(StoreError) -> PlantState {
        if let error = now.storeError { throw error }
        return plant
    }

    @discardableResult
    func change(by author: String?, _ edit: (inout PlantDraft) throws -> Void) async throws -> PlantDraft {
        var draft = PlantDraft(of: try freshPlant(), by: author, at: Self.start)
        try edit(&draft)
        try await PlantReview.current?(&draft)
        guard !draft.isDryRun else { return draft }
        change { state in
            let (parcel, plant) = (draft.parcel(as: Int64(state.changes.count + 1)), draft.plant)
            state.facts += parcel.facts.filter { ![AlarmLimit.kind, Mute.kind].contains($0.key.kind) }
            state.changes = parcel.changes + state.changes
            (state.names, state.limits, state.mutes) = (plant.names, plant.limits, plant.mutes(at: .distantPast))
            state.journal = plant.all(Work.self).map(\.entry) + state.journal.filter { $0.kind != .work }
        }
        return draft
    }

    func changes(_ query: ChangeQuery) throws(StoreError) -> [PlantChange] {
        if let error = now.storeError { throw error }
        var all = now.changes.filter { query.ids.contains($0.id) }
        for index in all.indices { all[index].edits.removeAll { query.subjects?.contains($0.key.subject) == false } }
        return Array(all.filter { !$0.edits.isEmpty }.prefix(query.limit))
    }

    func observe(_ observer: @escaping @Sendable (PlantState, Set<String>?) -> Void) { observer(plant, nil) }
}
