import Core
import Detection
import Ports
import Telemetry

/// A node in its scoring role. One slot holds all devices.
struct VirtualOwner {
    var slot = SlotCore(slot: Slot(0))
    var limits = LimitIndex()
    var cues = CueWatch()
    /// What waits for the store.
    var faults: [AnomalyEpisode] = []
    var silences: [Silence] = []
    var silenceEnds: [SilenceEnd] = []
    var quiet: [Series: Instant] = [:]
    /// The series that the live feed has reported as silent.
    var silent: Set<Series> = []

    /// Mirrors the driver `MissedSearch`.
    /// - Returns: The silences that ended.
    mutating func search(
        _ store: inout AlarmRecords, _ models: inout ModelRegistry, isRound: Bool, now: Moment, at wall: Instant
    ) -> [SilenceEnd] {
        var ended: [SilenceEnd] = []
        for run in store.backdated.isEmpty ? [] : BackdatedRun.runs(of: store.backdated) {
            let later = run.searchAfter(in: slot, at: wall).map {
                store.history(of: run.series, from: $0.advanced(byMicroseconds: 1))
            }
            guard let own = run.place(before: later ?? [], in: &slot, &models, now: now, at: wall) else { continue }
            let done = Set(run.settled(in: slot, models))
            store.backdated.removeAll { done.contains($0.reading) }
            ended += own
        }
        readSpans(in: &store, models, at: wall)
        for (series, seen) in isRound ? store.firstSeen.sorted(by: { $0.key < $1.key }) : []
        where slot.series?[series] == nil {
            let stray = ListedSeries(id: 0, series, readingsCount: 0, firstSeen: seen, lastHeard: seen)
            let points = store.history(of: series, from: .epoch)
            ended +=
                RollCall.adopt(stray, saved: store.latest[series], points, into: &slot, &models, now: now, at: wall)
                ?? []
        }
        return ended
    }

    /// This and `surveyCues` mirror the driver `CueRounds`.
    mutating func takeCues(in call: ScoreCall, _ models: inout ModelRegistry, now: Moment, at wall: Instant) {
        guard !cues.isIdle else { return }
        cues.take(call, &models, now: now) { [slot] _ in slot }
        wake(models, at: wall)
    }

    /// - Parameter store: nil while it is away.
    mutating func surveyCues(_ store: AlarmRecords?, _ models: inout ModelRegistry, now: Moment, at wall: Instant) {
        cues.survey(slot, &models, now: now, at: wall)
        cues.expire(&models, now: now, at: wall)
        while let store, let (cue, span) = cues.nextUnread() {
            let all = store.history(of: cue.series, from: .epoch, limit: .max)
            let points = all.filter { $0.time < span.lowerBound }.suffix(1) + all.filter { span.contains($0.time) }
            cues.take(stored: Array(points), of: cue, in: slot, &models, now: now)
        }
        if RollCall.states(of: slot) != nil { models.limits.situation.awaited = [:] }
        wake(models, at: wall)
    }

    private mutating func wake(_ models: ModelRegistry, at wall: Instant) {
        var slots = [exchange(&slot, with: SlotCore(slot: Slot(0)))]
        cues.wake(&slots, models, at: wall)
        (slot, limits.situation) = (slots[0], models.limits.situation)
    }

    mutating func dueDevices(now: Moment) -> Set<DeviceID> { StateReplay.takeWaiting(in: &slot, now: now).due }

    func conditions(of series: [Series], _ names: NameCatalogue, at wall: Instant) -> SeriesConditions {
        SeriesConditions(of: series, names, at: wall) { _ in slot }
    }

    private mutating func readSpans(in store: inout AlarmRecords, _ models: ModelRegistry, at wall: Instant) {
        guard !store.unscored.isEmpty, RollCall.states(of: slot) != nil else { return }
        for (series, span) in exchange(&store.unscored, with: [:]).sorted(by: { $0.key < $1.key }) {
            guard let times = OvertakenReadings.times(within: span, of: series, in: slot, models) else { continue }
            let points = store.history(of: series, from: times.lowerBound).filter { times.contains($0.time) }
            OvertakenReadings.take(
                points, recorded: store.faults(of: series), of: series, into: &slot, models, at: wall)
            if !OvertakenReadings.areKept(of: series, in: slot) { store.unscored[series] = span }
        }
    }
}
