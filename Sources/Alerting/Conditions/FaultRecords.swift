import Core
import Ports
import Telemetry

/// Tells the book what only the owners' records show of a fault (docs/develop/decisions/0042).
enum FaultRecords {
    /// The store ends a record at the next good verdict, and a value that swings to the other side has none.
    /// While the `for` of that side runs, only a learned alarm shows the swing.
    static func endingAtSwings(_ look: AlertPoll, _ book: AlarmBook, at now: Instant) -> AlertPoll {
        let known = Set(look.faults.map(AlertLine.init)).flatMap { book.lines[$0].map(\.episode) }
        let learned = Dictionary(grouping: known.filter { $0.kind == .anomaly && !$0.isWatchedFault }, by: \.series)
        let records = (look.faults + look.episodes + known).filter {
            $0.limitSince != nil && $0.start <= now && look.conditions.all[$0.series]?.isBehind != true
        }
        let starts = Dictionary(grouping: records, by: \.series).mapValues {
            Dictionary(grouping: $0, by: \.limitSide).mapValues { $0.map(\.start).sorted() }
        }
        // A learned alarm that goes on to break a limit is on that limit's side.
        func side(of fault: AnomalyEpisode) -> Finding.Side? {
            guard fault.kind == .anomaly, !fault.isWatchedFault else {
                return fault.limitSince == nil ? nil : fault.limitSide
            }
            let firsts = starts[fault.series]?.compactMapValues { $0[$0.partitionPoint { $0 < fault.start }...].first }
            return firsts?.min { $0.value < $1.value }?.key
        }
        func ended(_ fault: AnomalyEpisode) -> AnomalyEpisode {
            guard let side = side(of: fault) else { return fault }
            let others = starts[fault.series]?[side == .above ? .below : .above] ?? []
            let unusual = learned[fault.series]?.first {
                fault.start < $0.start && $0.start <= now && book.context.isOnOtherSide($0.value, of: fault)
            }
            let swings = [others[others.partitionPoint { $0 <= fault.start }...].first, unusual?.start]
            guard let swing = swings.compactMap(\.self).min() else { return fault }
            var ended = fault
            ended.end = min(fault.end ?? swing, swing)
            return ended
        }
        var new = look
        (new.faults, new.episodes) = (look.faults.map(ended), look.episodes.map(ended))
        return new
    }

    /// After an outage, the store may show a good reading before the bad one that followed it. An owner finds that one in its rounds.
    static func holdRecoveries(after outage: Moment, _ book: inout AlarmBook, _ step: Step) {
        let until = outage.advanced(byMicroseconds: book.limits.standsFor)
        for line in step.moment < until ? book.lines.active : [] {
            for (index, entry) in book.lines[line].enumerated()
            where !entry.isOver && entry.alert.what == .limit && !entry.stands(at: step.moment, book.limits) {
                book.mark(at: index, in: line) { $0.settlesAt = max($0.settlesAt, until) }
            }
        }
    }

    /// Notes how far the readings of an alarm reach, and whether its end rests on part of an upload.
    static func noteReach(of fault: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        guard fault.kind == .anomaly, fault.start <= step.time else { return }
        let (line, wait) = (
            AlertLine(fault), fault.provenEnd == nil ? book.limits.proofAwaitedFor : book.limits.feedLagMax
        )
        let isAllOver = book.lines[line].allSatisfy(\.isOver)
        for (index, entry) in book.lines[line].enumerated()
        where entry.recordedThrough < fault.lastsThrough && entry.isSame(fault) {
            book.mark(at: index, in: line) {
                $0.recordedThrough = fault.lastsThrough
                guard isAllOver, $0.isFromStore, $0.alert.through < fault.end ?? .distantFuture else { return }
                $0.settlesAt = max($0.settlesAt, $0.knownSince.advanced(byMicroseconds: wait))
            }
        }
        // A record has one reading, so only a second one shows that a far value has lasted.
        for (index, var entry) in book.lines[line].enumerated()
        where entry.alert.what == .far && !entry.hasSeveralReadings && entry.episode.start < entry.recordedThrough {
            entry.hasSeveralReadings = true
            book.keep(entry, at: index, &step)
        }
    }

    /// Of several ends of one breach, the earliest rests on the most readings. So a record that was taken before can only
    /// shorten an alarm, as one that was still open then, or that a new sender has rebuilt from verdicts.
    static func correctEnds(by look: AlertPoll, _ book: inout AlarmBook, _ step: inout Step) {
        let (new, proven) = (Set(look.faults.map(\.id)), (look.faults + look.episodes).filter { $0.provenEnd != nil })
        for fault in proven.sorted(by: {
            ($1.end ?? .epoch, $1.limitSince ?? .epoch) < ($0.end ?? .epoch, $0.limitSince ?? .epoch)
        }) {
            let line = book.lines[AlertLine(fault)]
            for (index, var entry) in line.enumerated()
            where new.contains(fault.id) || fault.provenEnd ?? .epoch < entry.episode.end ?? .epoch {
                guard entry.correct(by: fault, among: line) else {
                    book.mark(at: index, in: AlertLine(fault)) { $0 = entry }
                    continue
                }
                book.editIncidents { incidents, _, _ in incidents.correct(entry, from: line[index].episode.end) }
                book.keep(entry, at: index, &step)
            }
        }
    }

