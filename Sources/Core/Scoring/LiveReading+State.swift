package import Ports
package import Telemetry

/// The rows that an owner gives to the live feed while no reading comes.
extension LiveReading {
    package init(_ state: SeriesState, of series: Series, at time: Instant, isSilent: Bool) {
        let row = LatestMetric(
            metric: series.metric, value: state.value, verdict: state.verdict, time: time, isSilent: isSilent)
        self.init(device: series.device, metric: row)
    }

    init(_ state: SeriesState, of series: Series, at time: Instant, silentBecause finding: Finding) {
        self.init(state, of: series, at: time, isSilent: true)
        let own = state.verdict
        metric.verdict = Verdict(result: own.result, score: own.score, model: own.model, isLate: false).with(finding)
    }

    /// An old reading that the owner has only from the store or from another owner is marked as late.
    init(_ state: SeriesState, of series: Series, at time: Instant, repeatedAt wall: Instant) {
        self.init(state, of: series, at: time, isSilent: false)
        metric.verdict.isLate =
            state.isAwaited
            && [state.lastHeard, time].contains { wall.microseconds(since: $0).magnitude > SilenceTimeout.shortest }
    }

    /// Whether the row shows that its series reports.
    package var isSignOfLife: Bool { !metric.isSilent && !metric.verdict.isLate }
}
