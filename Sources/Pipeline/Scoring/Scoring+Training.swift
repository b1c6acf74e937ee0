import Core
import CoreMetrics
import Detection
import Formats
import Logging
import Platform
package import Ports
import Telemetry

/// A metric's first model: trained on the node that has its readings, registered in the store, then activated.
extension Scoring {
    /// Back-off after a failed model registration, in microseconds, so that not every call waits for a retry.
    static let trainRetry: Int64 = 5_000_000

    /// The store's serving versions that are not loaded on this node.
    package func missing(of versions: [ModelVersion]) -> [ModelVersion] {
        versions.filter { version in
            switch version.role {
            case .active: models.model(for: version.metric)?.id != version.model
            case .shadow: models.shadow(for: version.metric)?.id != version.model
            case .none: false
            }
        }
    }

    /// Loads the serving models that this node lacks and removes shadow models that no longer serve.
    package func load(_ rows: [ModelRow], serving: [ModelVersion]) {
        let missing = Set(missing(of: rows.map(\.version)))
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

    /// How often a call that waits for a metric's first model looks for it.
    static let trainLook = Duration.milliseconds(2)

    /// Briefly waits for the first models of metrics whose training set is complete, once per metric.
    func pauseForTraining() async {
        let waited = Set(models.metricsToTrain.map(\.metric)).subtracting(pausedFor)
        guard !waited.isEmpty, clock.moment >= trainAgainAt else { return }
        pausedFor.formUnion(waited)
        trainingWakes.yield()
        let begin = clock.moment
        let end = trainingPatience.deadline(begin)
        defer { trainingPatience.noteWait(since: begin, clock.moment) }
        while waited.contains(where: { models.model(for: $0) == nil }), clock.moment < min(end, trainAgainAtOr(end)) {
            guard (try? await Task.sleep(for: Self.trainLook)) != nil else { return }
        }
    }

    /// Ends the wait early if training failed, since the retry comes much later.
    private func trainAgainAtOr(_ end: Moment) -> Moment {
        trainAgainAt > clock.moment ? clock.moment : end
    }

    /// Trains and registers metrics whose training set is complete. No lease is needed: the first node to insert
    /// version 1 wins and the others load it. A model serves only once stored, so a version means the same on every
    /// node.
    package func trainReady() async {
        for (metric, trainer) in models.metricsToTrain {
            // After one failure, the remaining metrics would only wait for the same store.
            guard clock.moment >= trainAgainAt else { return }
            guard inTraining.insert(metric).inserted else { continue }
            await train(metric, trainer)
            inTraining.remove(metric)
        }
    }

    private func train(_ metric: Metric, _ trainer: DetectorTrainer) async {
        let detector = trainer.trainFirst(of: metric)
        do {
            let row = ModelRow(
                ModelVersion(
                    metric: metric, model: detector.id, role: .active, trainedAt: clock.instant,
                    readings: UInt64(DetectorTrainer.readingsCount)),
                document: try ModelDocument.encode(.detector(detector)))
            let active: Model
            if let winner = try await store.insertOrLoad(first: row) {
                active =
                    winner.document == row.document ? .detector(detector) : try ModelDocument.decode(winner.document)
            } else {
                active = try await addBehindOthers(.detector(detector), for: metric)
            }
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

    /// Adds the model as the next version and activates it, for a metric that has only inactive versions.
    private func addBehindOthers(_ model: Model, for metric: Metric) async throws -> Model {
        let newest = try await store.modelVersions(of: metric, limit: 1).first?.model.version ?? 0
        let next = model.renamed(ModelID(name: metric.text, version: newest &+ 1))
        let version = ModelVersion(
            metric: metric, model: next.id, role: .active, trainedAt: clock.instant,
            readings: UInt64(next.readingsCount))
        let isAdded = try await store.add(ModelRow(version, document: try ModelDocument.encode(next)))
        guard isAdded else { throw StoreError(.conflict(nil), "another node took version \(next.id.version)") }
        return next
    }
}

/// Scans a call for the reading that completes a metric's training set.
///
/// Late readings do not count for training, so the scan may stop too early, but never too late.
struct TrainingWatch {
    private var missing: [Metric: Int]
    /// The last metric that needs no training, which saves its next reading the look-ups.
    private var settled: Metric?
    /// Whether a training set may have been completed since the scan began.
    private(set) var mayBeComplete = false

    init(_ models: ModelRegistry) {
        missing = models.readingsMissing
    }

    /// Splits a part after the reading that completes a training set.
    mutating func split(
        _ part: ScoreCall.Part, of call: ScoreCall, _ models: ModelRegistry
    ) -> (ScoreCall.Part, ScoreCall.Part?) {
        for (count, index) in part.readings.enumerated() {
            let own = call.series[Int(call.seriesIndices[index])].metric
            if own == settled { continue }
            let metric = models.modelName(of: own)
            guard let left = missing[metric] ?? (models.isNew(metric) ? DetectorTrainer.readingsCount : nil) else {
                settled = own
                continue
            }
            missing[metric] = left - 1
            guard left <= 1 else { continue }
            mayBeComplete = true
            return count + 1 < part.readings.count ? part.split(after: count + 1) : (part, nil)
        }
        return (part, nil)
    }
}
