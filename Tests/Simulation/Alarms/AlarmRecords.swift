import Alerting
import Core
import Ports
import Telemetry

/// A store in memory that follows the SQL of the real ones, and the queries that the alerting role makes of it.
struct AlarmRecords {
    struct Row {
        let time: Instant
        let value: Double
        let verdict: Verdict
    }

    /// Each series' readings in the order of their times.
    private(set) var readings: [Series: [Row]] = [:]
    private(set) var latest: [Series: LatestRow] = [:]
    private(set) var silences: [Silence] = []
    private var faults: [(episode: AnomalyEpisode, isTaken: Bool)] = []
    var alarms: [AlertID: Alarm] = [:]
    private(set) var deliveries: [AlertDelivery] = []
    /// The alarms that were ever shelved.
    private var shelved: [AlertID] = []
    var mutes: [Mute] = []
    var work: [Shelving] = []
    var unscored: [Series: ClosedRange<Instant>] = [:]
    var backdated: [BackdatedReading] = []
    private var clock = LogClock()
    private(set) var firstSeen: [Series: Instant] = [:]

    // MARK: Writing

    mutating func commit(_ batch: ScoredBatch, at wall: Instant) {
        backdated += clock.take(batch)
        for index in 0..<batch.readings.count {
            let reading = batch.readings[index]
            if firstSeen[reading.series] == nil { firstSeen[reading.series] = wall }
            add(Row(time: reading.time, value: reading.value, verdict: batch.verdicts[index]), to: reading.series)
            guard batch.awaitsOwner(index) else { continue }
            let span = unscored[reading.series] ?? reading.time...reading.time
            unscored[reading.series] = min(span.lowerBound, reading.time)...max(span.upperBound, reading.time)
        }
    }

    mutating func commit(_ reading: Reading, _ verdict: Verdict, at wall: Instant) {
        commit(ScoredBatch(reading, verdict, at: wall), at: wall)
    }

    private mutating func add(_ row: Row, to series: Series) {
        let place = readings[series]?.lastIndex { $0.time <= row.time }.map { $0 + 1 } ?? 0
        readings[series, default: []].insert(row, at: place)
    }

    /// - Returns: The rows of unknown series.
    mutating func flush(_ rows: [LatestRow]) -> [LatestRow] {
        for row in rows where readings[row.series] != nil {
            let old = latest[row.series]
            if let old, old.age.isNewer(than: row.age), old.time > row.replacesThrough ?? .distantPast { continue }
            latest[row.series] = row
        }
        return rows.filter { readings[$0.series] == nil }
    }

    /// - Returns: The silences of unknown series.
    mutating func note(_ begun: [Silence], ended: [SilenceEnd]) -> [Silence] {
        for one in begun where readings[one.series] != nil {
            silences.removeAll { $0.series == one.series && $0.start == one.start && $0.end == $0.start }
            if !silences.contains(where: { $0.series == one.series && $0.start == one.start }) { silences.append(one) }
        }
        for end in ended.sorted(by: { $0.end < $1.end }) {
            for (index, old) in silences.enumerated()
            where old.series == end.series && old.start == end.start && old.end ?? old.start == old.start {
                silences[index] = Silence(
                    series: old.series, start: old.start, noticed: old.noticed, end: end.end, value: old.value,
                    usualInterval: old.usualInterval, cause: old.cause, heard: old.heard)
            }
        }
        return begun.filter { readings[$0.series] == nil }
    }

    mutating func note(faults new: [AnomalyEpisode]) {
        for fault in new {
            if let index = faults.firstIndex(where: { $0.episode.id == fault.id }) {
                let end = [faults[index].episode.provenEnd, fault.provenEnd].compactMap(\.self).min()
                if end != faults[index].episode.provenEnd { faults[index].isTaken = false }
                let old = faults[index].episode
                let isEarlier =
                    old.provenEnd == nil && fault.limitSince ?? .distantFuture < old.limitSince ?? .distantPast
                if fault.score > old.score || (fault.score == old.score && isEarlier) { faults[index] = (fault, false) }
                faults[index].episode.provenEnd = end
                if fault.provenEnd != nil, fault.model == faults[index].episode.model,
                    fault.limitSince != faults[index].episode.limitSince
                {
                    (faults[index].episode.limitSince, faults[index].isTaken) = (fault.limitSince, false)
                }
            } else {
                faults.append((fault, false))
            }
        }
    }

