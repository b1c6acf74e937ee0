import Core
import Ports
import Telemetry

/// Keeps the book in line with one look of a `ConditionSource` (docs/develop/decisions/0067).
struct ConditionIntake {
    let watch: StoreWatch

    func take(_ source: some ConditionSource, _ book: inout AlarmBook, _ step: inout Step) {
        let active = book.lines.entries(of: source.strand).filter { !$0.isOver }
        let scene = AlarmScene(
            active: Dictionary(active.map { ($0.episode.series, $0.alert) }) { $1 }, settings: book.context.settings,
            names: book.context.names,
            valueLimits: book.context.valueLimits, time: step.time, pauses: book.context.pauses)
        for entry in active {
            note(source.absence(of: book.context.alarm(of: entry.alert), in: scene), of: entry, &book, &step)
        }
        for condition in source.conditions(in: scene) {
            if let every = condition.wordsEvery {
                if watch.hasPolled { take(standing: condition.alert, wordsEvery: every, &book, &step) }
            } else {
                book.hear(condition.alert.episode, .live, priority: condition.alert.priority, &step)
            }
        }
    }

    private func note(_ absence: Absence?, of entry: AlertEntry, _ book: inout AlarmBook, _ step: inout Step) {
        let line = AlertLine(entry.episode)
        guard let index = book.lines[line].firstIndex(of: entry) else { return }
        // An owner learns from the store what its devices had. Starling's own troubles need no store.
        let informed = line.kind.isOfDevice ? watch.answersSince ?? step.moment : Moment(microseconds: .min)
        let since = max(entry.missingSince ?? step.moment, informed)
        book.mark(at: index, in: line) { $0.missingSince = absence == nil ? nil : since }
        guard let absence, step.moment.microseconds(since: since) >= absence.patience else { return }
        book.end(entry, at: step.time.advanced(byMicroseconds: -absence.patience), because: absence.why, &step)
    }

    private func take(standing new: Alert, wordsEvery: Int64, _ book: inout AlarmBook, _ step: inout Step) {
        book.recall(new.episode)
        let line = AlertLine(new.episode)
        let entries = Array(book.lines[line].enumerated())
        guard entries.contains(where: { !$0.element.isOver }) else {
            return begin(standing: new, in: line, &book, &step)
        }
        for (index, var entry) in entries where !entry.isOver && new.priority >= entry.alert.priority {
            let isStale =
                new.episode.finding != entry.episode.finding
                && step.moment.microseconds(since: entry.touched) >= wordsEvery
            guard isStale || new.priority > entry.alert.priority else { continue }
            // The peak of a trouble tells which silences it explains, so only a rise moves it.
            if line.kind.isOfDevice || new.priority > entry.alert.priority {
                entry.episode = entry.episode.with(peakOf: new.episode, end: nil)
            }
            entry.episode.finding = new.episode.finding
            (entry.alert.priority, entry.touched, entry.present) = (new.priority, step.moment, nil)
            book.keep(entry, at: index, &step)
        }
    }

    /// A condition that is soon back at the same priority continues its alarm.
    private func begin(standing new: Alert, in line: AlertLine, _ book: inout AlarmBook, _ step: inout Step) {
        let earlier = book.lines[line].enumerated().filter { _, old in
            let pause = step.time.microseconds(since: old.episode.end ?? step.time)
            return old.episode.id == new.id
                || old.alert.priority == new.priority && (0..<book.limits.sameWithin).contains(pause)
        }
        guard case (let index, var entry)? = earlier.max(by: { $0.element.alert.through < $1.element.alert.through })
        else { return book.begin(new, .live, isApart: true, &step) }
        var back = new
        (back.through, back.times) = (entry.end(notBefore: new.through), min(entry.alert.times, .max - 1) + 1)
        (entry.alert, entry.touched, entry.missingSince) = (entry.alert.joined(with: back), step.moment, nil)
        book.keep(entry, at: index, &step)
    }

}
