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
    @Indirect package var finding: Finding
    package let model: ModelID
    /// For a silence, all of the device's metrics known to the store; otherwise empty.
    package var types: [Metric] = []
    /// More than one reading is known to be anomalous.
    package var hasSeveralReadings = false
    /// The time of the reading that last broke a limit, if an owner has recorded that fault.
    package var limitSince: Instant?
    /// In an owner's record, since when the value is beyond another limit, if that is earlier. Its `for` may still run.
    package var otherSince: Instant?
    /// In an owner's record, the time of the value that has mended the limit, if verdicts may not show it: readings of the
    /// fault came late or unscored. Further readings can only make it earlier.
    package var provenEnd: Instant?
    /// Why it has ended, unless it has recovered. An owner records that as a fault of the last anomalous reading.
    package var ending: Ending?
    /// Whether this fault began while its series had another.
    package var isFurther = false
    /// The alarm that covers this episode. `ArchiveService.linked` adds it.
    package var alarm: AlertID?

    package init(
        id: AlertID, kind: Kind, series: Series, start: Instant, peak: Instant, end: Instant?, score: Double,
        value: Double, finding: Finding, model: ModelID
    ) {
        self.id = id
        self.kind = kind
        self.series = series
        self.start = start
        self.peak = peak
        self.end = end
        self.score = score
        self.value = value
        self.model = model
        self.finding = finding
    }

    /// An episode from a row. The reason is parsed only if the row has no `fields` for it, as when a released node wrote it.
    package init(
        id: AlertID, kind: Kind, series: Series, start: Instant, peak: Instant, end: Instant?, score: Double,
        value: Double, reason: String, model: ModelID, fields: [UInt8] = []
    ) {
        let finding =
            Finding(fields: fields, reason: reason, by: model)
            ?? (kind == .system ? Finding(parsingTrouble: reason) : Finding(parsing: reason, by: model))
        self.init(
            id: id, kind: kind, series: series, start: start, peak: peak, end: end, score: score, value: value,
            finding: finding, model: model)
    }

    package var reason: String { finding.reason }

    /// In an owner's record, the time after which a reading can end it. That of an upload's lasting fault has its `peak` at the last reading.
    package var lastsThrough: Instant { kind == .anomaly && limitSince == nil ? max(start, peak) : start }

    /// Whether it is the record of an upload's fault that has lasted for several readings.
    package var spansUpload: Bool { start < lastsThrough }

    /// The order of episodes in every list.
    package func isBefore(_ other: AnomalyEpisode) -> Bool { (start, id) < (other.start, other.id) }
}
