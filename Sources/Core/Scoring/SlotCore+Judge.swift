package import Detection
package import Ports
package import Telemetry

/// Scores readings in an open slot and caches the verdicts for retries.
extension SlotCore {
    /// The short way of the event `score` for an open slot, which saves a fleet an allocation or two per reading.
    /// - Parameter awaitsModels: Stops before the first row that needs a model which is about to be stored.
    /// - Returns: The silences that ended; nil if the slot is not open, and then nothing was done.
    package mutating func scoreIfOpen(
        _ call: ScoreCall, _ part: ScoreCall.Part, now: Moment, models: inout ModelRegistry,
        awaitsModels: Bool = false, reply: (Verdict) -> Void
    ) -> [SilenceEnd]? {
        guard var open = takeOpen() else { return nil }
        open.quietSince = nil
        let ended = judge(call, part, &open, now, &models, awaitsModels, reply)
        // A tick would start the panels at a point of the history that depends on the machine's speed.
        if !call.history.isEmpty { open.beginWaitingPanels(now) }
        contents.open = open
        return ended
    }

    /// Leaves the slot cold until the caller puts the state back, so that its dictionaries are changed in place.
    mutating func takeOpen() -> Open? { contents.open.take() }

    private mutating func judge(
        _ call: ScoreCall, _ part: ScoreCall.Part, _ open: inout Open, _ now: Moment, _ models: inout ModelRegistry,
        _ awaitsModels: Bool, _ reply: (Verdict) -> Void
    ) -> [SilenceEnd] {
        var given = open.replies.take(of: call.origin, for: part)
        var ended: [SilenceEnd] = []
        // The cache is usually empty because most calls are not retries. It and the call are both in log order.
        let (knownCount, asker) = (given.count, CallOrigin(writer: call.writer, call: call.number))
        var (next, row) = (0, ContextRow())
        for index in part.readings {
            let position = call.positions[index]
            while next < knownCount, given[next].position < position { next += 1 }
            if awaitsModels, !models.awaited.isEmpty, next == knownCount || given[next].position != position,
                call.beginsAwaitedRow(at: index, models)
            {
                break
            }
            if index >= row.end, !open.seats.isEmpty {
                row = open.row(from: index, of: call, before: part.readings.upperBound, &models)
            }
            let reading = call[index]
            if next < knownCount, let told = given[next..<knownCount].index(of: reading, at: position, call.writer) {
                reply(given[told].verdict)
                given[told].asker = given[told].asker.following(asker)
                continue
            }
            var arrival = SeriesState.Arrival(
                time: reading.time, value: reading.value, receivedAt: call.receivedAt[index],
                isHistory: call.isHistory(index), arrivedAt: call.arrivedAt)
            arrival.isCorrection = call.replacements.contains(index)
            let verdict = judge(reading, arrival, &open, &models, &ended, now, row)
            if arrival.isCorrection { Replacement(reading, verdict).apply(to: &open, &faults, models) }
            reply(verdict)
            given.append(CachedVerdict(position: position, reading: reading, verdict: verdict, asker: asker))
        }
        // Two processes with copies of one log may interleave calls. With one process the cache is already sorted.
        if knownCount > 0, given.indices.dropFirst().contains(where: { given[$0 - 1].position > given[$0].position }) {
            given.sort { $0.position < $1.position }
        }
        open.replies.keep(given, of: call.origin, at: now)
        return ended
    }

    mutating func judge(
        _ reading: Reading, _ arrival: SeriesState.Arrival, _ open: inout Open, _ models: inout ModelRegistry,
        _ ended: inout [SilenceEnd], _ now: Moment, _ row: ContextRow = ContextRow()
    ) -> Verdict {
        let series = reading.series
        if !tombstones.isEmpty, let deleted = tombstones[series.device], arrival.receivedAt <= deleted {
            var stranger = SeriesState()
            return stranger.judge(arrival, of: series, &models, now: now).verdict
        }
        if !open.cancelled.isEmpty, let end = open.cancelled.end(by: reading) { ended.append(end) }
        let known = open.series.number(of: series)
        if known.flatMap({ open.series[at: $0]?.isSurelyHeard(by: arrival) }) != true {
            ended += open.endSilence(of: series, by: arrival, now)
        }
        let number = known ?? open.series.append(SeriesState(), for: series)
        if known == nil, open.rowsAskedAt != nil { open.series[at: number]?.isAwaited = true }
        guard let judged = open.series[at: number]?.judge(arrival, of: series, &models, now: now) else {
            return .unscored
        }
        if judged.isReplacement { return Replacement(reading, judged.verdict).apply(to: &open, &faults, models) }
        let verdict = judged.isNewest ? open.judgeTogether(reading, judged, row) : judged.verdict
        if !judged.watched.isEmpty { faults.take(open.settled(judged.watched, after: verdict, row)) }
        let isUnpolled = verdict.isLate ? !arrival.isHistory : arrival.lag > ReadingBatch.historyAge
        if isUnpolled { faults.take(LateUpload.records(of: arrival, of: series, verdict, in: &open, &models)) }
        return verdict
    }

    /// Records a tombstone, which blocks readings received before it, and removes the device's state from `open`.
    /// - Parameter isNews: Also reset series that reported after the deletion. A repeated tombstone resets nothing.
    mutating func bury(_ tombstone: Tombstone, in open: inout Open, isNews: Bool = false) {
        let isNew = isNews && !knows(tombstone)
        remember(tombstone)
        if isNew { faults.news.faults.removeAll { $0.series.device == tombstone.device } }
        open.forget(tombstone.device, at: tombstone.time, isNews: isNew)
    }

    private mutating func remember(_ tombstone: Tombstone) {
        let known = tombstones[tombstone.device]
        if known == nil, tombstones.count >= Self.tombstonesMax,
            let oldest = tombstones.min(by: { ($0.value, $0.key) < ($1.value, $1.key) })
        {
            guard oldest.value < tombstone.time else { return }
            tombstones[oldest.key] = nil
        }
        tombstones[tombstone.device] = max(known ?? tombstone.time, tombstone.time)
    }

    /// Whether the slot already has this tombstone, or a later one for the device.
    package func knows(_ tombstone: Tombstone) -> Bool {
        tombstones[tombstone.device].map { $0 >= tombstone.time } ?? false
    }

    mutating func forget(_ tombstone: Tombstone, isNews: Bool) {
        switch state {
        case .cold: remember(tombstone)
        case .open(var open):
            state = .cold
            bury(tombstone, in: &open, isNews: isNews)
            state = .open(open)
        case .warming(var warming):
            state = .cold
            bury(tombstone, in: &warming.open, isNews: isNews)
            state = .warming(warming)
        case .sealed(var sealed):
            state = .cold
            bury(tombstone, in: &sealed.open, isNews: isNews)
            state = .sealed(sealed)
        }
    }
}
