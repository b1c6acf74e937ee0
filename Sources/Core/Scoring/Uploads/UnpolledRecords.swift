import Ports
import Telemetry

/// Records the learned anomalies that no poll of the store would show: their readings are too old, or no `normal` verdict
/// follows them (docs/develop/decisions/0042).
struct UnpolledRecords: Hashable, Sendable {
    private static let countMax = 64

    /// The latest records, each with the time of the first good reading that has come after it.
    private var records: [AnomalyEpisode] = []
    /// The last reading of the present run of neighbours, and that run's highest score.
    private var last: AnomalyEpisode?
    private var worstScore = 0.0

    /// A run has records of its first, its worst and its last reading, and of one every half hour.
    /// - Parameter step: Readings that are at most so many microseconds apart are neighbours.
    mutating func take(_ fault: AnomalyEpisode, step: Int64) -> [AnomalyEpisode] {
        let goesOn = last.map { fault.start.microseconds(since: $0.start).magnitude <= step } == true
        var new = goesOn ? [] : endRun()
        if !goesOn || fault.score > worstScore
            || fault.start.microseconds(since: records.last?.start ?? fault.start).magnitude >= LateRun.recordEvery
        {
            new += keep(fault)
        }
        (last, worstScore) = (fault, max(worstScore, fault.score))
        return new
    }

    /// Until the store has the rest of an upload, it shows too late an end. So a late good reading proves an earlier one.
    mutating func take(good time: Instant, isProof: Bool) -> [AnomalyEpisode] {
        let new = endRun()
        let before = records.indices.filter { records[$0].start < time }.max { records[$0].start < records[$1].start }
        guard isProof, let before,
            time < records[before].provenEnd ?? .distantFuture
        else { return new }
        records[before].provenEnd = time
        // The record itself keeps the store's end, which is earlier if a nearer good reading came first.
        var proof = records[before].with(id: records[before].id.with("good"), end: nil)
        proof.provenEnd = time
        return new + [proof]
    }

    private mutating func endRun() -> [AnomalyEpisode] {
        worstScore = 0
        return last.take().map { $0.start == records.last?.start ? [] : keep($0) } ?? []
    }

    private mutating func keep(_ fault: AnomalyEpisode) -> [AnomalyEpisode] {
        records = records.suffix(Self.countMax - 1) + [fault]
        return [fault]
    }
}
