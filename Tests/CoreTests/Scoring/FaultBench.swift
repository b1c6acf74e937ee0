import Core
import Detection
import Ports
import Telemetry

/// An owner with a limit of 8 on a virtual clock, and a store of the readings. Times are in seconds.
struct FaultBench {
    var slot = SlotCore(slot: SlotBench.slot)
    var models = ModelRegistry()
    var names = NameCatalogue()
    var now: Int64 = 0
    /// The wall clock minus `now`.
    var offset: Int64 = 1_800_000_000
    var faults: [AnomalyEpisode] = []
    var rows: [LiveReading] = []
    var silences: [Silence] = []
    var ends: [SilenceEnd] = []
    var quiet: [Series: Instant] = [:]
    /// In the order of their times.
    var stored: [HistoryPoint] = []
    private var count: UInt64 = 0

    init(for patience: Int64, rows: [LatestRow] = []) {
        models.limits = LimitIndex([
            AlarmLimit(id: "l", metric: Metric(unchecked: "t*"), low: nil, high: 8, patience: patience * 1_000_000)
        ])
        for event in [SlotCore.Event.owned(from: nil), .warmed(rows, [])] {
            _ = slot.handle(event, now: moment, models: &models)
        }
    }

    var moment: Moment { Moment(microseconds: now * 1_000_000) }
    func time(ago: Int64 = 0) -> Instant { Instant(microseconds: (now + offset - ago) * 1_000_000) }

    @discardableResult
    mutating func hear(_ value: Double, _ metric: String = "t", ago: Int64 = 0, isHistory: Bool = false) -> Verdict? {
        count += 1
        var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(1), number: CallNumber(count))
        let place = call.add(series: [Series(device: SlotBench.device, metric: Metric(unchecked: metric))])
        call.append(
            slot: slot.slot, series: place, time: time(ago: ago), value: value, receivedAt: time(),
            position: LogPosition(count))
        if isHistory { call.markAsHistory(0) }
        call.arrivedAt = time()
        let effects = slot.handle(.score(.init(count), call, call.parts[0]), now: moment, models: &models)
        for case .silenceEnded(let end) in effects { ends.append(end) }
        let verdict = SlotBench.verdicts(effects).first
        store(value, ago: ago, verdict?.result ?? .unscored)
        return verdict
    }

    /// Stores a reading. By default it is one that did not reach the owner.
    mutating func store(_ value: Double, ago: Int64 = 0, _ result: ScoreResult = .unscored) {
        let point = HistoryPoint(time: time(ago: ago), value: value, score: 0, result: result)
        stored.insert(point, at: stored.lastIndex { $0.time <= point.time }.map { $0 + 1 } ?? 0)
    }

    /// Has the owner read the notes that the commits of these readings leave.
    mutating func commit(
        _ readings: [(time: Instant, value: Double)], receivedAt: Instant? = nil, _ clock: inout LogClock
    ) {
        let series = Series(device: SlotBench.device, metric: Metric(unchecked: "t"))
        var verdicts = VerdictBatch()
        verdicts.append(.unscored)
        let notes = readings.flatMap { time, value in
            let batch = ReadingBatch(
                receivedAt: receivedAt ?? time, readings: [Reading(series: series, time: time, value: value)])
            return clock.take(ScoredBatch(position: .start, readings: batch, verdicts: verdicts))
        }
        for run in BackdatedRun.runs(of: notes) {
            let later = run.searchAfter(in: slot, at: time()).map { after in stored.filter { $0.time > after } }
            _ = run.place(before: later ?? [], in: &slot, &models, now: moment, at: time())
        }
    }

    mutating func removeFormula(of name: String) {
        let metric = Metric(unchecked: name)
        names.endedFormulas.take(
            NameEntry(SlotBench.device, .formula(metric), ""), of: metric, version: time().microseconds << 10)
    }

    /// Waits while the store answers.
    mutating func compare(for seconds: Int64) {
        for _ in 0..<seconds {
            quiet = [:]
            wait(1)
            for (series, after) in quiet {
                let points = Array(stored.drop { $0.time <= after }.prefix(SlotCore.pointsMax))
                _ = slot.catchUp(series, after: after, points, now: moment, at: time(), models: &models)
            }
        }
    }

    mutating func wait(_ seconds: Int64) {
        for _ in 0..<seconds {
            now += 1
            silences += slot.takeSilences(moment, noticed: time(), atMost: 9, names: names)
            let news = slot.takeFaults(moment, noticed: time(), limits: models.limits, names: names)
            faults += news.faults
            rows += news.rows
            quiet.merge(news.quiet) { $1 }
        }
    }

    /// The owner after a restart that took so long.
    mutating func restarted(after seconds: Int64, for patience: Int64) -> FaultBench {
        var next = FaultBench(for: patience, rows: slot.takeChanged(atMost: 9))
        next.offset = offset + now + seconds
        next.stored = stored
        return next
    }
}
