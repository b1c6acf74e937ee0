import Ports
import Telemetry

/// Successive readings of an upload that the detector finds anomalous among their neighbours.
struct UploadRun: Hashable, Sendable {
    /// A shorter run beside an alarm is only the way into it, or out of it. In microseconds.
    private static let ownLengthMin = LateRun.recordEvery

    private let first: AnomalyEpisode
    private var worst: AnomalyEpisode
    private var last: AnomalyEpisode
    /// Whether another alarm tells of the fault.
    private(set) var isTold: Bool
    private(set) var end = Instant.distantFuture
    /// Whether the fault goes on at `end`, which is then the series' newest reading.
    var lasts = false

    init(_ fault: AnomalyEpisode, isTold: Bool) { (first, worst, last, self.isTold) = (fault, fault, fault, isTold) }

    var times: ClosedRange<Instant> { first.start...max(first.start, last.start) }

    mutating func take(_ fault: AnomalyEpisode) { (worst, last) = (fault.score > worst.score ? fault : worst, fault) }

    func ended(at time: Instant, isBesideAlarm: Bool) -> UploadRun {
        var run = self
        run.end = time
        run.isTold = isTold || (isBesideAlarm && time.microseconds(since: first.start) < Self.ownLengthMin)
        return run
    }

    /// The readings are stored as normal, so each record must prove its end. The store ends a lasting one at the next normal verdict.
    var records: [AnomalyEpisode] {
        guard !isTold else { return [] }
        var ids: Set<AlertID> = []
        var all = [first, worst, last].filter { $0.start < end && ids.insert($0.id).inserted }
        for index in all.indices { all[index].provenEnd = end }
        let verdict = Verdict(result: .anomaly, score: last.score, model: last.model, isLate: true).with(last.finding)
        return all + (lasts ? [AnomalyEpisode(in: last.series, last.value, at: end, verdict)] : [])
    }
}

/// The latest runs of a series. If their readings are sent again, they are neither told nor learned twice.
struct KnownRuns: Hashable, Sendable {
    private struct Run: Hashable, Sendable {
        let times: ClosedRange<Instant>
        let end: Instant
    }

    private static let countMax = 64

    private var runs: [Run] = []

    var isEmpty: Bool { runs.isEmpty }

    /// The time just after the last known run in a span.
    func lastTime(in span: ClosedRange<Instant>) -> Instant? {
        runs.map(\.times.upperBound).filter(span.contains).max()?.advanced(byMicroseconds: 1)
    }

    /// - Returns: Whether the run has further readings, or a truer end.
    mutating func insert(_ new: UploadRun) -> Bool {
        let isKnown = runs.contains {
            $0.times.contains(new.times.lowerBound) && ($0.times.contains(new.end) || $0.end == new.end)
        }
        if !isKnown { runs = runs.suffix(Self.countMax - 1) + [Run(times: new.times, end: new.end)] }
        return !isKnown
    }
}