    mutating func markTaken(_ taken: [AnomalyEpisode]) {
        for one in taken {
            for index in faults.indices
            where faults[index].episode.id == one.id && faults[index].episode.provenEnd == one.provenEnd {
                let isRevised = faults[index].episode.limitSince != one.limitSince
                if faults[index].episode.score <= one.score, !isRevised { faults[index].isTaken = true }
            }
        }
    }

    mutating func record(_ change: AlertChange) -> Set<AlertDelivery.Key> {
        for var alert in change.alerts {
            (alert.episode.types, alert.episode.provenEnd) = ([], nil)
            alert.episode.hasSeveralReadings = false
            var alarm = alarms[alert.id] ?? Alarm(alert)
            alarm.alert = alarm.alert.joined(with: alert)
            alarms[alert.id] = alarm
        }
        var fresh: Set<AlertDelivery.Key> = []
        for new in change.deliveries {
            if let index = deliveries.lastIndex(where: { $0.key == new.key }) {
                var old = deliveries[index]
                guard old.state == .pending, old.attempts <= new.attempts || new.state == .delivered else { continue }
                (old.state, old.attempts, old.next) = (new.state, new.attempts, new.next)
                (old.tried, old.trouble) = (new.tried, new.trouble)
                deliveries[index] = old
            } else if !change.known.contains(new.key) {
                fresh.insert(new.key)
                deliveries.append(new)
                guard new.key.event.number != nil else { continue }
                let old = new.created.advanced(byMicroseconds: -AlertRetention.supersededKept)
                deliveries.removeAll {
                    $0.created < old && $0.state != .pending && $0.key.event.number != nil
                        && $0.key.alert == new.key.alert && $0.key.target == new.key.target
                }
            }
        }
        return fresh
    }

    /// Like a real node, it gives the act to each row of the listed alarm.
    /// - Returns: false if the act is refused.
    mutating func act(_ given: AlarmAct, on shown: Alarm) -> Bool {
        var act = given
        act.shown = shown.twins.isEmpty ? nil : shown.alert
        for id in [shown.id] + shown.twins {
            guard case .done(let changed) = alarms[id]?.after(act) else { return false }
            alarms[id] = changed
            if changed.shelved != nil, !shelved.contains(id) { shelved.append(id) }
        }
        return true
    }

    mutating func delete(_ device: DeviceID) {
        for series in readings.keys where series.device == device {
            (readings[series], latest[series], firstSeen[series]) = (nil, nil, nil)
        }
        silences.removeAll { $0.series.device == device }
        faults.removeAll { $0.episode.series.device == device }
    }

    /// A retired device's saved state is hidden, and nobody lists its series.
    mutating func retire(_ device: DeviceID, at time: Instant) {
        for series in readings.keys where series.device == device { (latest[series], firstSeen[series]) = (nil, nil) }
        _ = note(
            [],
            ended: silences.filter { $0.series.device == device }.map {
                SilenceEnd(series: $0.series, start: $0.start, end: time)
            })
    }

    mutating func unshelve(_ device: DeviceID) {
        for id in shelved where alarms[id]?.alert.episode.series.device == device {
            alarms[id]?.shelved = nil
            alarms[id]?.shelvedUntil = nil
        }
    }

    // MARK: Reading

    /// Those of alarms, and of planned work.
    func shelvings(at now: Instant) -> [Shelving] {
        guard !work.isEmpty || !shelved.isEmpty else { return [] }
        return work.filter { $0.since <= now && now < $0.until }
            + shelved.compactMap { id -> Shelving? in
                guard let alarm = alarms[id], let since = alarm.shelvedAt, let until = alarm.shelvedUntil, now < until
                else { return nil }
                return Shelving(device: alarm.alert.episode.series.device, since: since, until: until)
            }
    }

    func history(of series: Series, from: Instant, limit: Int = SlotCore.pointsMax) -> [HistoryPoint] {
        rows(of: series, from: from).prefix(limit).map {
            HistoryPoint(time: $0.time, value: $0.value, score: $0.verdict.score, result: $0.verdict.result)
        }
    }

    func faults(of series: Series) -> [AnomalyEpisode] {
        faults.map(\.episode).filter { $0.series == series }.map(withEnd)
    }

    private func rows(of series: Series, from: Instant) -> ArraySlice<Row> {
        let rows = readings[series] ?? []
        return rows[(rows.lastIndex { $0.time < from }.map { $0 + 1 } ?? 0)...]
    }

