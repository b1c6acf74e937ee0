package import Ports
package import Telemetry

/// Scheduled training: the pruner's leader retrains metrics whose newest version is too old.
extension Registrar {
    /// Maximum number of versions read to find each metric's newest.
    static let versionsMax = 100_000

    /// Retrains the metric with the stalest newest version, if that is older than `age`. Trains one metric per call, so
    /// that the caller's other work can continue. A version that was not activated still counts as the newest, and so
    /// does a failed training, for `age`. An imported forest was an operator's choice, so it is never replaced
    /// automatically.
    ///
    /// - Returns: nil if no training is due.
    package func trainOldest(
        olderThan age: Int64, at now: Instant
    ) async throws(ModelRefusal) -> TrainingReport? {
        guard let metric = try await due(olderThan: age, at: now) else { return nil }
        let isToServe = try await !isForest(metric)
        do throws(ModelRefusal) {
            return try await train(metric, isToServe: isToServe)
        } catch {
            if case .store = error { throw error }
            failedAt[metric] = now
            throw error
        }
    }

    private func due(olderThan age: Int64, at now: Instant) async throws(ModelRefusal) -> Metric? {
        failedAt = failedAt.filter { now.microseconds(since: $0.value) < age }
        var newest: [Metric: Instant] = [:]
        for version in try await versions() {
            newest[version.metric] = max(newest[version.metric] ?? .distantPast, version.trainedAt)
        }
        for (metric, time) in newest { newest[metric] = max(time, failedAt[metric] ?? time) }
        let oldest = newest.min { ($0.value, $0.key) < ($1.value, $1.key) }
        guard let oldest, now.microseconds(since: oldest.value) >= age else { return nil }
        return oldest.key
    }
}
