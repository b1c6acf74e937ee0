import Ports

extension FakeNode {
    var names: NameCatalogue { now.names }

    func mqtt() async -> MQTTOverview { MQTTOverview([], missing: []) { _ in nil } }
    var brokerListener: BrokerListener? { nil }

    func rename(_ wanted: NameChange) async throws(StoreError) -> NameChange.Outcome {
        if let error = now.storeError { throw error }
        let plan = wanted.plan(over: now.nameEntries.reversed())
        guard !wanted.isDryRun else { return plan.outcome }
        change { state in
            state.nameEntries += plan.entries
            state.names = state.names.applying(plan.entries, reaching: NameStamp(revision: 1, digest: 0))
        }
        return plan.outcome
    }
}
