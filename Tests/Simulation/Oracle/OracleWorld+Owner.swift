import Core
import Detection
import Ports
import Telemetry

/// Mirrors the ingest path and the driver `Scoring`.
extension OracleWorld {
    func startOwner() {
        owner = OracleOwner()
        use(fault == .noLocalLimits && isStoreAway ? LimitIndex() : ownersLimits)
        handle(.owned(from: nil))
    }

    private var ownersLimits: LimitIndex { fault == .patternsIgnored ? plant.literalLimits : limits }

    func use(_ limits: LimitIndex) {
        models.limits = limits
        owner?.limits = limits
        owner?.slot.checkLimitsAgain()
        if fault == .noTimer { owner?.limits = plant.endlessLimits }
    }

    /// The state goes through its encoding. What waits for the store is still written, here by the new owner.
    func handOver() {
        let (old, new) = (Owner(name: "old", incarnation: 1), Owner(name: "new", incarnation: 1))
        let effects = owner?.slot.handle(.pullRequested(.init(1), by: new), now: moment, models: &models)
        guard case .give(_, let gift)? = effects?.first else { return }
        var writer = ByteWriter()
        try? gift.state?.encode(into: &writer)
        let state = writer.bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            return try? SlotState(decoding: &reader)
        }
        owner?.slot = SlotCore(slot: Slot(0))
        owner?.quiet = [:]
        owner?.silent = []
        handle(.owned(from: old))
        handle(.pulled(SlotCore.SlotTransfer(state: state), from: old))
    }

    private func handle(_ event: SlotCore.Event) {
        let moment = moment
        for effect in owner?.slot.handle(event, now: moment, models: &models) ?? [] {
            switch effect {
            case .warm: warm()
            case .silenceEnded(let end): hearAgain(end)
            default: break
            }
        }
    }

    private func warm() {
        handle(isStoreAway ? .warmFailed : .warmed(store.latest.values.sorted { $0.series < $1.series }, []))
    }

    // MARK: Readings

    func receiveReadings() {
        for index in arrived.indices {
            let from = arrived[index]
            while arrived[index] < plant.probes[index].samples.count,
                plant.probes[index].samples[arrived[index]].arrival == age
            {
                arrived[index] += 1
            }
            guard arrived[index] > from else { continue }
            let probe = plant.probes[index]
            let readings = probe.samples[from..<arrived[index]].map {
                Reading(series: probe.series, time: stamp(of: $0.at, probe), value: $0.value)
            }
            for batch in probe.route.batches(of: readings, at: wall, fault) { receive(batch) }
        }
    }

    /// The time that a reading has in the store.
    func stamp(of time: Int, _ probe: OraclePlant.Probe) -> Instant {
        probe.route == .unstamped ? weather.wall(time) : weather.trueTime(time)
    }

    private func receive(_ batch: ReadingBatch) {
        let scored = weather.has(.ownerCutOff, at: age) ? nil : score(batch)
        var verdicts = VerdictBatch()
        defer { unstored.append((ScoredBatch(position: .start, readings: batch, verdicts: verdicts), age)) }
        for index in 0..<batch.count {
            let (reading, verdict) = (batch[index], scored?[index] ?? .unscored)
            var judged: String { "\(verdict.result) \(verdict.model)\(verdict.isLate ? " late" : "")" }
            tell("\(reading.series) \(reading.value) of \(seconds(reading.time)): \(judged) \(verdict.reason ?? "")")
            verdicts.append(verdict)
            guard scored != nil, !verdict.isLate else { continue }
            owner?.silent.remove(reading.series)
            let metric = LatestMetric(
                metric: reading.series.metric, value: reading.value, verdict: verdict, time: reading.time,
                isSilent: false)
            publish(LiveReading(device: reading.series.device, metric: metric))
        }
    }

    private func score(_ batch: ReadingBatch) -> [Verdict]? {
        var call = ScoreCall(origin: LogID(high: 0, low: 1), writer: .unclaimed, number: CallNumber(callsCount))
        let first = call.add(series: batch.series)
        for index in 0..<batch.count {
            callsCount += 1
            call.append(
                slot: Slot(0), series: first + batch.seriesIndices[index], time: batch.times[index],
                value: batch.values[index], receivedAt: batch.receivedAt, position: LogPosition(callsCount))
            if batch.isHistory(index) { call.markAsHistory(index) }
        }
        call.arrivedAt = fault == .clockNotFollowed ? nil : wall
        var verdicts: [Verdict] = []
        let moment = moment
        guard
            let ended = owner?.slot.scoreIfOpen(
                call, call.parts[0], now: moment, models: &models, reply: { verdicts.append($0) })
        else { return nil }
        for end in ended { hearAgain(end) }
        if owner?.slot.hasFaults == true { noticeFaults() }
        return verdicts
    }

    func storeReadings() {
        guard !unstored.isEmpty, !isStoreAway else { return }
        let newest = age - (weather.has(.storeLags, at: age) ? OracleWeather.lag : 0)
        let due = unstored.prefix { $0.at <= newest }
        for (batch, _) in due { store.commit(batch, at: wall) }
        if fault == .clockNotFollowed { store.backdated = [] }
        unstored.removeFirst(due.count)
    }

    // MARK: Timers

    func tickOwner() {
        guard owner != nil else { return }
        if owner?.slot.awaitsRows == true { handle(.tick) }
        noticeSilences()
        noticeFaults()
        guard !isStoreAway else { return }
        if models.limits.isEmpty { use(ownersLimits) }
        if owner?.faults.isEmpty == false, let faults = owner?.faults {
            store.note(faults: faults)
            if !losesReply() { owner?.faults = [] }
        }
        for end in owner?.search(&store, &models, isRound: age.isMultiple(of: 30), now: moment, at: wall) ?? [] {
            hearAgain(end)
        }
        catchUp()
        if owner?.silences.isEmpty == false || owner?.silenceEnds.isEmpty == false { tellSilences() }
        guard age.isMultiple(of: Self.flushEvery) else { return }
        if owner?.slot.awaitsRows == true { warm() }
        let rows = owner?.slot.takeChanged(atMost: .max) ?? []
        let unknown = store.flush(rows)
        if !unknown.isEmpty { owner?.slot.markChanged(unknown) }
    }

    func losesReply() -> Bool { weather.has(.repliesLost, at: age) && random.oneIn(2) }

    private func tellSilences() {
        let unknown = store.note(owner?.silences ?? [], ended: owner?.silenceEnds ?? [])
        guard !losesReply() else { return }
        owner?.silences = unknown
        owner?.silenceEnds.removeAll { end in !unknown.contains { $0.series == end.series } }
    }

    private func noticeSilences() {
        let (moment, wall) = (moment, wall)
        for silence in owner?.slot.takeSilences(moment, noticed: wall, atMost: .max, names: OracleOwner.names) ?? [] {
            tell("owner: \(silence.series.device) is silent since \(seconds(silence.start))")
            owner?.silences.append(silence)
            for metric in owner?.slot.metrics(of: silence.series.device) ?? [] {
                publishRow(of: Series(device: silence.series.device, metric: metric), isSilent: true)
            }
        }
    }

    private func hearAgain(_ end: SilenceEnd) {
        owner?.silenceEnds.append(end)
        if end.end == end.start, owner?.silent.remove(end.series) != nil { publishRow(of: end.series, isSilent: false) }
    }

    private func publishRow(of series: Series, isSilent: Bool) {
        guard let state = owner?.slot.series?[series], let time = state.time else { return }
        if isSilent { owner?.silent.insert(series) }
        let metric = LatestMetric(
            metric: series.metric, value: state.value, verdict: state.verdict, time: time, isSilent: isSilent)
        publish(LiveReading(device: series.device, metric: metric))
    }

    private func noticeFaults() {
        let (moment, wall) = (moment, wall)
        guard let limits = owner?.limits,
            var news = owner?.slot.takeFaults(moment, noticed: wall, limits: limits, names: OracleOwner.names),
            !news.isEmpty
        else { return }
        if fault == .noSeriesSilence {
            news.faults.removeAll { $0.kind == .silence }
            news.rows.removeAll(where: \.metric.isSilent)
        }
        for fault in news.faults { tell("owner: \(words(fault))") }
        owner?.faults += news.faults
        for fault in news.faults where fault.isTurn { publish(turn: fault) }
        owner?.quiet.merge(news.quiet) { $1 }
        for row in news.rows {
            if row.metric.isSilent { owner?.silent.insert(row.series) }
            publish(row)
        }
    }

    private func catchUp() {
        guard owner?.quiet.isEmpty == false, let quiet = owner?.quiet else { return }
        owner?.quiet = [:]
        let (moment, wall) = (moment, wall)
        for (series, after) in quiet.sorted(by: { $0.key < $1.key }) {
            let points = store.history(of: series, from: after.advanced(byMicroseconds: 1))
            if !points.isEmpty { tell("owner: compares \(points.count) stored readings of \(series)") }
            for end in owner?.slot.catchUp(series, after: after, points, now: moment, at: wall, models: &models) ?? [] {
                hearAgain(end)
            }
            noticeFaults()
        }
    }
}

