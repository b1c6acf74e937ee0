import Detection
import Telemetry

/// Scores readings in an open slot and caches the verdicts for retries.
extension SlotCore {
    func judge(
        _ call: ScoreCall, _ part: ScoreCall.Part, _ open: inout Open, _ now: Moment, _ models: inout ModelRegistry
    ) -> (verdicts: [Verdict], ended: [SilenceEnd]) {
        // The origin has moved past earlier positions, so drop their cached verdicts.
        var given = open.replies[call.origin]?.verdicts ?? []
        given.removeAll { $0.position < part.start }
        var verdicts: [Verdict] = []
        var ended: [SilenceEnd] = []
        verdicts.reserveCapacity(part.readings.count)
        // The cache is usually empty because most calls are not retries. It and the call are both in log order.
        let known = given
        let asker = CallOrigin(writer: call.writer, call: call.number)
        var next = 0
        for index in part.readings {
            let position = call.positions[index]
            let reading = Reading(
                series: call.series[Int(call.seriesIndices[index])], time: call.times[index], value: call.values[index])
            while next < known.count, known[next].position < position { next += 1 }
            // Prefer the verdict sent to this process run of the origin over one sent to another run.
            var told: Int?
            var same = next
            while same < known.count, known[same].position == position {
                let isOwn = known[same].asker.writer == call.writer
                if known[same].reading == reading, told == nil || isOwn { told = same }
                same += 1
            }
            if let told {
                verdicts.append(known[told].verdict)
                given[told].asker = known[told].asker.following(asker)
                continue
            }
            let arrival = SeriesState.Arrival(
                time: reading.time, value: reading.value, receivedAt: call.receivedAt[index],
                isHistory: call.isHistory(index))
            let verdict = judge(reading, arrival, &open, &models, &ended, now)
            verdicts.append(verdict)
            given.append(CachedVerdict(position: position, reading: reading, verdict: verdict, asker: asker))
        }
        // Two processes with copies of one log may interleave calls. With one process the cache is already sorted.
        if zip(given, given.dropFirst()).contains(where: { $0.position > $1.position }) {
            given.sort { $0.position < $1.position }
        }
        open.replies[call.origin] = Replies(givenAt: now, verdicts: given)
        return (verdicts, ended)
    }

    private func judge(
        _ reading: Reading, _ arrival: SeriesState.Arrival, _ open: inout Open, _ models: inout ModelRegistry,
        _ ended: inout [SilenceEnd], _ now: Moment
    ) -> Verdict {
        let series = reading.series
        if let deleted = tombstones[series.device], arrival.receivedAt <= deleted {
            var stranger = SeriesState()
            return stranger.judge(arrival, of: series, &models, now: now).verdict
        }
        ended += open.endSilence(of: series, by: arrival)
        let judged = open.series[series, default: SeriesState()].judge(arrival, of: series, &models, now: now)
        guard judged.isNewest else { return judged.verdict }
        return open.judgeTogether(reading, judged.verdict, isNew: judged.isFirst)
    }

    /// Records a tombstone, which blocks readings received before it, and removes the device's state from `open`.
    /// - Parameter isNews: Also reset series that reported after the deletion. A repeated tombstone resets nothing.
    mutating func bury(_ tombstone: Tombstone, in open: inout Open, isNews: Bool = false) {
        let isNew = isNews && !knows(tombstone)
        remember(tombstone)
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

    mutating func forgetReplies(_ now: Moment) {
        let isKept = { (replies: Replies) in replies.givenAt.advanced(byMicroseconds: Self.repliesKept) > now }
        guard case .open(var open) = state, !open.replies.values.allSatisfy(isKept) else { return }
        state = .cold
        open.replies = open.replies.filter { isKept($0.value) }
        state = .open(open)
    }
}
