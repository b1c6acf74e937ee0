import Detection
import Ports
import Telemetry

/// Gives one span of an upload and its stored neighbours to a `DetectorReplay`, page by page.
struct UploadPass: Hashable, Sendable {
    let span: ClosedRange<Instant>
    private let through: Instant
    /// The time of the last reading that it has taken.
    private(set) var after: Instant
    private(set) var isDone = false
    /// The series has already learned from the readings before this time; nil once they are past.
    private var newFrom: Instant?
    private var replay: DetectorReplay?
    private var run: UploadRun?
    /// Whether the replay's alarm has had a reading that is part of another alarm.
    private var hasMetAlarm = false

    /// - Parameter reach: How many microseconds on each side of the span are read too.
    init(_ span: ClosedRange<Instant>, reach: Int64, besides known: KnownRuns) {
        (self.span, newFrom) = (span, known.lastTime(in: span) ?? span.lowerBound)
        after = span.lowerBound.advanced(byMicroseconds: -reach - 1)
        through = span.upperBound.advanced(byMicroseconds: reach)
    }

    /// - Returns: The runs that have ended, or that last at the series' newest reading.
    mutating func take(
        _ points: [HistoryPoint], of series: Series, in state: inout SeriesState, _ models: inout ModelRegistry
    ) -> [UploadRun] {
        isDone = true
        guard let newest = state.time,
            case .detector(let rules) = models.rememberedModel(for: series.metric) ?? .detector(.untrained)
        else { return [] }
        let own = points.prefix { [through] in $0.time <= min(through, newest) }
        let (limits, valid) = (models.limits.limits(of: series), models.roles.validRange(of: series))
        var runs: [UploadRun] = []
        for point in own where state.isMeasurement(point.value, of: series, models) {
            if replay == nil { replay = DetectorReplay(of: state.detector, from: point.value, at: point.time) }
            if replay?.hasAlarm == false, run == nil { rest(before: point.time, beside: state.detector) }
            let isInvalid = valid?.contains(point.value) == false
            let found = replay?.assess(point.value, at: point.time, isInvalid: isInvalid, by: rules, models)
            let fault = found.flatMap { $0.reason == nil ? nil : $0 }.map {
                AnomalyEpisode(in: series, point.value, at: point.time, Model.detector(rules).verdict($0, isLate: true))
            }
            let isTold = point.result == .anomaly || (found?.isError == false && limits.areBroken(by: point.value))
            runs += follow(fault, at: point.time, isTold: isTold)
        }
        (after, isDone) = (own.last?.time ?? after, own.count < SlotCore.pointsMax)
        if isDone { runs += finish(at: min(points.dropFirst(own.count).first?.time ?? newest, newest), in: &state) }
        return runs.filter { $0.end >= span.lowerBound }
    }

    private mutating func rest(before time: Instant, beside live: DetectorState) {
        hasMetAlarm = false
        guard let from = newFrom, from <= time else { return }
        replay?.unlearn(beside: live)
        newFrom = nil
    }

    /// - Parameter isTold: The reading's own verdict, or a limit, decides on its alarm.
    private mutating func follow(_ fault: AnomalyEpisode?, at time: Instant, isTold: Bool) -> [UploadRun] {
        hasMetAlarm = hasMetAlarm || (fault != nil && isTold)
        let ended = fault == nil || run?.isTold != isTold ? endRun(at: time) : nil
        if let fault, run?.take(fault) == nil { run = UploadRun(fault, isTold: isTold) }
        return ended.map { [$0] } ?? []
    }

    private mutating func endRun(at time: Instant) -> UploadRun? {
        run.take()?.ended(at: time, isBesideAlarm: hasMetAlarm)
    }

    private mutating func finish(at time: Instant, in state: inout SeriesState) -> [UploadRun] {
        if newFrom == nil, state.lastHeard.microseconds(since: span.lowerBound) <= SeriesPast.adoptedAgeMax {
            replay?.teach(&state.detector)
        }
        guard var last = endRun(at: time) else { return [] }
        if !last.isTold, time == state.time, time <= through, state.verdict.result != .anomaly,
            replay?.handAlarm(to: &state.detector) == true
        {
            last.lasts = true
        }
        return [last]
    }
}
