import Core
import Detection
import Ports
import Telemetry

/// Simulates model training in a cluster with one device. The first readings train the first model. A model that is too
/// old is retrained, and the new one is activated if it passes its `ModelTrial`.
struct ModelReplay: Sendable {
    private struct History {
        let series: Series
        var times: [Instant] = []
        var values: [Double] = []
        /// When the newest version was trained. The version that serves may be an older one.
        var trainedAt: Instant?
        var version: UInt32 = 0
    }

    private var histories: [History]
    private let every: Int64?
    private let cycles: CycleForest?
    /// When the next training is due.
    private var dueAt = Instant.distantFuture
    private var random = SeededGenerator(seed: 1)

    init(_ series: [Series], every: Int64?, cycles: CycleForest?) {
        histories = series.map { History(series: $0) }
        (self.every, self.cycles) = (every, cycles)
    }

    /// Buffers a reading for later training, keeping as many as a node would load from the store.
    mutating func note(_ value: Double, at time: Instant, of index: Int) {
        histories[index].times.append(time)
        histories[index].values.append(value)
        let count = histories[index].values.count
        // The oldest readings go only when there are twice as many as needed: a cut at every reading would cost far more.
        guard count >= 2 * ModelTrial.seriesReadings else { return }
        histories[index].times.removeFirst(count - ModelTrial.seriesReadings)
        histories[index].values.removeFirst(count - ModelTrial.seriesReadings)
    }

    mutating func train(_ models: inout ModelRegistry, at now: Instant) {
        if histories.contains(where: { $0.version == 0 }) { trainFirst(&models, at: now) }
        guard now >= dueAt, let every else { return }
        for index in histories.indices {
            guard let last = histories[index].trainedAt, now.microseconds(since: last) >= every else { continue }
            trainAgain(index, &models)
            histories[index].trainedAt = now
        }
        planNext()
    }

    private mutating func trainFirst(_ models: inout ModelRegistry, at now: Instant) {
        for (metric, trainer) in models.metricsToTrain {
            models.activate(.detector(trainer.trainFirst(of: metric)), for: metric)
            for index in histories.indices where models.modelName(of: histories[index].series.metric) == metric {
                histories[index].trainedAt = now
                histories[index].version = 1
            }
            planNext()
        }
    }

    private mutating func trainAgain(_ index: Int, _ models: inout ModelRegistry) {
        let history = histories[index]
        let sample = ModelTrial.Sample(
            series: history.series, times: history.times.suffix(ModelTrial.seriesReadings),
            values: history.values.suffix(ModelTrial.seriesReadings))
        let metric = models.modelName(of: history.series.metric)
        let id = ModelID(name: metric.text, version: history.version + 1)
        let serving = models.model(for: metric)
        guard let trial = ModelTrial(training: [sample], id: id, serving: serving, seed: random.next()) else { return }
        histories[index].version += 1
        guard trial.isAccepted, case .detector(let trained) = trial.candidate else { return }
        models.activate(.detector(trained.with(cycles)), for: metric)
    }

    private mutating func planNext() {
        guard let every, let oldest = histories.compactMap(\.trainedAt).min() else { return }
        dueAt = oldest.advanced(byMicroseconds: every)
    }
}
