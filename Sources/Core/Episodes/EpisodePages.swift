package import Ports
package import Telemetry

/// Makes episodes of anomalous readings that come in pages, newest first, and of the owners' records.
package struct EpisodePages {
    /// They must reach as far back as the next page.
    package var records: [AnomalyEpisode] = []
    private var runs: [RowRun] = []
    /// The same for the readings that break a limit, by the limit's model.
    private var breaches: [ModelID: [RowRun]] = [:]

    package init() {}

    /// The memory in use grows with this number.
    package var runsCount: Int { runs.count }

    /// - Parameters:
    ///   - rows: Newest first.
    ///   - span: The times that the page covers in full. It ends where the page before begins.
    package mutating func take(_ rows: [AnomalyRow], within span: Range<Instant>) {
        let own = corrected(rows).reversed().filter { span.contains($0.time) }
        runs = RowRun.merged(own.map(RowRun.init) + runs)
        for (model, rows) in Dictionary(grouping: own, by: \.model) where rows[0].verdict.priority != nil {
            breaches[model] = RowRun.merged(rows.map(RowRun.init) + breaches[model, default: []])
        }
    }

    /// Latest start first.
    package var episodes: [AnomalyEpisode] {
        let found = dated(AnomalyEpisode.joined(runs.map(\.episode)))
        return (found + faults(besides: found)).sorted { $1.isBefore($0) }
    }

    /// The verdicts on a late fault's readings were given without their neighbours.
    /// - Returns: The rows with the ends and the readings that the owners have proved, newest first.
    private func corrected(_ rows: [AnomalyRow]) -> [AnomalyRow] {
        guard records.contains(where: { $0.provenEnd != nil }) else { return rows }
        let known = Set(rows.map { Reading(series: $0.series, time: $0.time, value: $0.value) })
        var (all, starts) = (rows, [Series: [Instant: Instant]]())
        for one in records {
            guard let end = one.provenEnd, let since = one.limitSince else { continue }
            starts[one.series, default: [:]].merge([end: since], uniquingKeysWith: min)
            guard !known.contains(Reading(series: one.series, time: one.start, value: one.value)) else { continue }
            all.append(
                AnomalyRow(
                    series: one.series, time: one.start, value: one.value, score: one.score, model: one.model,
                    normalAfter: end, reason: one.reason))
        }
        let proven = starts.mapValues { $0.map { (end: $0.key, since: $0.value) }.sorted { $0.end < $1.end } }
        for (index, row) in all.enumerated() {
            guard let own = proven[row.series], let next = own[own.partitionPoint { $0.end <= row.time }...].first,
                next.since <= row.time
            else { continue }
            all[index].normalAfter = next.end
        }
        return all.sorted { $0.time > $1.time }
    }

    /// Gives each episode the `limitSince` of its last record. No verdict shows when a `for` began, so the first reading of
    /// the last breach stands in for a record that is older than the range or than its retention.
    private func dated(_ episodes: [AnomalyEpisode]) -> [AnomalyEpisode] {
        let recorded = EpisodesBySeries(records.filter { $0.limitSince != nil })
        lazy var shown = EpisodesBySeries(breaches.values.joined().map(\.episode))
        let uploaded = EpisodesBySeries(records.filter(\.spansUpload))
        return episodes.map { episode in
            guard episode.isWatchedFault else {
                // The verdicts show only the live part of a fault that began in an upload.
                guard
                    let whole = uploaded.before(endOf: episode).reversed().prefix(while: { $0.end == episode.end }).last
                else { return episode }
                return episode.with(start: min(whole.start, episode.start), end: episode.end)
            }
            var dated = episode
            dated.limitSince = recorded.last(in: episode)?.limitSince ?? shown.last(in: episode)?.start
            return dated
        }
    }

    /// The recorded faults that no episode shows, each once.
    private func faults(besides episodes: [AnomalyEpisode]) -> [AnomalyEpisode] {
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
