package import Telemetry

/// A series' newest reading and the state an owner needs to resume scoring it.
package struct LatestRow: Hashable, Sendable {
    package let series: Series
    package let time: Instant
    package let value: Double
    package let verdict: Verdict
    /// When the owner last received a reading of this series, by the owner's clock.
    package let lastHeard: Instant
    /// The usual time between two readings in microseconds; 0 while unknown.
    package let usualInterval: Int64
    /// The detector's state in its own format (versioned there); empty without one.
    package let state: [UInt8]
    /// Whether the series reported since the last flush, which marks its device as active and unhides it. False for a
    /// row that only changed owners.
    package var isHeard: Bool
    /// Set after a clock went back: the row then also replaces a later one, up to this time.
    package var replacesThrough: Instant?

    package init(
        series: Series, time: Instant, value: Double, verdict: Verdict, lastHeard: Instant, usualInterval: Int64,
        state: [UInt8], isHeard: Bool = true
    ) {
        self.series = series
        self.time = time
        self.value = value
        self.verdict = verdict
        self.lastHeard = lastHeard
        self.usualInterval = usualInterval
        self.state = state
        self.isHeard = isHeard
    }
}

/// Marks a device as deleted at `time`, by the store's clock. Readings received earlier are discarded.
package struct Tombstone: Hashable, Sendable {
    package let device: DeviceID
    package let time: Instant

    package init(device: DeviceID, time: Instant) {
        self.device = device
        self.time = time
    }
}

package struct HistoryPoint: Hashable, Sendable {
    package let time: Instant
    package let value: Double
    package let score: Double
    package let result: ScoreResult

    package init(time: Instant, value: Double, score: Double, result: ScoreResult) {
        self.time = time
        self.value = value
        self.score = score
        self.result = result
    }
}

package struct AnomalyQuery: Hashable, Sendable {
    package var from: Instant
    package var to: Instant
    package var device: DeviceID?
    package var metric: Metric?
    /// Selects only these series. `AlertStore.incidents` ignores it, because incidents have no series of their own.
    package var among: SeriesSelection?
    /// Leaves out late readings and history before this time. A search for one `device` ignores it.
    package var lateFrom = Instant.distantPast
    package var limit: Int

    package init(from: Instant, to: Instant, device: DeviceID? = nil, metric: Metric? = nil, limit: Int) {
        self.from = from
        self.to = to
        self.device = device
        self.metric = metric
        self.limit = limit
    }
}

/// One anomalous reading; episodes are made of neighbours (`AnomalyEpisode`).
package struct AnomalyRow: Hashable, Sendable {
    package let series: Series
    package let time: Instant
    package let value: Double
    package let score: Double
    package let model: ModelID
    /// The time of the first reading of the series after this one that was `normal`; nil if there is none yet.
    package var normalAfter: Instant?
    /// A human-readable explanation; nil for rows written before reasons were stored.
    package let reason: String?

    package init(
        series: Series, time: Instant, value: Double, score: Double, model: ModelID, normalAfter: Instant?,
        reason: String? = nil
    ) {
        self.series = series
        self.time = time
        self.value = value
        self.score = score
        self.model = model
        self.normalAfter = normalAfter
        self.reason = reason
    }

    /// The side on which the reading breaks a limit.
    package var limitSide: Finding.Side? { verdict.priority == nil ? nil : verdict.finding?.side }

    package var verdict: Verdict {
        Verdict(result: .anomaly, score: score, model: model, isLate: false, reason: reason)
    }
}

package struct DeviceRow: Hashable, Sendable {
    package let device: DeviceID
    /// The device's metrics, sorted.
    package let metrics: [Metric]
    package let firstSeen: Instant
    package var lastHeard: Instant
    package let isHidden: Bool
    package var readings: UInt64
    /// A retired device is hidden too.
    package var isRetired = false

    package init(
        device: DeviceID, metrics: [Metric], firstSeen: Instant, lastHeard: Instant, isHidden: Bool, readings: UInt64
    ) {
        self.device = device
        self.metrics = metrics
        self.firstSeen = firstSeen
        self.lastHeard = lastHeard
        self.isHidden = isHidden
        self.readings = readings
    }
}

/// A stored series, with the times of its device by the store's clock.
package struct ListedSeries: Hashable, Sendable {
    /// The store's number of the series.
    package let id: Int64
    package let series: Series
    package var readingsCount: Int64
    package let firstSeen: Instant
    package let lastHeard: Instant
    package var isRetired = false
    /// The time in the `latest` row that a retired device has left.
    package var retiredWith: Instant?

    package init(id: Int64, _ series: Series, readingsCount: Int64, firstSeen: Instant, lastHeard: Instant) {
        (self.id, self.series, self.readingsCount) = (id, series, readingsCount)
        (self.firstSeen, self.lastHeard) = (firstSeen, lastHeard)
    }
}

/// What owners have saved of some slots.
package struct SavedRows: Sendable {
    package var rows: [LatestRow] = []
    /// The slots with a stored series that has no row yet.
    package var lacking: Set<Slot> = []
    /// The first readings after each row that may have a `RowTrail`. Only a `SparingStore` gives them.
    package var later: [Series: [HistoryPoint]] = [:]
    /// For the `followed` rows, the start of the first silence at or after each that has no end yet.
    package var silentSince: [Series: Instant] = [:]

    package init() {}

    /// The places of the rows whose device has `later` readings.
    package var followed: [Int] {
        let devices = Set(later.keys.lazy.map(\.device))
        return devices.isEmpty ? [] : rows.indices.filter { devices.contains(rows[$0].series.device) }
    }
}

/// The times of a series' readings that its owner has yet to look at (`ScoredBatch.awaitsOwner`).
package struct UnscoredSpan: Hashable, Sendable {
    /// The store's number of the series.
    package let id: Int64
    package let series: Series
    package let times: ClosedRange<Instant>
    /// How many commits have added to it.
    package let revision: Int64
    /// Whether all of them have a verdict, so that only limits need them.
    package let isScored: Bool

    package init(id: Int64, _ series: Series, times: ClosedRange<Instant>, revision: Int64, isScored: Bool = false) {
        self.isScored = isScored
        (self.id, self.series, self.times, self.revision) = (id, series, times, revision)
    }
}
