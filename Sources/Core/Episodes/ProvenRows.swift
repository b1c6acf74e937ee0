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

    /// Gives each episode the `limitSince` of its last record. No verdict shows when a `for` began.
    package static func dated(_ episodes: [AnomalyEpisode], by faults: [AnomalyEpisode]) -> [AnomalyEpisode] {
        let records = Dictionary(grouping: faults.filter { $0.limitSince != nil }, by: \.series).mapValues {
            $0.sorted { $0.start < $1.start }
        }
        return episodes.map { episode in
            let own = records[episode.series] ?? []
            let before = own[..<own.partitionPoint { $0.start < episode.end ?? .distantFuture }]
            var dated = episode
            // A `for` that runs out between two readings has its record just before the first anomalous one.
            dated.limitSince =
                before.reversed().prefix(while: episode.overlaps).first { $0.model == episode.model }?.limitSince
            return dated
        }
    }
}
