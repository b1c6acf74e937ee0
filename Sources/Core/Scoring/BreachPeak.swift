import Ports
import Telemetry

/// The worst and the last reading of a breach that was not seen live. Their verdicts may not show them, so they get records.
struct BreachPeak: Hashable, Sendable {
    private struct Point: Hashable, Sendable {
        let reading: Reading
        let broken: LimitWatch.Broken

        var score: Double { broken.limit.score(reading.value) }
    }

    private var worst: Point?
    private var last: Point?
    /// The worst reading while the `for` runs.
    private var early: Point?

    /// Notes a reading that is beyond a limit, but no fault yet.
    mutating func take(_ reading: Reading, waitingFor broken: LimitWatch.Broken) {
        let point = Point(reading: reading, broken: broken)
        if point.score > early?.score ?? 0 { early = point }
    }

    mutating func take(_ reading: Reading, breaking broken: LimitWatch.Broken) {
        last = Point(reading: reading, broken: broken)
        let before = early.take().flatMap {
            $0.reading.time < broken.since ? nil : Point(reading: $0.reading, broken: broken)
        }
        for case let point? in [last, before] where point.score > worst?.score ?? 0 { worst = point }
    }

    func worstRecord(in state: SeriesState) -> [AnomalyEpisode] {
        worst.map { [state.record(of: $0.reading, $0.broken)] } ?? []
    }

    func lastRecord(in state: SeriesState) -> [AnomalyEpisode] {
        last.map { [state.record(of: $0.reading, $0.broken)] } ?? []
    }
}
