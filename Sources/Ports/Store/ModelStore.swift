package import Telemetry

/// The stored model registry. A metric's versions are numbered from 1 and immutable; only their roles change.
package protocol ModelStore: Sendable {
    /// Increases whenever the serving models change. Nodes poll it to detect changes.
    func modelsRevision() async throws(StoreError) -> UInt64

    /// The serving models, ordered by metric: each active model and any shadow model.
    func models() async throws(StoreError) -> [ModelRow]

    /// Like `models()`, without the documents.
    func servingVersions() async throws(StoreError) -> [ModelVersion]

    /// Up to `limit` versions, ordered by metric and then newest first. Filtered by `metric` if given.
    func modelVersions(of metric: Metric?, limit: Int) async throws(StoreError) -> [ModelVersion]

    /// One version; nil if there is none of that number.
    func model(of metric: Metric, version: UInt32) async throws(StoreError) -> ModelRow?

    /// Inserts version 1 of a metric's model as active, or returns the model that won the race.
    /// - Returns: nil, changing nothing, if versions exist but none is active.
    func insertOrLoad(first model: ModelRow) async throws(StoreError) -> ModelRow?

    /// Adds a version with the row's role. Retains the metric's newest `ModelVersion.keptMax` versions and its serving
    /// ones.
    /// - Returns: false, changing nothing, if the version number is taken.
    func add(_ model: ModelRow) async throws(StoreError) -> Bool

    /// Assigns a role to a version, taking it from the previous holder. A metric has at most one active and one shadow
    /// model, and once it has an active model it always has one.
    /// - Returns: false, changing nothing, if the version does not exist or would lose the active role.
    func give(_ role: ModelRole, to version: UInt32, of metric: Metric) async throws(StoreError) -> Bool

    /// The version that `rollBack` would reactivate, for each metric that has one.
    func rollbackTargets() async throws(StoreError) -> [Metric: UInt32]

    /// Reactivates the previously active version. Later rollbacks never return to the version rolled back from.
    /// - Returns: the reactivated version; nil, changing nothing, if there is none.
    func rollBack(_ metric: Metric) async throws(StoreError) -> UInt32?

    /// Stores shadow scores, skipping duplicates and unknown series. Scores expire after a day.
    func keep(_ scores: [ShadowScore]) async throws(StoreError)

    /// Up to `limit` shadow scores of a version, newest first.
    func shadowScores(of metric: Metric, version: UInt32, limit: Int) async throws(StoreError) -> [ShadowScore]

    /// Series of a metric drawn uniformly from the fleet, each with its newest readings, oldest first.
    func sample(_ query: SampleQuery) async throws(StoreError) -> [SampledSeries]
}

/// How a model version is used.
package enum ModelRole: UInt8, Hashable, Sendable, CaseIterable {
    case none = 0
    /// Produces the metric's scores.
    case active = 1
    /// Its scores are stored alongside the active model's but raise no alarms.
    case shadow = 2
}

extension ShadowScore {
    /// How long a shadow score is kept, in microseconds.
    package static let keptFor: Int64 = 86_400_000_000
    /// Maximum number of scores per transaction.
    package static let partMax = 5_000
}

/// A version of a metric's model, without its parameters.
package struct ModelVersion: Hashable, Sendable {
    package let metric: Metric
    package let model: ModelID
    package var role: ModelRole
    package let trainedAt: Instant
    /// The number of training readings.
    package let readings: UInt64
    /// The fraction of held-out readings that the model flags as anomalies; nil if none were held out.
    package let alarmRate: Double?

    /// The number of versions retained per metric.
    package static let keptMax = 100
    /// The number of formerly active versions additionally retained for rollbacks.
    package static let formerKeptMax = 10

    package init(
        metric: Metric, model: ModelID, role: ModelRole = .none, trainedAt: Instant, readings: UInt64,
        alarmRate: Double? = nil
    ) {
        self.metric = metric
        self.model = model
        self.role = role
        self.trainedAt = trainedAt
        self.readings = readings
        self.alarmRate = alarmRate
    }
}

/// A model document as the store keeps it: bytes that only `Formats` reads.
package struct ModelRow: Hashable, Sendable {
    package var version: ModelVersion
    package let document: [UInt8]

    package init(_ version: ModelVersion, document: [UInt8]) {
        self.version = version
        self.document = document
    }

    package var metric: Metric { version.metric }
    package var model: ModelID { version.model }
}

/// A request for a training sample.
package struct SampleQuery: Hashable, Sendable {
    package let metric: Metric
    /// Maximum number of series.
    package let series: Int
    /// Maximum number of readings per series.
    package let readings: Int
    /// Seeds the random choice of series.
    package let seed: UInt32

    package init(metric: Metric, series: Int, readings: Int, seed: UInt32) {
        self.metric = metric
        self.series = series
        self.readings = readings
        self.seed = seed
    }
}

/// Readings of one series, in the order of their times.
package struct SampledSeries: Hashable, Sendable {
    package let series: Series
    package private(set) var times: [Instant] = []
    package private(set) var values: [Double] = []

    package init(_ series: Series) {
        self.series = series
    }

    package mutating func append(_ value: Double, at time: Instant) {
        times.append(time)
        values.append(value)
    }
}
