import Detection
package import Ports
package import Telemetry

/// What an owner has to pass on about its watched series.
package struct FaultNews: Hashable, Sendable {
    /// New faults, for the store.
    package var faults: [AnomalyEpisode] = []
    /// Rows for the live feed: the faults that last without readings. Each is repeated, so that a new sender learns it.
    package var rows: [LiveReading] = []
    /// Series that are quiet, or had a gap or an upload, each with the time after which the store may have readings that missed
    /// this owner.
    package var quiet: [Series: Instant] = [:]

    package var isEmpty: Bool { faults.isEmpty && rows.isEmpty && quiet.isEmpty }
}

/// A slot's faults that wait for `takeFaults`, and its timers.
struct FaultWatch: Hashable, Sendable {
    /// Maximum number of faults that wait in one slot.
    static let faultsMax = 10_000

    var news = FaultNews()
    /// When a timer may run out next.
    var dueAt = Moment(microseconds: .min)
    /// When the last round was made, which also repeats rows and counts the time without readings.
    var roundAt: Moment?
    var forecasts: [Forecast] = []

    /// - Returns: Whether the check is a round.
    mutating func beginCheck(_ now: Moment) -> Bool {
        let isRound = roundAt.map { now.microseconds(since: $0) >= SlotCore.roundEvery } ?? true
        if isRound { (roundAt, forecasts) = (now, []) }
        dueAt = (roundAt ?? now).advanced(byMicroseconds: SlotCore.roundEvery)
        return isRound
    }

    mutating func take(_ watched: SeriesState.Watched) {
        if let due = watched.due { dueAt = min(dueAt, due) }
        // The readings of a fault that finds no room are still marked, and alarms also come from those.
        news.faults += watched.faults.prefix(max(0, Self.faultsMax - news.faults.count))
    }
}

/// The devices' activity during one check of a slot. Each costs a scan of the device's series, so it is kept.
private struct Hearings {
    private let names: NameCatalogue
    private var known: [DeviceID: DeviceActivity] = [:]

    init(_ names: NameCatalogue) { self.names = names }

    mutating func of(_ device: DeviceID, in open: SlotCore.Open) -> DeviceActivity? {
        if known[device] == nil {
            known[device] = DeviceActivity(open.series.numbers(of: device), in: open.series, names: names)
        }
        return known[device]
    }
}

/// What the newest row of a quiet series says that the sender cannot learn from the store.
private struct QuietRow {
    let isBroken: Bool
    let isRepeated: Bool

    init(of state: SeriesState) {
        isBroken = state.verdict.result == .anomaly && state.limits.isBreached && !state.verdict.isLate
        // The store cannot show that a fault is over if the clock went back, or if the reading is unscored.
        let hidesEnd = !state.limits.isBreached && (state.isBehindStep || state.vigil?.isFound == true)
        // A value whose `for` still runs is stored as normal, but must keep a recovery from being told.
        let waits = state.limits.isBreached && !state.isAwaited
        let isTelling = isBroken || ((hidesEnd || waits) && !state.verdict.isLate && state.vigil?.silence == nil)
        // The fault of a saved state may be over, and would ring as a return.
        isRepeated = isTelling && state.vigil?.mayBeOutdated != true
    }
}

/// Finds the faults that no reading shows: a `for` that runs out, and a watched series that falls silent.
extension SlotCore {
    /// The time between two rounds, in microseconds.
    package static let roundEvery: Int64 = 20_000_000
    /// The shortest time between two checks of a slot's timers, in microseconds.
    private static let checkEvery: Int64 = 500_000

    /// Whether faults wait for `takeFaults`. A getter that is not `mutating` would copy the slot out of its array.
    package var hasFaults: Bool { mutating get { !faults.news.faults.isEmpty } }

    /// Makes the next `takeFaults` check all values again, as after a change of the limits.
    package mutating func checkLimitsAgain() { faults.dueAt = Moment(microseconds: .min) }

    /// Call this on every tick, after `takeSilences`. It is usually free.
    /// - Parameter limits: nil on a node to which no device sends. It runs no timers.
    package mutating func takeFaults(
        _ now: Moment, noticed: Instant, limits: LimitIndex?, names: NameCatalogue = NameCatalogue(),
        beside lookout: Lookout = Lookout()
    ) -> FaultNews {
        if holder == .me, faults.dueAt <= now, watch.caughtUpAt <= now, let limits, var open = takeOpen() {
            let sinceRound = faults.roundAt.map { watch.listened(from: $0, until: now) }
            let round = faults.beginCheck(now)
            var (silent, hearings) = (Set<DeviceID>(), Hearings(names))
            for number in open.series.indices {
                let name = open.series.series(at: number)
                let known = limits.limits(of: name)
                if round { open.series[at: number]?.countUnheard(min(sinceRound ?? 0, 2 * Self.roundEvery), now) }
                guard !known.isEmpty || UnguardedSilence.mayCount(of: number, in: &open.series) else { continue }
                if open.series[at: number]?.rests(as: name, by: names, now) == true { continue }
                if !lookout.isAhead(of: name) { check(name, known, limits, &open, &hearings, round, now, noticed) }
                if round { UploadReview.ask(about: name, in: &open, &faults.news, now) }
                if round, let forecast = open.series[at: number]?.forecast(for: name, known) {
                    faults.forecasts.append(forecast)
                }
                if round, !known.isEmpty, open.series[name]?.isSilenceNoticed == true { silent.insert(name.device) }
            }
            faults.news.rows += open.silentRows(of: silent.filter { !lookout.isAhead(of: $0) }, names)
            faults.news.rows.sort { $0.series < $1.series }
            faults.dueAt = max(faults.dueAt, now.advanced(byMicroseconds: Self.checkEvery))
            state = .open(open)
        }
        return exchange(&faults.news, with: FaultNews())
    }

