package import Telemetry

/// The model registry operations that a node offers to clients.
package protocol ModelService: Sendable {
    /// Up to `limit` versions, ordered by metric and then newest first. Filtered by `metric` if given.
    func modelVersions(of metric: Metric?, limit: Int) async throws(StoreError) -> [ModelVersion]

    /// The given version. Defaults to the active one, or the newest if none is active; nil if not found.
    func model(of metric: Metric, version: UInt32?) async throws(StoreError) -> ModelRow?

    /// Registers a document as the metric's next version.
    ///
    /// - Parameter isToServe: activate the version if its alarm rate on stored readings is within budget.
    func register(
        _ document: [UInt8], for metric: Metric, isToServe: Bool
    ) async throws(ModelRefusal) -> TrainingReport

    /// Trains the metric's next version on a uniform sample of the fleet's stored readings.
    ///
    /// - Parameter isToServe: activate the version if its alarm rate on held-out readings is within budget.
    func train(_ metric: Metric, isToServe: Bool) async throws(ModelRefusal) -> TrainingReport

    /// Activates a version, makes it the shadow model, or removes its shadow role.
    func give(
        _ role: ModelRole, to version: UInt32, of metric: Metric
    ) async throws(ModelRefusal) -> ModelVersion

    /// Up to `limit` scores of the metric's shadow model, newest first; nil if it has no shadow model.
    func shadowScores(of metric: Metric, limit: Int) async throws(StoreError) -> [ShadowScore]?

    /// The version that `rollBack` would reactivate, for each metric that has one.
    func rollbackTargets() async throws(StoreError) -> [Metric: UInt32]

    /// Reactivates the previously active version.
    func rollBack(_ metric: Metric) async throws(ModelRefusal) -> ModelVersion
}

/// Why a registry change was refused. The text explains to the user what to do.
package enum ModelRefusal: Error, Hashable, Sendable {
    case notFound(String)
    /// The document is not a valid model for a metric.
    case badDocument(String)
    /// The request conflicts with the current state.
    case conflict(String)
    case store(StoreError)
}

/// The result of training or importing a model.
package struct TrainingReport: Hashable, Sendable {
    package let version: ModelVersion
    package let isServing: Bool
    /// A human-readable explanation of why the version was or was not activated.
    package let reason: String
    /// The number of sampled series, and of readings held out from training.
    package let series: Int
    package let heldBack: Int
    /// The previous model's alarm rate on the same readings; nil if there is no such model or no readings.
    package let alarmRateBefore: Double?

    package init(
        version: ModelVersion, isServing: Bool, reason: String, series: Int, heldBack: Int, alarmRateBefore: Double?
    ) {
        self.version = version
        self.isServing = isServing
        self.reason = reason
        self.series = series
        self.heldBack = heldBack
        self.alarmRateBefore = alarmRateBefore
    }
}
