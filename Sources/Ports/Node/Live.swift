package import Telemetry

/// The changes in the cluster since the previous batch.
///
/// The node builds each batch once, as an immutable value shared by all subscribers.
package struct LiveBatch: Hashable, Sendable {
    /// The creation time by the node's clock, used as the stream's event id. Strictly increasing, even if the clock is
    /// set back.
    package let time: Instant
    /// The newest row of each series that changed.
    package let readings: [LiveReading]
    /// Episodes that began, changed or ended.
    package let anomalies: [AnomalyEpisode]
    /// Silences that an owner has repeated unchanged.
    package let lasting: [AnomalyEpisode]
    /// The owners' records of how alarms go on (`AnomalyEpisode.isTurn`).
    package var turns: [AnomalyEpisode] = []

    package init(time: Instant, readings: [LiveReading], anomalies: [AnomalyEpisode], lasting: [AnomalyEpisode] = []) {
        self.time = time
        self.readings = readings
        self.anomalies = anomalies
        self.lasting = lasting
    }
}

/// One row of the live feed: a series as `GET /latest` shows it.
package struct LiveReading: Hashable, Sendable {
    package let series: Series
    package var metric: LatestMetric

    package var device: DeviceID { series.device }

    package init(device: DeviceID, metric: LatestMetric) {
        self.init(Series(device: device, metric: metric.metric), metric)
    }

    /// - Parameter metric: The row of that series.
    package init(_ series: Series, _ metric: LatestMetric) {
        self.series = series
        self.metric = metric
    }
}

/// A subscriber to the live feed.
package protocol LiveSink: AnyObject, Sendable {
    /// Receives a batch. Empty batches are delivered too, so that the subscriber can flush buffered data. Must return
    /// immediately, however slow its client is.
    /// - Returns: false to unsubscribe, because the client is gone or too slow. No further calls follow.
    func take(_ batch: LiveBatch) -> Bool
}
