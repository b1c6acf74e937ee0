import Core
import Detection
import Ports
import Telemetry

/// Tells the book what the owners say in the live feed of limits, silences and learned alarms.
///
/// The store orders readings by their times, which mislead after a clock went back. So the owner's word decides whether
/// a fault of a watched series lasts now (docs/develop/decisions/0042).
enum FeedIntake {
    static func take(_ episode: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        book.recall(episode)
        let line = AlertLine(episode)
        let entries = book.lines[line]
        let open = entries.last { !$0.isOver && !$0.episode.isOnOtherSide(of: episode) }
        if let end = episode.end {
            guard !isOutdated(end, of: episode, open: open, among: entries, book.limits, at: step.time) else { return }
            guard let open, open.standing?.start == episode.start,
                !open.isSame(episode) || open.isPast(episode) || end < episode.start
            else {
                return book.hear(episode, .live, &step)
            }
            let through = open.alert.through
            let ended = episode.with(
                id: open.episode.id, start: through, end: max(end, through.advanced(byMicroseconds: 1)))
            return book.hear(ended, .live, &step)
        }
        // After the clock went back, any fault may seem to lie in an old alarm, and a silence before the last one.
        let isBehind = entries.contains {
            $0.endsInFuture(step.time) || (episode.kind == .silence && $0.isOver && episode.start < $0.episode.start)
        }
        guard isBehind || book.context.isWatched(episode) else {
            return book.hear(episode, .live, &step)
        }
        endOtherSide(of: episode, among: entries, &book, &step)
        let ended = entries.filter { $0.isOver && $0.isSame(episode) }
        let past = ended.filter { !$0.endsInFuture(step.time) }
        if let open, !ended.isEmpty {
            book.hear(episode.with(id: open.episode.id, start: open.alert.through, end: nil), .live, &step)
        } else if !ended.isEmpty {
            guard past.allSatisfy({ step.moment.microseconds(since: $0.touched) > book.limits.feedLagMax }) else {
                return
            }
            // The fault returns after the alarms that seem to cover it, and has a start of its own among the others.
            // A store refuses an alarm that starts at the very time of its device's deletion.
            // A silence after a reading without a date may follow any dated one, so it is sure only from now on.
            let isUndated = episode.kind == .silence && episode.start < LogClock.datedFrom
            var start = past.reduce(isUndated && step.time >= LogClock.datedFrom ? step.time : episode.start) {
                max($0, $1.episode.end?.advanced(byMicroseconds: $1.episode.ending == .deleted ? 1 : 0) ?? $0)
            }
            while entries.contains(where: { $0.alert.through == start || $0.episode.start == start }) {
                start = start.advanced(byMicroseconds: 1)
            }
            let isOwn = start == episode.start && !entries.contains { $0.episode.id == episode.id }
            let id = isOwn ? episode.id : episode.id.with(start.microseconds)
            book.begin(Alert(episode.with(id: id, start: start, end: nil), fate: .unwanted), .live, &step)
        } else {
            book.hear(episode, .live, &step)
        }
        for (index, entry) in book.lines[line].enumerated()
        where !entry.isOver && !entry.episode.isOnOtherSide(of: episode) {
            book.mark(at: index, in: line) { $0.standing = AlertEntry.Standing(start: episode.start, at: step.moment) }
        }
    }

    /// Whether the book knows more than this end tells.
    private static func isOutdated(
        _ end: Instant, of episode: AnomalyEpisode, open: AlertEntry?, among entries: [AlertEntry],
        _ limits: AlertLimits, at time: Instant
    ) -> Bool {
        guard let open else {
            // A feed that lags may date the last part of an ended alarm by a clock that was ahead. That is no return.
            return end < episode.start
                && entries.contains { $0.episode.end?.microseconds(since: end).magnitude ?? .max <= limits.feedLagMax }
        }
        // The store may be ahead of the feed in a backlog, and have given the alarm a later breach already.
        if let since = open.episode.limitSince, episode.start <= end, end < since, since <= time { return true }
        // An owner with an outdated state has only found the reading with which the known silence begins.
        return episode.kind == .silence && episode.start < end && end == open.alert.through
    }

    /// No reading follows one that its owner has taken back, so that turn itself ends the alarm.
    static func take(turn: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        let line = AlertLine(turn)
        for entry in book.lines[line]
        where turn.ending == .deleted && !entry.isOver && entry.alert.through <= turn.start
            && !entry.episode.isOnOtherSide(of: turn)
        {
            // After a clock went back, an old turn seems to lie in a present fault.
            let isKnown = book.lines.endings[line]?.contains { $0.id == turn.id } == true
            if isKnown, entry.stands(at: step.moment, book.limits) { continue }
            book.end(entry, at: turn.start.advanced(byMicroseconds: 1), because: .deleted, saying: .deletion, &step)
        }
        book.take(turn: turn, &step)
    }

    /// Ends an older fault on the other side of the limits. The store shows no end if its readings are unscored.
    private static func endOtherSide(
        of episode: AnomalyEpisode, among entries: [AlertEntry], _ book: inout AlarmBook, _ step: inout Step
    ) {
        for entry in entries
        where !entry.isOver && entry.episode.isOnOtherSide(of: episode) && !entry.stands(at: step.moment, book.limits) {
            let through = entry.alert.through
            // A feed that lags repeats a fault from before one that the store has just shown.
            let isStale =
                episode.peak < through && step.moment.microseconds(since: entry.knownSince) <= book.limits.standsFor
            guard step.time.microseconds(since: through) > book.limits.standsFor, !isStale else { continue }
            book.hear(entry.occurrence(endedAt: max(episode.start, episode.peak)), .live, &step)
        }
    }

