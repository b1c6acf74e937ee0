import Core
import Ports
import Telemetry

/// Ends the alarms that no reading will end: of deleted and retired devices, and of series that nobody watches.
enum Removals {
    static func endAlarms(by look: AlertPoll, _ book: inout AlarmBook, _ step: inout Step) {
        let deletions = look.deletions
        for line in book.lines.active where line.kind.isOfDevice {
            for entry in book.lines[line] where !entry.isOver {
                if let time = deletions[line.series.device], entry.isOlder(than: time, step) {
                    book.end(entry, at: time, because: .deleted, saying: .deletion, &step)
                } else if let last = look.retired[line.series.device],
                    entry.alert.through.microseconds(since: last) <= Alert.aheadMax
                {
                    let relief = book.context.names.fittings.exit(of: line.series.device)?.takenOver
                    book.end(
                        entry, at: min(max(relief ?? step.time, last), step.time), because: .unwatched,
                        saying: .retirement, &step)
                } else if book.context.isDropped(line) {
                    book.end(entry, at: step.time, because: .unwatched, &step)
                } else if line.strand == .silenceOfSeries, book.context.isUnguarded(line.series),
                    !entry.stands(at: step.moment, book.limits), entry.episode.finding.kind == .silence,
                    book.lines[AlertLine(line.series, .anomaly)].allSatisfy({ $0.isOver || $0.episode.isWatchedFault })
                {
                    book.end(entry, at: step.time, because: .unwatched, saying: .removalOfLimit, &step)
                }
            }
        }
    }
}

extension AlertEntry {
    /// Whether the fault began before this time of the flock's clock. A device's clock may be ahead.
    fileprivate func isOlder(than time: Instant, _ step: Step) -> Bool {
        let moment = step.moment.advanced(byMicroseconds: time.microseconds(since: step.time))
        return alert.through.microseconds(since: time) < (knownSince < moment ? Alert.aheadMax : 0)
    }
}
