import Ports
import Telemetry

/// Neighbouring anomalous readings of one series. Its size does not grow with their number.
struct RowRun {
    private let start: Instant
    private var last: Instant
    private var normalAfter: Instant?
    /// The first reading on the other side of the limits, if no normal one comes before it.
    private var swungAt: Instant?
    private var side: Finding.Side?
    private var peak: AnomalyRow
    private var count = 1

    init(_ row: AnomalyRow) {
        (start, last, normalAfter, side, peak) = (row.time, row.time, row.normalAfter, row.limitSide, row)
    }

    /// - Parameter parts: Each series' oldest first. The result is in such an order too.
    static func merged(_ parts: some Sequence<RowRun>) -> [RowRun] {
        var (runs, newest) = ([RowRun](), [Series: Int]())
        for part in parts {
            if let index = newest[part.peak.series], runs[index].take(part) { continue }
            newest[part.peak.series] = runs.count
            runs.append(part)
        }
        return runs
    }

    /// - Returns: false if `next` begins another episode.
    private mutating func take(_ next: RowRun) -> Bool {
        guard normalAfter ?? next.start >= next.start, next.start.microseconds(since: last) <= AnomalyEpisode.gapMax
        else { return false }
        if let side, side != next.side ?? side {
            swungAt = next.start
            return false
        }
        (last, normalAfter, side, count) = (next.last, next.normalAfter, side ?? next.side, count + next.count)
        if next.peak.score > peak.score { peak = next.peak }
        return true
    }

    var episode: AnomalyEpisode {
        var finding = peak.verdict.finding
        finding?.add(readings: count)
        var episode = AnomalyEpisode(
            id: .anomaly(of: peak.series, from: start), kind: .anomaly, series: peak.series, start: start,
            peak: peak.time, end: swungAt ?? normalAfter, score: peak.score, value: peak.value,
            finding: finding ?? .unexplained(peak.value, by: peak.model, score: peak.score, readings: count),
            model: peak.model)
        episode.hasSeveralReadings = count > 1
        return episode
    }
}
