package import Ports
package import Telemetry

/// Detects devices that stopped reporting. A device has one silence, timed by its series with the shortest timeout.
extension SlotCore {
    /// Returns the devices that fell silent since the last call, sorted by name. Each silence is returned once.
    ///
    /// Call this on every tick, several times a second. It is usually free, because the slot is scanned only when a
    /// device may be silent, and once a minute.
    /// - Parameters:
    ///   - noticed: The current wall-clock time.
    ///   - limit: Maximum number of results. Later calls return the rest.
    package mutating func takeSilences(
        _ now: Moment, noticed: Instant, atMost limit: Int, names: NameCatalogue = NameCatalogue(),
        beside lookout: Lookout = Lookout()
    ) -> [Silence] {
        // If the ring names another owner, the readings may be going there.
        guard holder == .me, case .open = state, watch.look(now, under: names), limit > 0 else { return [] }
        guard var open = takeOpen() else { return [] }
        defer { state = .open(open) }
        var next = watch.giveHoldings(of: names, to: &open.series, now)
        var silent: [DeviceActivity] = []
        for device in open.series.chains {
            guard let heard = open.hearing(of: device), !lookout.isAhead(of: heard.series.device),
                let end = open.silentAt(heard, by: watch, names, now)
            else { continue }
            if end < now { silent.append(heard) } else { next = min(next ?? end, end) }
        }
        silent.sort { $0.series < $1.series }
        watch.wait(until: silent.count > limit ? now : next, now)
        return silent.prefix(limit).map { heard in
            open.markSilent(heard.series.device)
            return heard.silence(noticed: noticed, cause: .pause)
        }
    }

    /// Starts the silence of a device that is reported offline. That of a single series goes to `takeFaults`.
    /// - Returns: nil if the report must be repeated, and no silence if the device is unknown, silent or heard since.
    package mutating func take(_ report: OfflineReport, noticed: Instant) -> [Silence]? {
        guard holder == .me, case .open(var open) = state else { return nil }
        if let metric = report.metric {
            let name = Series(device: report.device, metric: metric)
            let lastHeard = open.series[name]?.lastHeard ?? .distantPast
            if let after = report.after, lastHeard < after { return nil }
            guard lastHeard <= report.after ?? report.time else { return [] }
            state = .cold
            beginSilence(of: name, because: .expired(isOfSeries: true), in: &open, noticed)
            state = .open(open)
            return []
        }
        let heard = open.hearing(of: report.device)
        if let after = report.after, (heard?.instant ?? .distantPast) < after { return nil }
        guard let heard, !heard.isSilenceNoticed, heard.instant <= report.time else { return [] }
        state = .cold
        open.markSilent(report.device)
        state = .open(open)
        return [heard.silence(noticed: noticed, cause: report.cause)]
    }
}

/// A device's last activity across all its series, and its silence timeout.
struct DeviceActivity {
    /// The device's first series by name, which identifies the silence.
    let series: Series
    /// The newest value of `series`.
    let value: Double
    /// The newest timestamp in any series, by the device's clock.
    let time: Instant
    /// The latest receive time.
    let instant: Instant
    /// The latest arrival on the owner's monotonic clock.
    let moment: Moment
    let isSilenceNoticed: Bool
    private(set) var unheardFor = Int64.max
    /// The silence timeout, or nil until a rhythm is known.
    let silentAfter: Int64?
    /// The usual interval of the series with the shortest timeout.
    let usualInterval: Int64

