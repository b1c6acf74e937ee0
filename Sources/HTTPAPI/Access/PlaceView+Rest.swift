import HTTPServer
import Ports
import Telemetry

/// What names no device passes. What no route in `Route.forPlaces` needs is refused, in case one is added.
extension PlaceView {
    static let refused = StoreError(.refused, "this is not for a person of some places")

    var localClock: LocalClock { node.archive.localClock }
    var unreadiness: String? { node.status.unreadiness }
    func receiptTime() -> Instant { node.receiptTime() }
    func storeHeld() async { await node.intake.storeHeld() }
    func vitals() async -> NodeVitals { await node.status.vitals() }
    func ledgerOfFlock() async -> FlockLedger { await node.status.ledgerOfFlock() }

    func cluster() async -> ClusterView {
        let all = await node.status.cluster()
        // The pruner's last result may name devices.
        let pruner = ClusterView.Pruner(
            leader: all.pruner.leader, fencingToken: all.pruner.fencingToken, lastRun: all.pruner.lastRun,
            lastResult: nil)
        return ClusterView(
            node: all.node, members: all.members, ring: all.ring, pruner: pruner, store: all.store,
            isStoreReachable: all.isStoreReachable, storeTroubles: all.storeTroubles, ledger: all.ledger)
    }

    // MARK: Changes. Their handlers ask `permit` first, so that the person gets a clear answer.

    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        guard owns(change) else { throw Self.refused }
        return try await node.catalogue.rename(change)
    }

    // MARK: Refused

    var brokerListener: BrokerListener? { nil }
    func mqtt() async -> MQTTOverview { MQTTOverview([], missing: []) { _ in nil } }
    func health() async -> FlockHealth { FlockHealth([]) }
    func isToBlameForFutureTimes() -> Bool { false }
    func accept(_: ReadingBatch) throws(AcceptError) { throw .draining }
    func offer(_: ReadingBatch, answer: @escaping @Sendable (AcceptError?) -> Void) { answer(.draining) }
    func precedeCommits(with _: (@Sendable ([Instant]) async -> Void)?) {}
    func refusal(waited: Int64) -> AcceptError? { .draining }
    func refuseForOverload() -> AcceptError { .draining }
    func countRejected(_: Int) {}
    func noteRejected(_: [Rejection], from: String) {}
    func report(_: [OfflineReport]) -> Set<OfflineReport> { [] }
    func link(_: String) throws(StoreError) -> SeenLink? { throw Self.refused }
    func delete(_: ReadingChoice, by: String) throws(StoreError) -> Int { throw Self.refused }
    func delete(_: DeviceID, leaving _: [JournalEntry]) throws(StoreError) -> Bool { throw Self.refused }
    func retire(_: DeviceID, by: String) throws(StoreError) -> Bool { throw Self.refused }
    func restore(_: DeviceID) throws(StoreError) -> Bool { throw Self.refused }
    func prunePlan(limit: Int) throws(StoreError) -> PrunePlan { throw Self.refused }
    func approvePruning(_: String?) throws(StoreError) -> Waiting? { throw Self.refused }
    func setKept(_: Bool, _: [DeviceID]?, by: String) throws(StoreError) -> [DeviceID] { throw Self.refused }

    private static let noModels = ModelRefusal.notFound("a person of some places has no models")

    func modelVersions(of: Metric?, limit: Int) throws(StoreError) -> [ModelVersion] { throw Self.refused }
    func model(of: Metric, version: UInt32?) throws(StoreError) -> ModelRow? { throw Self.refused }
    func shadowScores(of: Metric, limit: Int) throws(StoreError) -> [ShadowScore]? { throw Self.refused }
    func rollbackTargets() throws(StoreError) -> [Metric: UInt32] { throw Self.refused }
    func register(_: [UInt8], for: Metric, isToServe: Bool) throws(ModelRefusal) -> TrainingReport {
        throw Self.noModels
    }
    func train(_: Metric, isToServe: Bool) throws(ModelRefusal) -> TrainingReport { throw Self.noModels }
    func give(_: ModelRole, to: UInt32, of: Metric) throws(ModelRefusal) -> ModelVersion { throw Self.noModels }
    func rollBack(_: Metric) throws(ModelRefusal) -> ModelVersion { throw Self.noModels }
}

extension Handlers {
    /// Refuses a change that a person of some places may not make.
    func permit(_ isAllowed: (PlaceView) async throws(StoreError) -> Bool) async throws(Problem) {
        guard let view = node as? PlaceView else { return }
        let isPermitted: Bool
        do { isPermitted = try await isAllowed(view) } catch { throw problem(of: error) }
        guard isPermitted else { throw .otherPlaces }
    }
}
