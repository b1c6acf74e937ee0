package import Telemetry

/// The active model of each metric, and the training data of metrics that have none yet.
///
/// It neither trains nor persists anything. When `observe` reports a complete training set, the driver trains the first
/// model, lets the store decide which node's version 1 wins, and activates that one.
package struct ModelRegistry: Hashable, Sendable {
    /// Maximum number of metrics, needed because devices choose the names. It is far more than a fleet uses and keeps
    /// training data below 20 MB. Further metrics get no model.
    package static let metricsCountMax = 1_000

    private enum Entry: Hashable, Sendable {
        /// Collecting training readings. Next: `active`.
        case learning(DetectorTrainer)
        /// Scoring. This state is final, though the version can change.
        case active(Model)
    }

    /// The model that the last reading has found. It makes no registry differ from another.
    private struct LastFound: Hashable, Sendable {
        var metric = Metric(unchecked: "")
        var model: Model?

        static func == (_: Self, _: Self) -> Bool { true }
        func hash(into _: inout Hasher) {}
    }

    private var entries: [Metric: Entry] = [:]
    private var lastFound = LastFound()
    /// The keys of `entries` by their hash, so that a reading finds its family without copying the name.
    private var names: [UInt64: Metric] = [:]
    /// The models that instances of families have found, so that their next readings need one lookup.
    private var instances: [Metric: Model] = [:]
    private static let instancesMax = 50_000
    private var shadows: [Metric: Model] = [:]
    private var shadowScores: [ShadowScore] = []
    /// The metrics whose training set is complete, and whose further readings wait for the first model.
    package private(set) var awaited: Set<Metric> = []

    /// Maximum buffered shadow scores. Newer ones are dropped when the buffer is full.
    package static let shadowScoresMax = 100_000

    /// Operator-defined alarm limits, applied alongside the models.
    package var limits = LimitIndex()
    package var roles = SeriesRoles()
    package var peers = PeerIntake()
    /// The local time that defines days and weeks.
    package var clock = LocalClock.utc
    /// Microseconds until a steady low-priority alarm is accepted as normal, or nil for never.
    package var acceptAfter: Int64? = DetectorState.acceptAfterUsual
    package var rules = RuleSet.all

    package init() {}

    /// Metrics that have a model or learn one.
    package var metricsCount: Int { entries.count }

    /// Metrics with a model, sorted.
    package var activeMetrics: [Metric] {
        entries.filter { if case .active = $0.value { true } else { false } }.keys.sorted()
    }

    /// The name under which a metric's model is kept: its family's, unless the full name has a model of its own.
    package func modelName(of metric: Metric) -> Metric {
        guard metric.mayBeInstance, entries[metric] == nil, let family = metric.familyBytes else { return metric }
        let known = family.withContiguousStorageIfAvailable { bytes in
            names[Self.hash(bytes)].flatMap { $0.text.utf8.elementsEqual(bytes) ? $0 : nil }
        }
        return known.flatMap(\.self) ?? metric.family ?? metric
    }

    private static func hash(_ name: some Sequence<UInt8>) -> UInt64 {
        var hash = FNV1a()
        hash.combine(name)
        return hash.value
    }

    /// The model that scores a metric; nil while its readings are `learning`.
    package func model(for metric: Metric) -> Model? {
        guard case .active(let model) = entries[metric] ?? entries[modelName(of: metric)] else { return nil }
        return model
    }

    /// The same as `model(for:)`, but faster for the metric of the last call and for the instance of a family.
    package mutating func rememberedModel(for metric: Metric) -> Model? {
        if metric == lastFound.metric, let known = lastFound.model { return known }
        let mayBeInstance = metric.mayBeInstance
        if mayBeInstance, let known = instances[metric] { return known }
        let model = model(for: metric)
        if mayBeInstance, instances.count < Self.instancesMax { instances[metric] = model }
        lastFound = LastFound(metric: metric, model: model)
        return model
    }

    /// The metric's shadow model, if any. It scores alongside the active model but raises no alarms.
    package func shadow(for metric: Metric) -> Model? {
        shadows.isEmpty ? nil : shadows[metric]
    }

    package var hasShadows: Bool { !shadows.isEmpty }

    /// Scores a reading with the metric's shadow model, if any, using the series' state before the reading.
    package mutating func scoreInShadow(_ reading: Reading, frozen state: DetectorState) {
        guard let shadow = shadows[reading.series.metric] ?? shadows[modelName(of: reading.series.metric)],
            shadowScores.count < Self.shadowScoresMax
        else { return }
        var copy = state
        let found = shadow.unusualness(of: reading.value, at: reading.time, state: &copy)
        shadowScores.append(ShadowScore(reading, model: shadow.id, score: found.score))
    }

    package mutating func takeShadowScores() -> [ShadowScore] {
        defer { shadowScores = [] }
        return shadowScores
    }

    /// Returns scores to the buffer after storing them failed.
    package mutating func putBack(_ scores: [ShadowScore]) {
        shadowScores = Array((scores + shadowScores).prefix(Self.shadowScoresMax))
    }

    /// Metrics with a shadow, sorted.
    package var shadowed: [Metric] { shadows.keys.sorted() }

    /// Sets the shadow model of a metric that has an active model. Nil removes it.
    package mutating func put(shadow: Model?, for metric: Metric) {
        shadows[metric] = model(for: metric) == nil ? nil : shadow
    }

    /// The metric's training data, or nil if it has a model, is unknown, or exceeded `metricsCountMax`.
    package func trainer(for metric: Metric) -> DetectorTrainer? {
        guard case .learning(let trainer) = entries[metric] else { return nil }
        return trainer
    }

    /// Lets a metric's readings go on without its first model, because the store has not taken that.
    package mutating func stopAwaiting(_ metric: Metric) { awaited.remove(metric) }

    /// Metrics whose training set is complete and whose first model is still to come, sorted.
    package var metricsToTrain: [(metric: Metric, trainer: DetectorTrainer)] {
        entries.compactMap { metric, entry in
            guard case .learning(let trainer) = entry, trainer.isReady else { return nil }
            return (metric, trainer)
        }.sorted { $0.metric < $1.metric }
    }

    /// Adds a reading to its metric's training set, unless the metric has a model.
    ///
    /// - Returns: True only for the reading that completes the training set.
    package mutating func observe(_ reading: Reading) -> Bool {
        observe(reading.value, at: reading.time, series: reading.series)
    }

    package mutating func observe(_ value: Double, at time: Instant, series: Series) -> Bool {
        let name = modelName(of: series.metric)
        switch entries[name] {
        case .active:
            return false
        case .learning(var trainer):
            guard !trainer.isReady else { return false }
            entries[name] = nil  // avoids copy-on-write of the trainer's arrays
            trainer.append(value, at: time, series: series)
            entries[name] = .learning(trainer)
            if trainer.isReady { awaited.insert(name) }
            return trainer.isReady
        case nil:
            guard entries.count < Self.metricsCountMax else { return false }
            names[Self.hash(name.text.utf8)] = name
            var trainer = DetectorTrainer()
            trainer.append(value, at: time, series: series)
            entries[name] = .learning(trainer)
            return trainer.isReady
        }
    }

    /// Makes a model the active one for its metric and discards the training data.
    ///
    /// - Returns: False, without any change, if the metric would exceed `metricsCountMax`.
    @discardableResult
    package mutating func activate(_ model: Model, for metric: Metric) -> Bool {
        guard entries[metric] != nil || entries.count < Self.metricsCountMax else { return false }
        names[Self.hash(metric.text.utf8)] = metric
        entries[metric] = .active(model)
        awaited.remove(metric)
        (instances, lastFound) = ([:], LastFound())
        return true
    }
}