    /// - Parameter numbers: Those of one device's series in `states`.
    /// - Parameter names: Leaves out the series that have ended.
    /// - Returns: nil if no series has a reading.
    init?(_ numbers: SeriesStates.Chain, in states: SeriesStates, names: NameCatalogue? = nil) {
        var first: (series: Series, value: Double)?
        var (time, instant, moment) = (Instant.distantPast, Instant.distantPast, Moment(microseconds: .min))
        var isSilenceNoticed = false
        var rhythms: [(lastHeard: Instant, rhythm: Rhythm)] = []
        for number in numbers {
            guard let sign = states[at: number]?.signOfLife else { continue }
            let (series, rhythm) = (states.series(at: number), sign.rhythm)
            if let names, let heard = states[at: number]?.heardForEnd, names.hasEnded(series, heardAt: heard) {
                continue
            }
            if first.map({ series < $0.series }) ?? true { first = (series, sign.value) }
            (time, instant, moment) = (max(time, sign.time), max(instant, sign.lastHeard), max(moment, sign.heardAt))
            isSilenceNoticed = isSilenceNoticed || sign.isSilenceNoticed
            // A series stops counting at its own timeout.
            unheardFor = min(unheardFor, rhythm.unheardFor < rhythm.silentAfter ? rhythm.unheardFor : .max)
            if rhythm.isKnown { rhythms.append((sign.lastHeard, rhythm)) }
        }
        guard let first else { return nil }
        (series, value) = first
        (self.time, self.instant, self.moment, self.isSilenceNoticed) = (time, instant, moment, isSilenceNoticed)
        let due = Rhythm.dueFirst(of: rhythms, last: instant)
        silentAfter = due?.silentAfter
        usualInterval = due?.usualInterval ?? 0
    }

    /// Whether an earlier owner may have reported the device as silent. A time in the future tells nothing.
    func mayBeSilent(at now: Instant) -> Bool {
        silentAfter.map { unheardFor >= $0 || now.microseconds(since: instant).magnitude > $0 } ?? false
    }

    func silence(noticed: Instant, cause: Silence.Cause) -> Silence {
        Silence(
            series: series, start: time, noticed: noticed, end: nil, value: value, usualInterval: usualInterval,
            cause: cause, heard: instant)
    }
}

extension SeriesState {
    /// The part of a state that a search for silences reads. A copy of the whole would fetch the detector from memory.
    fileprivate typealias SignOfLife = (
        time: Instant, value: Double, lastHeard: Instant, heardAt: Moment, isSilenceNoticed: Bool, rhythm: Rhythm
    )

    fileprivate var signOfLife: SignOfLife? {
        guard let time else { return nil }
        return (time, value, lastHeard, heardAt, isSilenceNoticed, rhythm)
    }
}

extension Rhythm {
    /// Returns the rhythm with the shortest silence timeout among a device's series. Series that were already silent at
    /// the device's last activity are ignored, since the device carried on without them.
    /// - Parameter series: The last receive time and rhythm of each series.
    /// - Returns: nil while no rhythm is known.
    package static func dueFirst(of series: [(lastHeard: Instant, rhythm: Rhythm)]) -> Rhythm? {
        dueFirst(of: series, last: series.lazy.map(\.lastHeard).max() ?? .epoch)
    }

    fileprivate static func dueFirst(of series: [(lastHeard: Instant, rhythm: Rhythm)], last: Instant) -> Rhythm? {
        series.lazy.filter { $0.rhythm.isKnown && last.microseconds(since: $0.lastHeard) <= $0.rhythm.silentAfter }
            .map(\.rhythm).min { $0.silentAfter < $1.silentAfter }
    }
}

extension SlotCore.Open {
    func hearing(of device: DeviceID) -> DeviceActivity? { hearing(of: series.numbers(of: device)) }

    fileprivate func hearing(of device: SeriesStates.Chain) -> DeviceActivity? { DeviceActivity(device, in: series) }

    /// When a device counts as silent; nil if it is known to be, or no reading is expected.
    fileprivate mutating func silentAt(
        _ heard: DeviceActivity, by watch: SilenceWatch, _ names: NameCatalogue, _ now: Moment
    ) -> Moment? {
        func end(_ one: DeviceActivity) -> Moment? {
            one.silentAfter.map { watch.silentAt(heardAt: one.moment, silentAfter: $0, unheardFor: one.unheardFor) }
        }
        if !heard.isSilenceNoticed, case let first = end(heard), first ?? now >= now { return first }
        let expected = DeviceActivity(series.numbers(of: heard.series.device), in: series, names: names)
        if expected == nil { markBack(heard.series.device, now) }
        return heard.isSilenceNoticed ? nil : expected.flatMap(end)
    }

    mutating func markSilent(_ device: DeviceID) {
        witnesses[device] = nil
        cancelled.forget(device)
        for number in series.numbers(of: device) { series[at: number]?.isSilenceNoticed = true }
    }

