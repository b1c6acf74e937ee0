package import Ports
package import Telemetry

extension AnomalyEpisode {
    /// Anomalies more microseconds apart than this are separate episodes, even with no reading between them.
    package static let gapMax: Int64 = 3_600_000_000

    /// Groups each series' anomalous readings into episodes. An episode ends with the next normal reading, or
    /// with one that breaks a limit on the other side.
    ///
    /// Episodes derive from stored readings, so all nodes agree and the two cannot diverge.
    /// - Parameter rows: newest first.
    /// - Returns: the episodes, latest start first.
    package static func episodes(of rows: [AnomalyRow]) -> [AnomalyEpisode] {
        RowRun.merged(rows.reversed().lazy.map(RowRun.init)).map(\.episode).sorted { $1.isBefore($0) }
    }

    /// Merges episodes that recur soon after ending, as alarms do (docs/develop/decisions/0027).
    /// - Parameter episodes: anomaly episodes.
    package static func joined(_ episodes: [AnomalyEpisode]) -> [AnomalyEpisode] {
        var joined: [AnomalyEpisode] = []
        /// The index of each series' last episode, and its reported score.
        var last: [Series: (place: Int, score: Double)] = [:]
        for episode in episodes.sorted(by: { $0.isBefore($1) }) {
            if let (place, score) = last[episode.series], joined[place].isFollowed(by: episode, score: score) {
                let old = joined[place]
                joined[place] = old.with(peakOf: episode.score > old.score ? episode : nil, end: episode.end)
            } else {
                last[episode.series] = (joined.count, episode.score)
                joined.append(episode)
            }
        }
        return joined
    }
}

extension AnomalyEpisode {
    /// A copy with the given fields replaced.
    package func with(id: AlertID? = nil, start: Instant? = nil, peakOf other: AnomalyEpisode? = nil, end: Instant?)
        -> Self
    {
        let peak = other ?? self
        var episode = AnomalyEpisode(
            id: id ?? self.id, kind: kind, series: series, start: start ?? self.start, peak: peak.peak, end: end,
            score: peak.score, value: peak.value, finding: peak.finding.replacing(finding), model: peak.model)
        episode.types = types.isEmpty ? peak.types : types
        (episode.hasSeveralReadings, episode.otherSince) = (hasSeveralReadings, otherSince)
        episode.ending = end == nil ? nil : ending
        episode.limitSince = [limitSince, peak.limitSince].compactMap(\.self).max()
        return episode
    }
}
