package import Telemetry

/// The operations that explain alarms to an operator, and that overrule the pruner.
package protocol OperatorService: Sendable {
    /// What the detector takes as usual during `from..<to`; empty while that is unknown.
    func usual(of series: Series, from: Instant, to: Instant) async throws(StoreError) -> Usual

    /// Adds `usualAtPeak` and `members` to the first alarms and `deliveries` to all, as far as the store answers.
    func detailed(_ alarms: [Alarm]) async -> [Alarm]

    func receivers() async throws(StoreError) -> [ReceiverStatus]

    /// What the link in a message stands for; nil unless this flock has signed it for a receiver that is still in use.
    func link(_ token: String) async throws(StoreError) -> SeenLink?

    /// Adds `alarm` to the episodes that belong to one, as far as the store answers.
    func linked(_ episodes: [AnomalyEpisode]) async -> [AnomalyEpisode]

    /// See `KeepStore.setKept`.
    /// - Parameter devices: nil keeps all that await deletion or approval, or releases all that are kept.
    func setKept(_ isKept: Bool, _ devices: [DeviceID]?, by name: String) async throws(StoreError) -> [DeviceID]

    /// See `KeepStore.retire`.
    func retire(_ device: DeviceID, by name: String) async throws(StoreError) -> Bool
}
