import Alerting
import Core
import Detection
import Ports
import Telemetry

/// Adds an owner to the senders: a production `SlotCore`. It mirrors the ingest path, the driver `Scoring` and the live feed.
package class ScoringWorld: AlarmWorld {
    static let flushEvery = 10

    var fault: OracleFault?
    /// Whether the store is a `SparingStore`.
    var savesSeldom = false
    var models = ModelRegistry()
    var formerLimits: [FormerLimits] = []
    var owner: VirtualOwner?
    /// Scored readings on their way to the store.
    var unstored: [(batch: ScoredBatch, at: Int)] = []
    private var callsCount: UInt64 = 0

    func has(_ trouble: OracleWeather.Trouble) -> Bool { false }

    /// The limits that a new owner gets, and those by which its timers run.
    var ownersLimits: LimitIndex { limits }
    func timersLimits(for limits: LimitIndex) -> LimitIndex { limits }

    override func delayOfAnswer() -> Int64 { has(.storeLags) ? Self.micro(Self.step) : 0 }
    override func losesReply() -> Bool { has(.repliesLost) && random.oneIn(2) }

    override func complete(_ look: inout AlertPoll) {
        let asked = has(.ownerCutOff) ? nil : owner
        look.conditions = asked?.conditions(of: look.questioned, names, at: wall) ?? SeriesConditions(isWhole: false)
        fault?.spoil(&look, from: store)
    }

    func startOwner() {
        (owner, models.limits) = (VirtualOwner(), LimitIndex())
        use(fault == .noLocalLimits && isStoreAway ? LimitIndex() : ownersLimits)
        handle(.owned(from: nil))
    }

    func use(_ limits: LimitIndex) {
        let (timed, wall) = (timersLimits(for: limits), wall)
        if owner == nil { models.limits = limits }
        owner?.cues.use(limits, in: &models, at: wall)
        owner?.limits = timed
        owner?.limits.situation = models.limits.situation
        owner?.slot.checkLimitsAgain()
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

    func handle(_ event: SlotCore.Event) {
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
        guard !isStoreAway else { return handle(.warmFailed) }
        var saved = SavedRows()
        saved.rows = store.latest.values.sorted { $0.series < $1.series }
        for row in saved.rows where savesSeldom {
            saved.later[row.series] = store.history(of: row.series, from: row.time.advanced(byMicroseconds: 1))
            saved.silentSince[row.series] = store.silences.filter {
                $0.series == row.series && $0.start >= row.time && $0.end ?? $0.start == $0.start
            }.map(\.start).min()
        }
        let rows = StateReplay.rows(of: saved, models, at: wall) { _ in formerLimits }
        handle(.warmed(rows, []))
        owner?.slot.markChanged(zip(rows, saved.rows).filter { $0.time != $1.time }.map(\.0))
    }

    // MARK: Readings

    func receive(_ batch: ReadingBatch) {
        let scored = has(.ownerCutOff) ? nil : score(batch)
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
        let (moment, wall) = (moment, wall)
        owner?.takeCues(in: call, &models, now: moment, at: wall)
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
        let newest = age - (has(.storeLags) ? OracleWeather.lag : 0)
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
        if owner?.cues.isIdle == false { followCues() }
        noticeFaults()
        guard !isStoreAway else { return }
        if models.limits.isEmpty { use(ownersLimits) }
        if owner?.faults.isEmpty == false, let faults = owner?.faults {
            store.note(faults: faults)
            if !losesReply() { owner?.faults = [] }
        }
        let (isRound, moment, wall) = (age.isMultiple(of: 30), moment, wall)
        for end in owner?.search(&store, &models, isRound: isRound, now: moment, at: wall) ?? [] { hearAgain(end) }
        catchUp()
        if owner?.silences.isEmpty == false || owner?.silenceEnds.isEmpty == false { tellSilences() }
        guard age.isMultiple(of: Self.flushEvery) else { return }
        if owner?.slot.awaitsRows == true { warm() }
        let due = savesSeldom ? owner?.dueDevices(now: moment) : nil
        let rows = owner?.slot.takeChanged(atMost: .max, of: due) ?? []
        let unknown = store.flush(rows)
        if !unknown.isEmpty { owner?.slot.markChanged(unknown) }
    }

    private func followCues() {
        let (moment, wall) = (moment, wall)
        owner?.surveyCues(isStoreAway ? nil : store, &models, now: moment, at: wall)
        limits.situation = models.limits.situation
    }

    private func tellSilences() {
        let unknown = store.note(owner?.silences ?? [], ended: owner?.silenceEnds ?? [])
        guard !losesReply() else { return }
        owner?.silences = unknown
        owner?.silenceEnds.removeAll { end in !unknown.contains { $0.series == end.series } }
    }

    private func noticeSilences() {
        let (moment, wall, names) = (moment, wall, names)
        for silence in owner?.slot.takeSilences(moment, noticed: wall, atMost: .max, names: names) ?? [] {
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
        let (moment, wall, names) = (moment, wall, names)
        guard let limits = owner?.limits,
            var news = owner?.slot.takeFaults(moment, noticed: wall, limits: limits, names: names),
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

    // MARK: The live feed

    func publish(_ row: LiveReading) {
        for index in senders.indices where senders[index].core?.isSender == true {
            if !has(.feedDrops) || random.oneIn(2) { senders[index].rows.append((row, age)) }
        }
    }

    private func publish(turn: AnomalyEpisode) {
        for index in senders.indices where senders[index].core?.isSender == true && !has(.feedDrops) {
            senders[index].turns.append(turn)
        }
    }

    func altered(_ row: LiveReading) -> LiveReading { row }

    func tickSenders() {
        for index in senders.indices where senders[index].core != nil {
            runErrands(of: index)
            if !senders[index].rows.isEmpty { pollFeed(index) }
            if age >= senders[index].tickAt { give(.tick, to: index) }
        }
    }

    private func pollFeed(_ index: Int) {
        let (newest, moment, wall) = (age - (has(.feedLags) ? OracleWeather.lag : 0), moment, wall)
        let rows = senders[index].rows.prefix { $0.at <= newest }.map { altered($0.row) }
        senders[index].rows.removeFirst(rows.count)
        if !senders[index].turns.isEmpty { give(.turned(exchange(&senders[index].turns, with: [])), to: index) }
        if fault != .valuesUnread { senders[index].core?.note(rows, now: moment) }
        let news = senders[index].feed.take(rows, at: wall) + senders[index].feed.lasting
        let episodes = news.map { episode in
            !isStoreAway && episode.kind == .silence && senders[index].core?.isNew(episode) == true
                ? store.typed(episode) : episode
        }
        for episode in episodes { tell("feed \(index): \(words(episode))") }
        if !episodes.isEmpty { give(.heard(episodes), to: index) }
        let ends = senders[index].core?.ends(shownBy: rows, now: moment) ?? []
        for episode in ends { tell("rows \(index): \(words(episode))") }
        if !ends.isEmpty { give(.heard(ends), to: index) }
    }
}