    /// Gives each series of a device that is back its full time to report again.
    private mutating func markBack(_ device: DeviceID, _ now: Moment) {
        for number in series.numbers(of: device) {
            // The `for` of a held value runs on.
            if let state = series[at: number], state.limits.isBreached {
                let held = min(max(0, now.microseconds(since: state.heardAt)), AlarmLimit.patienceMax)
                series[at: number]?.keepVigil { $0.heldFor = min($0.heldFor, AlarmLimit.patienceMax) + held }
            }
            series[at: number]?.isSilenceNoticed = false
            series[at: number]?.heardAt = now
            series[at: number]?.isResumed = true
            series[at: number]?.rhythm.unheardFor = 0
        }
    }

    /// Ends a device's silence when a reading of any of its metrics arrives.
    /// - Returns: The ends of silences that this owner reported, or that a previous owner may have reported.
    mutating func endSilence(of name: Series, by reading: SeriesState.Arrival, _ now: Moment) -> [SilenceEnd] {
        let known = series[name]
        guard known?.isHeard(by: reading) ?? !reading.isHistory else { return [] }
        let isAwaited = known?.isAwaited ?? false
        var ended: [SilenceEnd] = []
        if !isWitnessed(name.device, before: reading.receivedAt), let heard = hearing(of: name.device) {
            let pause = reading.receivedAt.microseconds(since: heard.instant)
            // The first reading of a series may be an old one replayed from a log.
            let counts = known != nil || pause > 0
            let longest = isAwaited ? SeriesState.noticedMin : heard.silentAfter ?? .max
            // A clock that went back hides the pause in which an earlier owner has reported the silence.
            let isHidden = isAwaited && known?.wasHeardBeforeClockStep(reading) == true
            if counts, heard.isSilenceNoticed || pause > longest || isHidden {
                ended.append(SilenceEnd(series: heard.series, start: heard.time, end: max(reading.time, heard.time)))
                cancelled.note(heard, endedBy: reading)
                if heard.isSilenceNoticed { markBack(name.device, now) }
            }
            if counts || !heard.isSilenceNoticed, series.numbers(of: name.device).isLonger(than: Self.scannedMax) {
                witnesses[name.device] = name
            }
        }
        // Release 0.1 stored silences per series, so end that one too.
        if isAwaited, let time = known?.time, ended.first?.series != name || ended.first?.start != time {
            ended.append(SilenceEnd(series: name, start: time, end: max(reading.time, time)))
        }
        return ended
    }

    /// A device with more metrics gets a witness. Without one, each of its readings would scan all its series.
    private static let scannedMax = 16

    /// Whether one series shows that the device was heard too shortly before `time` for any silence.
    private func isWitnessed(_ device: DeviceID, before time: Instant) -> Bool {
        guard let heard = witnesses[device].flatMap({ series[$0]?.lastHeard }) else { return false }
        return time.microseconds(since: heard) <= SeriesState.noticedMin
    }

    /// Compares two states of each device. The newer one ends any silence that may have begun after the older one.
    func silenceEnds(meeting state: SlotState) -> Set<SilenceEnd> {
        var ended: Set<SilenceEnd> = []
        let theirs = SeriesStates(state.series)
        for device in theirs.chains {
            guard let other = DeviceActivity(device, in: theirs), let mine = hearing(of: other.series.device),
                mine.time != other.time
            else { continue }
            let (older, newer) = mine.time < other.time ? (mine, other) : (other, mine)
            guard older.isSilenceNoticed || newer.instant.microseconds(since: older.instant) > older.silentAfter ?? .max
            else { continue }
            ended.insert(SilenceEnd(series: older.series, start: older.time, end: newer.time))
        }
        return ended
    }
}

extension SilenceEnd {
    /// Compares two states of a series. The newer one ends any silence that may have begun after the older one.
    init?(of series: Series, between one: SeriesState, and other: SeriesState) {
        guard let time = one.time, let otherTime = other.time, time != otherTime else { return nil }
        let (older, newer) = time < otherTime ? (one, other) : (other, one)
        guard older.isSilenceNoticed || older.mayBeSilent(at: newer.lastHeard) else { return nil }
        self.init(series: series, start: min(time, otherTime), end: max(time, otherTime))
    }
}