    /// Finds readings that would end the alarm of a limit although they are beyond it. Their owner may have lost its
    /// state and begun the `for` anew, or may not have said that the limit is gone.
    static func checkRecoveries(in rows: [LiveReading], _ book: inout AlarmBook, now: Moment) {
        var mended: Set<AlertID> = []
        for row in rows where row.metric.verdict.model != Detector.errorModel {
            let (line, metric) = (AlertLine(row.series, .anomaly), row.metric)
            noteSide(of: row, in: line, &book)
            let isAnomaly = metric.verdict.result == .anomaly
            for (index, entry) in book.lines[line].enumerated()
            where !entry.isOver && entry.episode.isWatchedFault
                && !mended.contains(entry.episode.id)
            {
                let side = entry.episode.limitSide
                if isAnomaly, let new = metric.verdict.finding, new.bound != nil, new.bound != entry.lastBreach?.bound {
                    book.mark(at: index, in: line) {
                        $0.brokenLimits.formUnion([$0.episode.finding.limitID, new.limitID].compactMap(\.self))
                        $0.lastBreach = new
                    }
                }
                guard !isAnomaly || metric.verdict.priority == nil || entry.falseEnd != nil else { continue }
                // A milder limit whose `for` has never run out keeps no alarm open. A new sender cannot tell those.
                let breach = entry.lastBreach ?? (entry.standing == nil ? nil : entry.episode.finding)
                let isBack = breach?.isBroken(by: metric.value) == false
                let broken = book.context.valueLimits.limits(of: row.series, at: metric.time).filter {
                    !$0.holds(metric.value) && (side == nil || $0.isAbove(metric.value) == (side == .above))
                }
                let lasted = metric.time.microseconds(
                    since: min(entry.alert.through, entry.episode.limitSince ?? .distantFuture)
                ).magnitude
                let awaited = broken.filter {
                    !isBack || entry.isRestored || entry.brokenLimits.contains($0.id) || lasted >= $0.patience
                }
                var found: AlertEntry.FalseEnd?
                if let patience = awaited.map(\.patience).min() {
                    guard !isAnomaly else { continue }
                    found = .waiting(until: now.advanced(byMicroseconds: patience + book.limits.standsFor))
                } else if (breach ?? entry.episode.finding).isBroken(by: metric.value) == true {
                    found = .unwatched
                } else if !isAnomaly {
                    mended.insert(entry.episode.id)
                }
                book.mark(at: index, in: line) { $0.falseEnd = found }
            }
        }
    }

    /// The further fault of a learned alarm that was seen, and whose value is now unusual on the other side. It comes once,
    /// so that a second *Seen* quiets a series that keeps swinging.
    static func swing(in row: LiveReading, _ book: AlarmBook) -> AnomalyEpisode? {
        guard row.metric.verdict.result == .anomaly, row.metric.verdict.priority == nil,
            let entry = book.lines[AlertLine(row.series, .anomaly)].last(where: { !$0.isOver }),
            !entry.episode.isWatchedFault, !entry.episode.finding.isRate, entry.alert.news == nil,
            let seen = book.context.handled[entry.episode.id]?.acknowledgement, seen.acceptedThrough == nil,
            let usual = entry.episode.usual.first
        else { return nil }
        let (before, value) = (seen.value ?? entry.episode.value, row.metric.value)
        let width = usual.upperBound - usual.lowerBound
        let hasSwung =
            before > usual.upperBound
            ? value < usual.lowerBound - width : before < usual.lowerBound && value > usual.upperBound + width
        guard hasSwung, !entry.episode.usual.contains(where: { $0.contains(value) }) else { return nil }
        var fault = AnomalyEpisode(live: row, start: row.metric.time)
        fault.isFurther = true
        return fault
    }

    private static func noteSide(of row: LiveReading, in line: AlertLine, _ book: inout AlarmBook) {
        for (index, entry) in book.lines[line].enumerated() {
            let isOpposite = book.context.isOnOtherSide(row.metric.value, of: entry.episode)
            let isUnmended =
                (entry.isUnmended || row.metric.verdict.result == .anomaly) && !book.context.holdsLimits(row)
            guard isOpposite != (entry.oppositeSince != nil) || isUnmended != entry.isUnmended else { continue }
            book.mark(at: index, in: line) {
                ($0.oppositeSince, $0.isUnmended) = (isOpposite ? $0.oppositeSince ?? row.metric.time : nil, isUnmended)
            }
        }
    }

    /// The ends of alarms that no owner confirms and a live row contradicts. The store does not show them if the reading is
    /// unscored, or lies before the alarm because the clock went back.
    static func ends(shownBy rows: [LiveReading], _ book: AlarmBook, now: Moment) -> [AnomalyEpisode] {
        guard book.lines.count > 0 else { return [] }
        return LiveReading.rows(rows, of: book.lines.keys.map(\.series)).flatMap { row in
            let lines = AlertLine.ended(by: row, isUnguarded: book.context.isUnguarded(row.series))
            return lines.flatMap { book.lines[$0] }.compactMap { entry -> AnomalyEpisode? in
                let (through, time) = (entry.alert.through, row.metric.time)
                // An older row may also come from a feed that lags behind the store, or from an owner that has missed readings.
                let isBehind =
                    row.isSignOfLife && through.microseconds(since: time) > ReadingAge.lateMin
                    && (entry.restoredThrough == through
                        || now.microseconds(since: entry.knownSince) > book.limits.standsFor)
                guard !entry.isOver, !entry.stands(at: now, book.limits),
                    book.context.isWatched(entry.episode),
                    time > through || isBehind
                else { return nil }
                return entry.occurrence(endedAt: time)
            }
        }
    }
}
