import Core
import CoreMetrics
import Detection
import Distributed
import Formats
import Logging
import Platform
package import Ports
import Telemetry

/// A metric's first model: trained on the node that has its readings, registered in the store, then activated.
extension Scoring {
    /// Back-off after a failed model registration, in microseconds, so that not every call waits for a retry.
    static let trainRetry: Int64 = 5_000_000

    /// Loads the serving models that this node lacks and removes shadow models that no longer serve.
    package func load(_ rows: [ModelRow], serving: [ModelVersion]) {
        let missing = Set(models.missing(of: rows.map(\.version)))
        for row in rows where missing.contains(row.version) {
            do {
                let model = try ModelDocument.decode(row.document)
                if row.version.role == .active {
                    activate(model, for: row.metric)
                    logger.notice("activated a model", metadata: ["model": "\(row.model)"])
                } else {
                    models.put(shadow: model, for: row.metric)
                }
            } catch {
                logger.error(
                    "a model in the store cannot be read; its metric is scored without it",
                    metadata: ["model": "\(row.model)", "reason": "\(error)"])
            }
        }
        let shadowed = Set(serving.filter { $0.role == .shadow }.map(\.metric))
        for metric in models.shadowed where !shadowed.contains(metric) { models.put(shadow: nil, for: metric) }
    }

    /// Loads the store's serving models if the registry has changed since the last poll.
    package func takeModels() async {
        guard store.isReachable, let revision = try? await store.modelsRevision(), modelsRevision != revision,
            let versions = try? await store.servingVersions()
        else { return }
        var rows: [ModelRow] = []
        for version in models.missing(of: versions) {
            guard let row = try? await store.model(of: version.metric, version: version.model.version) else { return }
            rows.append(ModelRow(version, document: row.document))
        }
        load(rows, serving: versions)
        modelsRevision = revision
    }

    /// Waits for the stored states and for other owners' first models, unless the store fails.
    func prepare(forHistory call: ScoreCall) async throws(ScoringError) {
        try await StateLoading.wait(for: call, on: self)
        guard handOver.ring?.owners.count != 1, call.series.contains(where: { models.model(for: $0.metric) == nil })
        else { return }
        await takeModels()
    }

    func waitForModels(of call: ScoreCall) async throws(ScoringError) {
        guard !models.awaited.isEmpty else { return }
        trainingWakes.yield()
        let names = Set(call.series.map { models.modelName(of: $0.metric) })
        while waits.mayWait(call), !models.awaited.isDisjoint(with: names) { try await pause() }
    }

    func pause() async throws(ScoringError) {
        guard !isStopped, !Task.isCancelled else { throw .stopped }
        await withCheckedContinuation { waits.add($0) }
    }

    /// Trains and registers metrics whose training set is complete. No lease is needed: the first node to insert
    /// version 1 wins and the others load it. A model serves only once stored, so a version means the same on every
    /// node.
    package func trainReady() async {
        for (metric, trainer) in models.metricsToTrain {
            // After one failure, the remaining metrics would only wait for the same store.
            if clock.moment >= trainAgainAt, models.trainer(for: metric) != nil { await train(metric, trainer) }
            models.stopAwaiting(metric)
            waits.wake()
        }
    }

    private func train(_ metric: Metric, _ trainer: DetectorTrainer) async {
        do {
            let active = try await FirstTraining(store: store, clock: clock).register(trainer, for: metric)
            activate(active, for: metric)
            NodeMetrics.modelsTrained.increment()
            logger.notice("a metric has its first model", metadata: ["model": "\(active.id)"])
        } catch {
            // Back off for all metrics, unless the store refused only this one.
            if (error as? StoreError)?.code.isAnswer != true {
                trainAgainAt = clock.moment.advanced(byMicroseconds: Self.trainRetry)
            }
            logger.warning(
                "a model could not be registered; retrying",
                metadata: ["metric": "\(metric)", "reason": "\(error)"])
        }
    }
}

extension ModelRegistry {
    /// The store's serving versions that are not loaded on this node.
    fileprivate func missing(of versions: [ModelVersion]) -> [ModelVersion] {
        versions.filter { version in
            switch version.role {
            case .active: model(for: version.metric)?.id != version.model
            case .shadow: shadow(for: version.metric)?.id != version.model
            case .none: false
            }
        }
    }
}