    private mutating func check(
        _ name: Series, _ known: [AlarmLimit], _ limits: LimitIndex, _ open: inout Open, _ hearings: inout Hearings,
        _ isRound: Bool, _ now: Moment, _ noticed: Instant
    ) {
        if known.isEmpty, open.series[name].map({ UnguardedSilence.counts(of: $0, now) }) != true {
            open.series[name]?.keepVigil { ($0.silence, $0.rechecks) = (nil, []) }
            return
        }
        let isOutdated = limits.fittings.isOutdated(name, heardAt: open.series[name]?.lastHeard ?? noticed)
        guard let watched = open.series[name]?.hold(isOutdated ? [] : known, in: name, now, at: noticed),
            let state = open.series[name], let time = state.time
        else { return }
        faults.take(watched)
        let isQuiet = now.microseconds(since: state.heardAt) >= SeriesState.backlogGrace
        if isRound, isQuiet { faults.news.quiet[name] = MissedReadings.ask(about: &open.series[name], at: noticed) }
        if isRound, let after = state.recheckAfter { faults.news.quiet[name] = after }
        let row = QuietRow(of: state)
        // The row of a silent device would tell the feed that the device is back.
        if !state.isSilenceNoticed, !isOutdated, !watched.faults.isEmpty || (isRound && isQuiet && row.isRepeated),
            !state.isAwaited || (row.isBroken && state.isBehindStep)
                || hearings.of(name.device, in: open)?.mayBeSilent(at: noticed) != true
        {
            faults.news.rows.append(LiveReading(state, of: name, at: time, repeatedAt: noticed))
        }
        if let finding = state.vigil?.silence {
            if isRound { faults.news.rows.append(LiveReading(state, of: name, at: time, silentBecause: finding)) }
            return
        }
        guard !state.isSilenceNoticed, state.rhythm.isAwaited(isHistory: state.verdict.isLate) else { return }
        let due = watch.silentAt(
            heardAt: max(state.heardAt, state.vigil?.restedAt ?? state.heardAt), silentAfter: state.silentAfter,
            unheardFor: state.rhythm.unheardFor)
        guard due < now else { return faults.dueAt = min(faults.dueAt, due) }
        // Until the device has gone on without the series, it may be silent as a whole.
        guard let device = hearings.of(name.device, in: open),
            device.silentAfter == nil || device.instant.microseconds(since: state.lastHeard) > state.silentAfter
                || device.moment.microseconds(since: state.heardAt) > state.silentAfter
        else { return faults.dueAt = now }
        let finding = Finding.seriesSilence(usualInterval: state.rhythm.isKnown ? state.rhythm.usualInterval : 0)
        beginSilence(of: name, because: finding, in: &open, noticed)
    }

    mutating func beginSilence(of name: Series, because finding: Finding, in open: inout Open, _ noticed: Instant) {
        guard let state = open.series[name], let time = state.time, state.vigil?.silence == nil else { return }
        open.series[name]?.keepVigil { $0.silence = finding }
        faults.news.faults.append(
            AnomalyEpisode(silenceOf: name, value: state.value, from: time, noticed: noticed, finding: finding))
        faults.news.rows.append(LiveReading(state, of: name, at: time, silentBecause: finding))
    }
}

extension SlotCore.Open {
    /// The rows that say that devices are silent as a whole.
    fileprivate func silentRows(of devices: Set<DeviceID>, _ names: NameCatalogue) -> [LiveReading] {
        devices.flatMap { device in
            series.metrics(of: device).compactMap { series.silentRow(of: Series(device: device, metric: $0), names) }
        }
    }
}

extension SeriesStates {
    /// - Parameter finding: Replaces that of the verdict, and becomes that of the silence's alarm.
    package func silentRow(of series: Series, _ names: NameCatalogue, because finding: Finding? = nil) -> LiveReading? {
        guard let state = self[series], let time = state.time else { return nil }
        var row = LiveReading(state, of: series, at: time, isSilent: true)
        if let finding { row.metric.verdict = state.verdict.with(finding) }
        // The last value of an ended series must not bring its alarm back.
        if names.hasEnded(series, heardAt: state.heardForEnd) { row.metric.verdict.isLate = true }
        return row
    }
}

extension SeriesState {
    /// The time without readings is stored in steps of this many microseconds.
    private static let unheardStep: Int64 = 600_000_000

    /// Whether the series has ended. If it is taken up again, it gets its full time to report.
    fileprivate mutating func rests(as name: Series, by names: NameCatalogue, _ now: Moment) -> Bool {
        if hasVigil, vigil?.hasOutlivedEnd == true, !names.hasEnded(name, heardAt: lastHeard) {
            keepVigil { $0.hasOutlivedEnd = false }
        }
        guard names.hasEnded(name, heardAt: heardForEnd) else { return false }
        keepVigil { ($0.silence, $0.restedAt) = (nil, now) }
        rhythm.unheardFor = 0
        return true
    }

    fileprivate mutating func countUnheard(_ listened: Int64, _ now: Moment) {
        let old = rhythm.unheardFor
        guard now.microseconds(since: heardAt) >= SlotCore.roundEvery, old < silentAfter else { return }
        rhythm.unheardFor = min(silentAfter, old + listened)
        if rhythm.unheardFor / Self.unheardStep > old / Self.unheardStep { unsaved.noteNews() }
    }
}
