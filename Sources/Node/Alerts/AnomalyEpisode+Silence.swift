import Ports
import Telemetry

/// Silences as episodes.
extension AnomalyEpisode {
    /// - Parameter now: the time up to which an ongoing silence is measured.
    init(_ silence: Silence, at now: Instant, _ names: NameCatalogue = NameCatalogue()) {
        let line = Self.timeout(of: silence, names)
        let length = Self.length(of: silence, silence.cause == .pause ? line : 0, at: now)
        let noticed = max(silence.start, silence.noticed)
        let finding = silence.cause.finding ?? .silence(for: length, usualInterval: silence.usualInterval)
        self.init(
            id: .silence(of: silence.series, from: silence.start), kind: .silence, series: silence.series,
            start: silence.start, peak: silence.end.map { min(noticed, max(silence.start, $0)) } ?? noticed,
            end: silence.end, score: min(1, max(0.5, Double(length) / (2 * Double(line)))), value: silence.value,
            finding: finding, model: .none)
    }

    /// The newest `limit` episodes and silences, latest start first.
    static func newest(
        of episodes: [AnomalyEpisode], _ silences: [Silence], limit: Int, at now: Instant,
        _ names: NameCatalogue = NameCatalogue()
    ) -> [AnomalyEpisode] {
        let all = episodes + silences.map { AnomalyEpisode($0, at: now, names) }
        return Array(all.sorted { $1.isBefore($0) }.prefix(limit))
    }

    /// The timeout that has run out: the learned one, or one that a person has set. The time until the notice tells which.
    private static func timeout(of silence: Silence, _ names: NameCatalogue) -> Int64 {
        let device = silence.series.device
        let set = names[device].metrics.keys.compactMap { metric -> Int64? in
            guard case .span(let length) = names.roles.holding(of: Series(device: device, metric: metric)) else {
                return nil
            }
            return length
        }
        let waited = Double(silence.noticed.microseconds(since: silence.start))
        let learned = SilenceTimeout.of(usualInterval: silence.usualInterval)
        return set.min().flatMap { abs(Double($0) - waited) < abs(Double(learned) - waited) ? $0 : nil } ?? learned
    }

    /// The duration in microseconds: by the device's clock if the silence has ended, otherwise by the nodes' clocks. It
    /// had lasted at least `line` when detected, regardless of skew between those clocks.
    private static func length(of silence: Silence, _ line: Int64, at now: Instant) -> Int64 {
        if let end = silence.end { return max(line, end.microseconds(since: silence.start)) }
        // After a restart, an owner waits for devices to return before it notices anything.
        let heard = silence.heard.flatMap { silence.cause == .pause && $0 >= LogClock.datedFrom ? $0 : nil }
        let waited = max(line, heard.map(silence.noticed.microseconds(since:)) ?? 0)
        let (sum, overflow) = waited.addingReportingOverflow(max(0, now.microseconds(since: silence.noticed)))
        return overflow ? .max : sum
    }
}
