package import Telemetry

extension Alert {
    /// Merges two records of one alert, as stores do on write. The order does not matter, except for which of two
    /// equally bad readings is described.
    ///
    /// The result has the earliest start and the worst reading. The latest recurrence decides whether the alert has
    /// ended; if both records include it, an end in either one counts.
    package func joined(with other: Alert) -> Alert {
        var alert = self
        let latest = [self, other].filter { $0.through == max(through, other.through) }
        let end = latest.compactMap { one in one.episode.end.map { (one.corrections, $0) } }.max(by: <)?.1
        let (peak, lesser) = other.isAsBad(as: self) ? (other.episode, episode) : (episode, other.episode)
        alert.episode = AnomalyEpisode(
            id: id, kind: episode.kind, series: episode.series, start: min(episode.start, other.episode.start),
            peak: peak.peak, end: end, score: peak.score, value: peak.value,
            finding: peak.finding.replacing(lesser.finding), model: peak.model)
        alert.episode.types = episode.types
        alert.episode.limitSince = limitSince(joining: other)
        alert.episode.ending = latest.compactMap(\.episode.ending).max()
        alert.news = [news, other.news].compactMap(\.self).max()
        alert.through = max(through, other.through)
        alert.devices = max(devices, other.devices)
        if members != other.members { alert.members.merge(other.members) { $0.joined(with: $1) } }
        alert.times = corrected(beside: other)?.times ?? max(times, other.times)
        alert.corrections = max(corrections, other.corrections)
        alert.priority = max(priority, other.priority)
        alert.deferred = [deferred, other.deferred].compactMap(\.self).max()
        if other.fate == .told { alert.fate = .told }
        return alert
    }

    /// The later start of a breach. That of an earlier occurrence does not count if it lies after the alarm's return,
    /// because it then dates from before the clock went back. Nor does one that late readings have corrected.
    /// An incident has the earliest of its members'.
    package func limitSince(joining other: Alert) -> Instant? {
        if episode.kind == .fleet { return [episode.limitSince, other.episode.limitSince].compactMap(\.self).min() }
        if let since = corrected(beside: other)?.episode.limitSince { return since }
        return [(self, other), (other, self)].compactMap { one, next in
            one.episode.limitSince.flatMap { one.through < next.through && $0 > next.through ? nil : $0 }
        }.max()
    }

    private func corrected(beside other: Alert) -> Alert? {
        through != other.through || corrections == other.corrections
            ? nil : corrections > other.corrections ? self : other
    }

    private func isAsBad(as other: Alert) -> Bool {
        (episode.score, devices, through, news?.start ?? through)
            >= (other.episode.score, other.devices, other.through, other.news?.start ?? other.through)
    }
}

extension AnomalyEpisode {
    /// An episode that starts within this many microseconds of an alarm's end continues that alarm.
    package static let sameWithin: Int64 = 3_600_000_000
    /// The score increase above which a recurrence counts as a new alarm.
    package static let worseBy = 0.2

    /// Whether this episode starts soon enough after `end` to be the same alarm. A continuing detector alarm gets a 50%
    /// longer window: one normal reading of an hourly device spans an hour without ending that alarm.
    package func begins(within length: Int64, after end: Instant) -> Bool {
        let goesOn = finding.kind == .lasting && finding.sign != .far && !finding.isRate
        return start.microseconds(since: end) < (goesOn ? length + length / 2 : length)
    }

    /// Compares scores only where priority cannot show severity: in a series with neither a usual range nor a limit.
    package func isMuchWorse(than known: Double, by margin: Double = worseBy) -> Bool {
        score > known + margin && usual.isEmpty && finding.priority == nil
    }

    /// - Parameters:
    ///   - later: an episode of the same series and kind that does not start before this one.
    ///   - score: the score already reported to operators.
    package func isFollowed(by later: AnomalyEpisode, score: Double) -> Bool {
        guard !isOnOtherSide(of: later) else { return false }
        guard let end else { return true }
        if later.start < end { return true }
        return later.begins(within: Self.sameWithin, after: end) && !later.isMuchWorse(than: score)
            && !isOtherFault(than: later) && ending != .deleted
    }
}
