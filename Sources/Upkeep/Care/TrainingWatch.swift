package import Telemetry

/// Notices that models keep arriving in the store. History that waits for hundreds of them is slow, but not stalled.
package struct TrainingWatch: Sendable {
    /// For how many microseconds a new model counts as progress.
    private static let progressKept: Int64 = 15_000_000

    private var revision: UInt64?
    private var changedAt: Moment?

    package init() {}

    package mutating func note(modelsRevision new: UInt64, now: Moment) {
        if let old = exchange(&revision, with: new), old != new { changedAt = now }
    }

    package func isTraining(now: Moment) -> Bool {
        changedAt.map { now.microseconds(since: $0) < Self.progressKept } ?? false
    }
}
