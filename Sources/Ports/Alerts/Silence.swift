package import Telemetry

/// A period in which a series did not report, starting at its last reading.
package struct Silence: Hashable, Sendable {
    /// How the silence became known. Raw values are stored and on the wire: never renumber.
    package enum Cause: UInt8, Hashable, Sendable, CaseIterable {
        /// The pause outlasted the device's usual ones.
        case pause = 0
        /// The device, its gateway or its broker said so.
        case offline = 1
        /// The pause outlasted the limit that the device announced.
        case expired = 2
        /// The pruner has retired the device, which ended the silence without a reading.
        case retired = 3

        /// The alarm's finding. That of a pause depends on its length.
        package var finding: Finding? {
            switch self {
            case .pause: nil
            case .offline: .offline
            case .expired: .expired(isOfSeries: false)
            case .retired: .retired
            }
        }
    }

    package let series: Series
    /// The device's timestamp of the last reading before the silence. With the series, it identifies the silence.
    package let start: Instant
    /// When a node received that reading; nil if an owner of 0.3 or earlier has stored the silence.
    package let heard: Instant?
    /// When the owner detected the silence.
    package let noticed: Instant
    /// The time of the first reading after the silence; nil while it is ongoing.
    package let end: Instant?
    /// The value of the last reading before the silence.
    package let value: Double
    /// The usual time between two readings, in microseconds; 0 while unknown.
    package let usualInterval: Int64
    package let cause: Cause

    package init(
        series: Series, start: Instant, noticed: Instant, end: Instant?, value: Double, usualInterval: Int64,
        cause: Cause = .pause, heard: Instant? = nil
    ) {
        self.cause = cause
        self.heard = heard
        self.series = series
        self.start = start
        self.noticed = noticed
        self.end = end
        self.value = value
        self.usualInterval = usualInterval
    }
}

/// Tells a device's owner that the device is silent, before its pause would show it.
package struct OfflineReport: Hashable, Sendable {
    package let device: DeviceID
    package let cause: Silence.Cause
    /// The receive time of the report. A later reading overrules it.
    package let time: Instant
    /// The receive time of the device's last reading, which the owner must score first.
    package let after: Instant?
    /// The one metric whose value has expired while the device goes on; nil for the whole device.
    package let metric: Metric?

    package init(device: DeviceID, cause: Silence.Cause, time: Instant, after: Instant?, metric: Metric? = nil) {
        self.metric = metric
        self.device = device
        self.cause = cause
        self.time = time
        self.after = after
    }
}

/// The end of a silence that may have been recorded: the first reading after it.
package struct SilenceEnd: Hashable, Sendable {
    package let series: Series
    package let start: Instant
    package let end: Instant

    package init(series: Series, start: Instant, end: Instant) {
        self.series = series
        self.start = start
        self.end = end
    }
}

/// Stores silences alongside the readings.
package protocol SilenceStore: Sendable {
    /// Records new silences and the ends of known ones, ignoring other ends. A later end replaces one at the start. Idempotent.
    /// - Returns: the series in `silences` unknown to the store, because their readings are pending or were deleted.
    @discardableResult
    func note(_ silences: [Silence], ended: [SilenceEnd]) async throws(StoreError) -> [Series]

    /// Up to `limit` silences overlapping `from..<to`, latest start first, filtered by device and metric if given.
    func silences(_ query: AnomalyQuery) async throws(StoreError) -> [Silence]
}
