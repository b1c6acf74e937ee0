import Core
import Detection
import Formats
import Platform
import Ports
import Telemetry

/// Trains a metric's first model and stores it. It runs outside the scoring actor, which goes on judging meanwhile.
struct FirstTraining: Sendable {
    let store: any ModelStore
    let clock: SystemClock

    /// - Returns: The model that the store has made active, which may be another node's.
    @concurrent func register(_ trainer: DetectorTrainer, for metric: Metric) async throws -> Model {
        let model = Model.detector(trainer.trainFirst(of: metric))
        let row = ModelRow(
            ModelVersion(
                metric: metric, model: model.id, role: .active, trainedAt: clock.instant,
                readings: UInt64(DetectorTrainer.readingsCount)),
            document: try ModelDocument.encode(model))
        guard let winner = try await store.insertOrLoad(first: row) else {
            return try await addBehindOthers(model, for: metric)
        }
        return winner.document == row.document ? model : try ModelDocument.decode(winner.document)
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
