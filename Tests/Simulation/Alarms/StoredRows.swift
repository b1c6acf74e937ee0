import Ports
import Telemetry

extension Silence {
    /// Mirrors the node's `AnomalyEpisode(_:at:)`.
    func episode(at now: Instant) -> AnomalyEpisode {
        let timeout = SilenceTimeout.of(usualInterval: usualInterval)
        let length = (end ?? now).microseconds(since: start)
        return AnomalyEpisode(
            id: .silence(of: series, from: start), kind: .silence, series: series, start: start,
            peak: max(start, min(noticed, end ?? .distantFuture)), end: end,
            score: min(1, max(0.5, Double(length) / Double(2 * timeout))), value: value, reason: "nothing heard",
            model: .none)
    }
}

extension ScoredBatch {
    init(_ reading: Reading, _ verdict: Verdict, at wall: Instant) {
        var verdicts = VerdictBatch()
        verdicts.append(verdict)
        self.init(position: .start, readings: ReadingBatch(receivedAt: wall, readings: [reading]), verdicts: verdicts)
    }
}
