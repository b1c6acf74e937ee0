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
        var open: [Series: [AnomalyRow]] = [:]
        var episodes: [AnomalyEpisode] = []
        var sides: [Series: Finding.Side] = [:]
        for row in rows.reversed() {
            let side = row.limitSide
            if let last = open[row.series]?.last, !continues(last, row) {
                episodes.append(contentsOf: open.removeValue(forKey: row.series).map(episode) ?? [])
                sides[row.series] = nil
            } else if let side, let before = sides[row.series], side != before {
                let ended = open.removeValue(forKey: row.series).map(episode) ?? []
                episodes.append(contentsOf: ended.map { $0.with(end: row.time) })
            }
            if let side { sides[row.series] = side }
            open[row.series, default: []].append(row)
        }
        for series in open.keys.sorted() { episodes.append(contentsOf: open[series].map(episode) ?? []) }
        return episodes.sorted { ($1.start, $1.id) < ($0.start, $0.id) }
    }

    /// Merges episodes that recur soon after ending, as alarms do (docs/develop/decisions/0027).
    /// - Parameter episodes: anomaly episodes.
    package static func joined(_ episodes: [AnomalyEpisode]) -> [AnomalyEpisode] {
        var joined: [AnomalyEpisode] = []
        /// The index of each series' last episode, and its reported score.
        var last: [Series: (place: Int, score: Double)] = [:]
        for episode in episodes.sorted(by: { ($0.start, $0.id) < ($1.start, $1.id) }) {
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

    private static func continues(_ last: AnomalyRow, _ next: AnomalyRow) -> Bool {
        if let normal = last.normalAfter, normal < next.time { return false }
        return next.time.microseconds(since: last.time) <= gapMax
    }

    private static func episode(_ rows: [AnomalyRow]) -> [AnomalyEpisode] {
        guard let first = rows.first, let last = rows.last,
            let peak = rows.max(by: { $0.score < $1.score })
        else { return [] }
        var episode = AnomalyEpisode(
            id: .anomaly(of: first.series, from: first.time), kind: .anomaly,
            series: first.series, start: first.time, peak: peak.time, end: last.normalAfter, score: peak.score,
            value: peak.value, finding: finding(peak, rows.count), model: peak.model)
        episode.hasSeveralReadings = rows.count > 1
        return [episode]
    }

    private static func finding(_ peak: AnomalyRow, _ count: Int) -> Finding {
        var finding = peak.verdict.finding
        finding?.add(readings: count)
        return finding ?? .unexplained(peak.value, by: peak.model, score: peak.score, readings: count)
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
            score: peak.score, value: peak.value, finding: peak.finding, model: peak.model)
        episode.types = types.isEmpty ? peak.types : types
        (episode.hasSeveralReadings, episode.otherSince) = (hasSeveralReadings, otherSince)
        episode.ending = end == nil ? nil : ending
        episode.limitSince = [limitSince, peak.limitSince].compactMap(\.self).max()
        return episode
    }
}
