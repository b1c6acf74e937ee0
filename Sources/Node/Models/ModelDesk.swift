import Distributed
import Logging
import Pipeline
import Platform
import Ports
import Telemetry

/// Model registry operations. Other nodes see changes when they next poll the registry's revision.
struct ModelDesk: ModelService {
    let store: any Store
    let registrar: Registrar
    let scoring: Scoring
    let logger: Logger
    private let clock = SystemClock()

    func modelVersions(of metric: Metric?, limit: Int) async throws(StoreError) -> [ModelVersion] {
        try await store.modelVersions(of: metric, limit: limit)
    }

    func model(of metric: Metric, version: UInt32?) async throws(StoreError) -> ModelRow? {
        if let version { return try await store.model(of: metric, version: version) }
        let active = try await store.servingVersions().first { $0.metric == metric && $0.role == .active }
        // Fall back to the newest version if none has been activated.
        let newest = try await store.modelVersions(of: metric, limit: 1).first
        guard let shown = active ?? newest else {
            guard let family = metric.family else { return nil }
            return try await model(of: family, version: nil)
        }
        return try await store.model(of: metric, version: shown.model.version)
    }

    func shadowScores(of metric: Metric, limit: Int) async throws(StoreError) -> [ShadowScore]? {
        let shadow = try await store.servingVersions().first { $0.metric == metric && $0.role == .shadow }
        guard let shadow else { return nil }
        return try await store.shadowScores(of: metric, version: shadow.model.version, limit: limit)
    }

    func register(
        _ document: [UInt8], for metric: Metric, isToServe: Bool
    ) async throws(ModelRefusal) -> TrainingReport {
        let report = try await registrar.register(document, for: metric, isToServe: isToServe)
        await takeModels()
        return report
    }

    func train(_ metric: Metric, isToServe: Bool) async throws(ModelRefusal) -> TrainingReport {
        let report = try await registrar.train(metric, isToServe: isToServe)
        await takeModels()
        return report
    }

    func give(
        _ role: ModelRole, to version: UInt32, of metric: Metric
    ) async throws(ModelRefusal) -> ModelVersion {
        let row = try await registrar.give(role, to: version, of: metric)
        await takeModels()
        return row
    }

    func rollbackTargets() async throws(StoreError) -> [Metric: UInt32] { try await store.rollbackTargets() }

    func rollBack(_ metric: Metric) async throws(ModelRefusal) -> ModelVersion {
        let row = try await registrar.rollBack(metric)
        await takeModels()
        return row
    }

    /// Loads the store's serving models if the registry has changed since the last poll.
    private func takeModels() async { await scoring.whenLocal { await $0.takeModels() } }

    /// Runs scheduled training. The leader calls this after each pruner run.
    func trainOldest(olderThan age: Int64) async {
        do throws(ModelRefusal) {
            guard try await registrar.trainOldest(olderThan: age, at: clock.instant) != nil else { return }
            await takeModels()
        } catch {
            logger.notice("a scheduled training failed", metadata: ["reason": "\(error)"])
        }
    }
}