    /// Also notes the records that were taken before, which a new sender lacks.
    static func noteProven(in look: AlertPoll, _ book: inout AlarmBook) {
        let proven = (look.faults + look.episodes).filter { $0.provenEnd != nil && $0.isWatchedFault }
        book.editIncidents { _, lines, _ in for fault in proven { lines.note(proven: fault) } }
    }

    /// While parts of an upload are missing, two breaches may seem to be one, and one to be several.
    static func recount(by look: AlertPoll, _ book: inout AlarmBook, _ step: inout Step) {
        for line in Set(look.faults.map(AlertLine.init)).sorted()
        where !book.lines[line].contains(where: { $0.fate == .held }) {
            for (index, var entry) in book.lines[line].enumerated() where entry.alert.what == .limit {
                let times = book.lines.times(of: entry)
                guard times != entry.alert.times else { continue }
                if times < entry.alert.times { entry.correct(limitSince: entry.episode.limitSince) }
                entry.alert.times = times
                book.mark(at: index, in: line) { $0 = entry }
                step.store(entry)
            }
        }
    }

    /// Gives an active alarm the earlier part of its breach, which has come late.
    static func extendActive(
        backTo fault: AnomalyEpisode, by word: OwnersWord, _ book: inout AlarmBook, _ step: inout Step
    ) {
        let isDated = word.confirmsStart(of: fault)
        for (index, var entry) in book.lines[AlertLine(fault)].enumerated()
        where !entry.isOver && entry.fate != .held && !entry.episode.isOnOtherSide(of: fault) {
            let old = entry.episode
            guard let known = old.limitSince, let since = isDated ? fault.limitSince : known,
                since != known || fault.start < entry.alert.through,
                old.start.microseconds(since: fault.start) < book.limits.sameWithin
                    || word.overdue.contains(fault.series)
            else { continue }
            entry.episode = old.with(
                start: min(old.start, fault.start), peakOf: fault.score > old.score ? fault : nil, end: nil)
            if !isDated { entry.episode.limitSince = known }
            if fault.model == entry.episode.model, !isFormerBreach(fault, of: entry, before: known),
                since < known || (since > known && entry.alert.corrections > 0)
            {
                entry.correct(limitSince: since)
            }
            if entry.episode != old { book.keep(entry, at: index, &step) }
        }
    }

    /// A graver limit may have been broken twice while a milder one's breach went on. The owner then confirms only the start
    /// of the milder one. An alarm that has followed the readings in order has already met the record, and what came after it.
    private static func isFormerBreach(_ fault: AnomalyEpisode, of entry: AlertEntry, before present: Instant) -> Bool {
        if fault.start < entry.alert.news?.start ?? .distantPast { return true }
        if entry.hasReturnedLive, entry.before?.through == fault.start { return true }
        return (entry.hasReturnedLive || !entry.isFromStore) && fault.otherSince != nil
            && entry.alert.through <= fault.start && fault.end ?? .distantFuture <= present
    }

    /// An alarm that ended while the clock was ahead only seems to cover the faults since.
    static func beginIfCovered(_ fault: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        let fault = fault.with(end: fault.end.flatMap { $0 <= step.time ? $0 : nil })
        let met = book.lines[AlertLine(fault)].filter { $0.isSame(fault) }
        guard fault.start <= step.time, !met.isEmpty,
            met.allSatisfy({
                $0.endsInFuture(step.time) && $0.episode.start != fault.start && $0.alert.through != fault.start
            })
        else { return }
        book.begin(Alert(fault, fate: .unwanted), .store, &step)
    }

    /// Only its record shows whether a fault began before a pause, or as the alarm of the other side ended.
    static func noteBeginning(of fault: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        for (index, var entry) in book.lines[AlertLine(fault)].enumerated() {
            let mayBeUntold = entry.fate == .muted || (entry.fate == .told && entry.alert.times > 1)
            if mayBeUntold, entry.alert.deferred ?? .distantPast < fault.start, entry.isSame(fault),
                book.context.pauses.interrupt(fault)
            {
                entry.alert.deferred = fault.start
            } else if !entry.swing(to: Alert(fault, fate: .unwanted)) {
                continue
            }
            book.keep(entry, at: index, &step)
        }
    }

    /// Late and unscored readings show no end, so a fault in them may reach into an alarm that began later.
    static func extendAlarm(backTo fault: AnomalyEpisode, _ book: inout AlarmBook, _ step: inout Step) {
        let line = AlertLine(fault)
        let met = book.lines[line].enumerated().filter { $1.isSame(fault) }
        let isWhole = !fault.isWatchedFault && (fault.provenEnd != nil || fault.spansUpload)
        guard fault.kind == .anomaly, isWhole || fault.end ?? .distantFuture <= step.time,
            case (let index, var first)? = met.min(by: { $0.element.episode.isBefore($1.element.episode) }),
            first.fate.written != nil || (first.incident != nil && first.isOver),
            fault.start < first.episode.start,
            first.mayBegin(with: fault, book.limits)
                || (isWhole && !first.episode.isWatchedFault)
        else { return }
        first.episode = first.episode.with(start: fault.start, end: first.episode.end)
        book.keep(first, at: index, &step)
    }
}
