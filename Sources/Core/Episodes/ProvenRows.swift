package import Ports
import Telemetry

/// Corrects the anomalous readings of late faults, whose verdicts were given without their neighbours.
package enum ProvenRows {
    /// - Returns: The rows with the ends and the readings that the owners have proved, newest first.
    package static func corrected(_ rows: [AnomalyRow], by faults: [AnomalyEpisode]) -> [AnomalyRow] {
        guard faults.contains(where: { $0.provenEnd != nil }) else { return rows }
        let known = Set(rows.map { Reading(series: $0.series, time: $0.time, value: $0.value) })
        var (all, starts) = (rows, [Series: [Instant: Instant]]())
        for one in faults {
            guard let end = one.provenEnd, let since = one.limitSince else { continue }
            starts[one.series, default: [:]].merge([end: since], uniquingKeysWith: min)
            guard !known.contains(Reading(series: one.series, time: one.start, value: one.value)) else { continue }
            all.append(
                AnomalyRow(
                    series: one.series, time: one.start, value: one.value, score: one.score, model: one.model,
                    normalAfter: end, reason: one.reason))
        }
        let breaches = starts.mapValues { $0.map { (end: $0.key, since: $0.value) }.sorted { $0.end < $1.end } }
        for (index, row) in all.enumerated() {
            guard let own = breaches[row.series], let next = own[own.partitionPoint { $0.end <= row.time }...].first,
                next.since <= row.time
            else { continue }
            all[index].normalAfter = next.end
        }
        return all.sorted { $0.time > $1.time }
    }

    /// Gives each episode the `limitSince` of its last record. No verdict shows when a `for` began, so the first reading of
    /// the last breach stands in for a record that is older than the range or than its retention.
    /// - Parameter rows: Newest first.
    package static func dated(_ episodes: [AnomalyEpisode], by faults: [AnomalyEpisode], or rows: [AnomalyRow])
        -> [AnomalyEpisode]
    {
        let records = EpisodesBySeries(faults.filter { $0.limitSince != nil })
        let breaking = Dictionary(grouping: rows.filter { $0.verdict.priority != nil }, by: \.model)
        let breaches = EpisodesBySeries(breaking.values.flatMap { AnomalyEpisode.episodes(of: $0) })
        return episodes.map { episode in
            var dated = episode
            dated.limitSince = records.last(in: episode)?.limitSince ?? breaches.last(in: episode)?.start
            return dated
        }
    }

    /// The faults that no episode shows, each once.
    package static func faults(_ records: [AnomalyEpisode], besides episodes: [AnomalyEpisode]) -> [AnomalyEpisode] {
        let shown = EpisodesBySeries(episodes)
        var last: [Series: [AnomalyEpisode.Kind: AnomalyEpisode]] = [:]
        return records.sorted { $0.start < $1.start }.filter { fault in
            guard fault.ending == nil, shown.before(endOf: fault).last?.overlaps(fault) != true,
                last[fault.series]?[fault.kind]?.overlaps(fault) != true
            else { return false }
            last[fault.series, default: [:]][fault.kind] = fault
            return true
        }
    }
}

private struct EpisodesBySeries {
    private let all: [Series: [AnomalyEpisode]]

    init(_ episodes: [AnomalyEpisode]) {
        all = Dictionary(grouping: episodes.sorted { $0.start < $1.start }, by: \.series)
    }

    func before(endOf episode: AnomalyEpisode) -> ArraySlice<AnomalyEpisode> {
        let own = all[episode.series] ?? []
        return own[..<own.partitionPoint { $0.start < episode.end ?? .distantFuture }]
    }

    /// A `for` that runs out between two readings has its record just before the first anomalous one, so any overlap counts.
    func last(in episode: AnomalyEpisode) -> AnomalyEpisode? {
        before(endOf: episode).reversed().prefix(while: episode.overlaps).first { $0.model == episode.model }
    }
}
