import Core
import Ports
import Telemetry

/// Keeps the alarms of forecasts in line with what the owners foresee (docs/develop/decisions/0050).
extension AlertCore {
    /// - Parameter isWhole: Whether all owners have answered.
    mutating func take(_ forecasts: [Forecast], isWhole: Bool, _ step: inout Step) {
        guard isSender, hasPolled else { return }
        var unmet = Dictionary(forecasts.map { ($0.series, $0) }) { $0.time < $1.time ? $1 : $0 }
        for line in lines.keys.filter({ $0.strand == .forecast }).sorted() {
            let open = (lines[line] ?? []).enumerated().filter { !$0.element.isOver }
            guard !open.isEmpty else { continue }
            let forecast = unmet.removeValue(forKey: line.series)
            for (index, entry) in open {
                if let forecast {
                    let new = renewed(entry, by: forecast, step)
                    lines[line]?[index] = new
                } else {
                    miss(forecast: entry, in: line, after: isWhole ? limits.standsFor : limits.goneAfter, &step)
                }
            }
        }
        for forecast in unmet.values.sorted(by: { $0.series < $1.series }) {
            let episode = forecast.episode(from: step.time)
            begin(episode, in: AlertLine(episode), .live, &step)
        }
    }

    private mutating func renewed(_ old: AlertEntry, by forecast: Forecast, _ step: Step) -> AlertEntry {
        var entry = old
        entry.missingSince = nil
        guard forecast.reason != old.episode.reason else { return entry }
        let (said, new) = (old.episode.finding, Finding(forecast.reason))
        let isNews = said.bound != new.bound || (said.seconds == 0) != (new.seconds == 0)
        guard isNews || step.moment.microseconds(since: old.touched) >= limits.forecastWordsEvery else { return entry }
        entry.touched = step.moment
        entry.episode = old.episode.with(peakOf: forecast.episode(from: old.episode.start), end: nil)
        if let fate = entry.fate.written { write(entry.written(fate)) }
        return entry
    }

    /// A new owner needs the store and some time to learn of a forecast, so its absence counts only when it lasts.
    private mutating func miss(
        forecast entry: AlertEntry, in line: AlertLine, after patience: Int64, _ step: inout Step
    ) {
        let since = max(entry.missingSince ?? step.moment, answersSince ?? step.moment)
        if let index = lines[line]?.firstIndex(of: entry) { lines[line]?[index].missingSince = since }
        guard step.moment.microseconds(since: since) >= patience else { return }
        hear(entry.episode.with(end: entry.end(notBefore: step.time)), .live, &step)
    }
}

extension Forecast {
    /// All forecasts have one score, so that a store keeps the words of the last.
    private static let score = 0.51

    fileprivate func episode(from start: Instant) -> AnomalyEpisode {
        AnomalyEpisode(
            id: AlertID.anomaly(of: series, from: start).with("forecast"), kind: .anomaly, series: series, start: start,
            peak: max(start, time), end: nil, score: Self.score, value: level, reason: reason,
            model: AnomalyEpisode.forecastModel)
    }
}
