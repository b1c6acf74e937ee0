package import Telemetry

/// Neighbouring anomalies of one series, reported as one event.
package struct AnomalyEpisode: Hashable, Sendable {
    package enum Kind: String, Sendable {
        case anomaly, silence, fleet, system

        /// Whether an episode of this kind belongs to one device.
        package var isOfDevice: Bool { self == .anomaly || self == .silence }
    }

    package let id: AlertID
    package let kind: Kind
    package let series: Series
    package let start: Instant
    package let peak: Instant
    /// Nil while the episode is ongoing.
    package var end: Instant?
    package let score: Double
    package let value: Double
    package let reason: String
    package let model: ModelID
    /// For a silence, all of the device's metrics known to the store; otherwise empty.
    package var types: [Metric] = []
    /// More than one reading is known to be anomalous.
    package var hasSeveralReadings = false
    /// The time of the reading that last broke a limit, if an owner has recorded that fault.
    package var limitSince: Instant?
    /// Why it has ended, unless it has recovered. An owner records that as a fault of the last anomalous reading.
    package var ending: Ending?
    /// Whether this fault began while its series had another.
    package var isFurther = false
    /// The alarm that covers this episode. `ArchiveService.linked` adds it.
    package var alarm: AlertID?

    package init(
        id: AlertID, kind: Kind, series: Series, start: Instant, peak: Instant, end: Instant?, score: Double,
        value: Double, reason: String, model: ModelID
    ) {
        self.id = id
        self.kind = kind
        self.series = series
        self.start = start
        self.peak = peak
        self.end = end
        self.score = score
        self.value = value
        self.reason = reason
        self.model = model
    }
}