extension OraclePlant.Route {
    fileprivate func batches(of readings: [Reading], at wall: Instant, _ fault: OracleFault?) -> [ReadingBatch] {
        switch self {
        case .stamped, .unstamped: return [ReadingBatch(receivedAt: wall, readings: readings)]
        case .logger: return readings.map { ReadingBatch(receivedAt: wall, readings: [$0]).markedUnlessBuffered() }
        case .imported:
            let taught = fault == .importTeachesNothing ? Array(readings.suffix(1)) : readings
            return [ReadingBatch(receivedAt: wall, readings: taught).markedAsHistory().historyInOrder()]
        case .agent(_, let size, let isPresentFirst):
            var rest = readings[...]
            if fault == .backlogAsHistory, rest.count > 1 {
                rest = rest.drop { wall.microseconds(since: $0.time) > ReadingBatch.historyAge }
            }
            var parts = isPresentFirst ? rest.popLast().map { [[$0]] } ?? [] : []
            parts += stride(from: 0, to: rest.count, by: size).map { Array(rest.dropFirst($0).prefix(size)) }
            return parts.enumerated().map {
                ReadingBatch(receivedAt: wall.advanced(byMicroseconds: Int64($0)), readings: $1).markedUnlessBuffered()
            }
        }
    }
}