    func look(_ request: AlertPoll.Request, _ settings: AlertSettings, at now: Instant) -> AlertPoll {
        var look = AlertPoll(request)
        (look.mutes, look.shelvings) = (mutes, shelvings(at: now))
        let age = request.isFull ? ReadingBatch.bufferedAgeMax : AlertPoll.justEndedFor
        let ended = work.filter { (0...age).contains(now.microseconds(since: $0.until)) }
        if request.isFull { look.furtherShelvings = ended } else { look.shelvings += ended }
        look.faults = faults.filter { !$0.isTaken }.map { withEnd($0.episode) }
        let since = now.advanced(byMicroseconds: -2 * Alert.offDelayMax)
        look.handled = alarms.values.filter {
            ($0.acknowledgement != nil || $0.shelved != nil) && $0.alert.episode.end ?? since >= since
        }
        .sorted { $0.id < $1.id }
        guard request.isFull else { return look }
        look.alerts = alarms.values.map(\.alert).filter {
            $0.episode.end ?? .distantFuture >= request.alertsFrom || (request.isFirst && lacksEnd($0.id))
        }
        if let query = request.doubted.query {
            let old = alarms.values.map(\.alert).filter {
                $0.episode.start < query.to && $0.episode.end ?? .distantFuture >= query.from
            }
            look.alerts += request.doubted.former(among: old, besides: look.alerts)
        }
        look.alerts.sort { $0.id < $1.id }
        let ids = Set(look.alerts.map(\.id) + request.unsettled)
        look.told = deliveries.filter { ids.contains($0.key.alert) }
        let oldest = now.advanced(byMicroseconds: -settings.limits.givenUpAfter)
        look.deliveries = deliveries.filter { one in
            one.state == .pending && (one.created > oldest || (one.isUndated && look.needsUndated))
                && settings.targets.contains { $0.id == one.key.target }
        }
        var query = AnomalyQuery(from: request.from, to: request.to, limit: .max)
        query.lateFrom = now.advanced(byMicroseconds: -ReadingBatch.historyAge)
        let ever = AnomalyQuery(from: request.from, to: .distantFuture, limit: .max)
        look.episodes = episodes(of: .anomaly, query, at: now) + episodes(of: .silence, ever, at: now).map(typed)
        for one in request.followed + look.unknownIncidents {
            look.followed[one.alert] = episodes(of: one.cause, one.query, at: now)
        }
        return look
    }

    private func lacksEnd(_ id: AlertID) -> Bool {
        Dictionary(grouping: deliveries.filter { $0.key.alert == id && $0.state == .delivered }, by: \.key.target)
            .values
            .contains { $0.max { $0.created < $1.created }?.key.event.isEnd == false }
    }

    func typed(_ episode: AnomalyEpisode) -> AnomalyEpisode {
        guard episode.metrics == nil else { return episode }
        var typed = episode
        typed.types = readings.keys.filter { $0.device == episode.series.device }.map(\.metric).sorted()
        return typed
    }

    private func episodes(of kind: AnomalyEpisode.Kind, _ query: AnomalyQuery, at now: Instant) -> [AnomalyEpisode] {
        func covers(_ series: Series) -> Bool {
            query.device ?? series.device == series.device && query.metric ?? series.metric == series.metric
                && query.among?.devices.contains(series.device) != false
        }
        let found =
            kind == .silence
            ? silences.filter { covers($0.series) && $0.start < query.to && $0.end ?? .distantFuture >= query.from }
                .map { $0.episode(at: now) }
            : readings.keys.filter(covers).sorted().flatMap { AnomalyEpisode.episodes(of: anomalies(of: $0, query)) }
        let begun = faults.lazy.map(\.episode).filter { $0.start >= query.from && $0.start < query.to }
        return found + begun.filter { $0.kind == kind && covers($0.series) }.map(withEnd)
    }

    private func anomalies(of series: Series, _ query: AnomalyQuery) -> [AnomalyRow] {
        var (found, normal) = ([AnomalyRow](), Instant?.none)
        for row in rows(of: series, from: query.from).reversed() {
            let verdict = row.verdict
            if verdict.result == .normal { normal = row.time }
            guard verdict.result == .anomaly, row.time < query.to,
                query.device != nil || row.time >= query.lateFrom || !verdict.isLate
            else { continue }
            found.append(
                AnomalyRow(
                    series: series, time: row.time, value: row.value, score: verdict.score, model: verdict.model,
                    normalAfter: normal, reason: verdict.reason))
        }
        return found
    }

    private func withEnd(_ fault: AnomalyEpisode) -> AnomalyEpisode {
        let end = rows(of: fault.series, from: fault.lastsThrough.advanced(byMicroseconds: 1)).first {
            fault.kind == .silence || $0.verdict.result == .normal || $0.verdict.result == .learning
        }
        var ended = fault
        ended.end = fault.provenEnd ?? end?.time
        return ended
    }
}
