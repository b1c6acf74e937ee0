import Detection
import Ports
import Telemetry

/// Stored readings of one series that its owner has missed, and scores now.
struct FoundReadings {
    let name: Series
    let points: [HistoryPoint]
    /// The store keeps no times of receipt. A reading counts as received at its own time, within these bounds.
    var received = Instant.distantPast...Instant.distantFuture
    /// Such readings are no history, however old they seem.
    var areBackdated = false

    /// - Returns: The silences that ended.
    func judge(
        in slot: inout SlotCore, _ open: inout SlotCore.Open, _ models: inout ModelRegistry, _ now: Moment,
        at wall: Instant
    ) -> [SilenceEnd] {
        let (before, wasSilent) = (open.series[name]?.time, open.series[name]?.isSilenceNoticed == true)
        var ended: [SilenceEnd] = []
        for point in Ties().ordered(points, models.limits.limits(of: name)) {
            open.series[name]?.isAwaited = true
            let receipt = min(max(point.time, received.lowerBound), received.upperBound)
            let arrival = SeriesState.Arrival(
                time: point.time, value: point.value, receivedAt: receipt,
                isHistory: !areBackdated && wall.microseconds(since: point.time) > ReadingBatch.bufferedAgeMax,
                arrivedAt: receipt)
            let reading = Reading(series: name, time: point.time, value: point.value)
            _ = slot.judge(reading, arrival, &open, &models, &ended, now)
        }
        guard var state = open.series[name], let newest = state.time, newest != before else { return ended }
        state.isAwaited = true
        state.keepVigil { $0.isFound = true }
        open.series[name] = state
        // An old reading does not show that a silent device is back.
        if wasSilent {
            for number in open.series.numbers(of: name.device) { open.series[at: number]?.isAwaited = true }
        }
        // A value whose `for` has not been looked at yet must not end its alarm.
        let isSure = !state.verdict.isLate && (state.verdict.result == .anomaly || !state.limits.isBreached)
        if isSure { slot.faults.news.rows.append(LiveReading(state, of: name, at: newest, repeatedAt: wall)) }
        return ended
    }
}
