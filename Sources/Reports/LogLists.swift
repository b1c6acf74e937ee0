import Plant
import Ports
import Telemetry

/// The lists of a log that its page, its sheet and its addenda share, in one language.
struct LogLists {
    let report: Report
    let say: Language
    private let notes: [String?: [JournalEntry]]

    /// The parts of an import that follow each other within so many microseconds are one line.
    private static let importPause = 2 * CalendarUnit.hour.length

    init(_ report: Report, in language: Language) {
        (self.report, say) = (report, language)
        notes = Dictionary(grouping: report.entries.filter { $0.kind == .note }, by: \.link)
    }

    private var clock: LocalClock { report.clock }

    static func minutes(_ microseconds: Int64) -> Double { (Double(microseconds) / 6e6).rounded(.up) / 10 }

    func name(of device: DeviceID?, _ metric: Metric?) -> String {
        device.map { report.names[$0].title(of: $0, metric) } ?? ""
    }

    func text(of span: Range<Instant>) -> String {
        let (from, to) = (clock.minute(of: span.lowerBound), clock.minute(of: span.upperBound))
        return from == to ? from : "\(from) – \(from.prefix(10) == to.prefix(10) ? String(to.suffix(5)) : to)"
    }

    func text(of limit: AlarmLimit) -> String {
        let parts = [
            limit.low.map { say("below \(say.number($0))") }, limit.high.map { say("above \(say.number($0))") },
        ]
        return (parts.compactMap(\.self) + limit.states).joined(separator: say(" or "))
    }

    /// When a limit applies.
    func times(of limit: AlarmLimit) -> String {
        LimitClauses(hours: limit.clauses.hours, circumstance: limit.clauses.circumstance).words(in: say).joined(
            separator: ", ")
    }

    private func signed(_ remark: Alarm.Remark) -> String {
        "\(remark.by == "anybody" ? say("anybody") : remark.by), \(clock.minute(of: remark.at))"
            + (remark.note.isEmpty ? "" : ": " + remark.note)
    }

    /// The notes and reasons that the Sparkplug reader writes.
    private func spanNotes(_ say: Language) -> [String] {
        [
            say("The clock of the edge node seems to have changed, so readings in this span may have wrong times"),
            say("Presumed values: the edge node confirmed some repetitions in this span late or never"),
            say("A Sparkplug birth may have been missed, so these values may be outdated or of another metric"),
        ]
    }

    /// Only the texts that Starling itself has written are translated.
    private func signed(_ entry: JournalEntry) -> String {
        let text =
            switch entry.kind {
            case .strike where entry.metric == nil:
                say("Sparkplug messages may have been lost or late, so these values may have been outdated")
            case .deletion where entry.remark.note == DeletionLines.reason: say("It had long been silent")
            case .note where !entry.span.isEmpty, .strike:
                zip(spanNotes(.english), spanNotes(say)).first { $0.0 == entry.remark.note }?.1 ?? entry.remark.note
            default: entry.remark.note
            }
        return signed(Alarm.Remark(by: entry.remark.by, at: entry.remark.at, note: text))
            + (entry.withdrawal.map { "\n" + say("Taken back by \(signed($0))") } ?? "")
    }

    private func signed(_ record: ActRecord) -> String {
        let words = signed(record.remark)
        return switch record.kind {
        case .acknowledge, .accept: words
        case .shelve: say("Under repair: \(words)")
        case .unacknowledge, .reopen, .unshelve: say("Taken back by \(words)")
        }
    }

    func list(_ title: String, _ headings: [String], _ rows: [[String]]) -> Document.Table {
        Document.Table(
            title, headings, rows.map { $0.map(Document.Cell.text) }, remark: rows.isEmpty ? say("None.") : "")
    }

    /// Who saw the alarm, and what was done.
    func handling(of alarm: Alarm) -> (seen: [String], done: [String]) {
        let history = alarm.history
        return (
            history.filter { !$0.kind.isOfShelving }.map(signed),
            history.filter(\.kind.isOfShelving).map(signed) + (notes[alarm.id.address] ?? []).map(signed)
        )
    }

    /// Those that are about no alarm.
    func notes(on device: DeviceID, in span: Range<Instant>) -> [String] {
        notes[nil, default: []].filter { $0.device == device && span.contains($0.span.lowerBound) }.map(signed)
    }

    func alarms(_ chosen: [Alarm], titled title: String) -> Document.Table {
        let rows = chosen.map { alarm in
            let (episode, (seen, done)) = (alarm.alert.episode, handling(of: alarm))
            let metric = episode.kind == .anomaly || episode.isSilenceOfSeries ? episode.series.metric : nil
            return [
                clock.minute(of: episode.start), episode.end.map(clock.minute) ?? say("goes on"),
                (episode.kind.isOfDevice ? name(of: episode.series.device, metric) + ": " : "")
                    + episode.words(names: report.names, in: say)
                    + (alarm.ending?.remark(in: say).map { " (\($0))" } ?? ""),
                seen.isEmpty ? say("nobody") : seen.joined(separator: "\n"), done.joined(separator: "\n"),
            ]
        }
        return list(title, [say("From"), say("To"), say("Alarm"), say("Seen by"), say("Notes")], rows)
    }

    var corrections: Document.Table {
        var rows = (report.entries.filter { $0.kind != .import } + imports).compactMap { entry in
            deed(of: entry).map { [text(of: entry.span), name(of: entry.device, entry.metric), $0, signed(entry)] }
        }
        rows +=
            report.dropped.map { [[text(of: $0), "", say("Readings of this age are no longer kept"), "Starling"]] }
            ?? []
        rows += report.borrowings.map {
            [
                clock.minute(of: $0.fittedAt), $0.name ?? $0.device.text,
                say("The sensor \($0.device.text) was fitted elsewhere"), signed($0.remark),
            ]
        }
        rows += report.limitChanges.map(row)
        return list(say("Corrections"), [say("Time"), say("Series"), say("What"), say("Who and why")], rows + settings)
    }

    private var imports: [JournalEntry] {
        var (all, open) = ([JournalEntry](), [String: (index: Int, at: Instant)]())
        for one in report.entries.filter({ $0.kind == .import }).sorted(by: { $0.remark.at < $1.remark.at }) {
            if let (index, last) = open[one.remark.by], one.remark.at.microseconds(since: last) <= Self.importPause {
                all[index].span = all[index].span.joined(with: one.span)
                open[one.remark.by] = (index, one.remark.at)
            } else {
                open[one.remark.by] = (all.count, one.remark.at)
                all.append(one)
            }
        }
        return all
    }

    private func row(of change: LimitChanges.Row) -> [String] {
        guard let edit = change.edit else {
            return [
                clock.minute(of: change.time), name(of: change.device, nil), say("A limit was set or removed"),
                change.reason,
            ]
        }
        let hasNewPriority = Set([edit.old, edit.new].compactMap { $0?.priority }).count > 1
        let values = [edit.old, edit.new].map { limit in
            limit.map {
                text(of: $0) + ($0.patience > 0 ? say(" for \(SpanText(microseconds: $0.patience))") : "")
                    + (hasNewPriority ? ", " + say(word: $0.priority.name) : "")
                    + " (\([$0.metric.text, $0.device?.text, $0.place].compactMap(\.self).joined(separator: ", ")))"
                    + $0.clauses.words(in: say).map { ", " + $0 }.joined()
            } ?? "–"
        }
        return [
            clock.minute(of: edit.since), "", "\(say("Limit \(edit.id)")): \(values[0]) → \(values[1])",
            signed(edit.remark),
        ]
    }

    private func deed(of entry: JournalEntry) -> String? {
        switch (entry.kind, entry.readings) {
        case (.strike, let struck?) where struck.count == 1:
            say("One reading was struck out: \(say.number(struck.low))")
        case (.strike, let struck?):
            say("\(struck.count) readings were struck out: \(say.number(struck.low)) to \(say.number(struck.high))")
        case (.strike, nil) where entry.metric != nil: say("The readings in this span were struck out")
        case (.strike, nil): say("The repeated values of the device were struck out")
        case (.deletion, _):
            entry.link.map { say("The device \($0) was deleted, with its readings and alarms") }
                ?? (entry.device == nil
                    ? say("Silent devices without a place were deleted, with their readings and alarms")
                    : say("Readings were deleted"))
        case (.import, _): say("Readings were imported")
        case (.replacement, _): say("The sensor \(entry.device?.text ?? "") was replaced by \(entry.link ?? "")")
        default: nil
        }
    }

    /// The first settings of a plant are many, so each person has one row a day for them.
    private var settings: [[String]] {
        let firsts = Dictionary(grouping: report.settingChanges.filter { $0.since == .distantPast }) {
            clock.date(of: $0.remark.at) + $0.remark.by
        }
        return firsts.sorted { $0.key < $1.key }.map(\.value).map { edits in
            let what = say(
                "First settings, such as places and units, which also cover earlier readings: \(edits.count)")
            return [clock.minute(of: edits[0].remark.at), "", what, signed(edits[0].remark)]
        }
            + report.settingChanges.filter { $0.since > .distantPast }.map { edit in
                let values = [edit.old, edit.entry.value].map { text in
                    ValidRange(text).map {
                        [$0.low, $0.high].map { $0.isFinite ? say.number($0) : "" }.joined(separator: " … ")
                    }
                        ?? (text.isEmpty ? "–" : words(for: text, of: edit.entry.field))
                }
                return [
                    clock.minute(of: edit.since), name(of: edit.entry.device, edit.entry.field.metric),
                    "\(title(of: edit.entry.field)): \(values[0]) → \(values[1])", signed(edit.remark),
                ]
            }
    }

    private func words(for value: String, of field: NameField) -> String {
        switch (field, value) {
        case (.holdsFor, "change"): say("until it changes")
        case (.measures, "total"): say("a meter's total")
        case (.measures, "interval"): say("the use in each interval")
        case (.measures, "per_hour"): say("use per hour")
        default: value
        }
    }

    private func title(of field: NameField) -> String {
        switch field {
        case .place: say("Place")
        case .kind: say("Kind")
        case .valid: say("Valid range")
        case .holdsFor: say("A value holds for")
        case .measures: say("Measures")
        case .calibrated: say("Calibrated")
        case .calibrationDue: say("Due")
        default: say("Unit")
        }
    }

    /// - Parameter isBrief: Whether all times of one recurring work share a row.
    func notesAndWork(isBrief: Bool = false) -> Document.Table {
        let listed = Set(report.alarms.map(\.id.address))
        let all = report.entries.filter { $0.kind == .work || ($0.kind == .note && !listed.contains($0.link ?? "")) }
        let joined = Dictionary(grouping: all.filter { isBrief && $0.isRecurring }) { [$0.link, signed($0)] }
        var rows = all.filter { !isBrief || !$0.isRecurring }.map {
            [
                text(of: $0.span), $0.place ?? name(of: $0.device, $0.metric),
                $0.kind == .work ? say("Planned work: \(signed($0))") : signed($0),
            ]
        }
        rows += joined.values.sorted { ($0[0].span.lowerBound, $0[0].id) < ($1[0].span.lowerBound, $1[0].id) }.map {
            let length = SpanText(microseconds: TimeSpans($0.map(\.span)).length)
            return [
                text(of: $0[0].span.joined(with: $0[$0.count - 1].span)), $0[0].place ?? "",
                say("Recurring work (\($0.count)×, \(length)): \(signed($0[0]))"),
            ]
        }
        return list(say("Notes and planned work"), [say("Time"), say("About"), say("Note")], rows)
    }

    /// One row for the sensors that have the same dates; none if no sensor has any.
    var calibrations: [Document.Table] {
        let dated = Dictionary(grouping: report.series.filter { $0.names.calibration != [nil, nil] }) { line in
            let last = min(line.log.range.upperBound.advanced(byMicroseconds: -1), report.made)
            let isOverdue = line.names.text(.calibrationDue).map { $0 < clock.date(of: last) } == true
            return line.names.calibration.map { $0 ?? "" } + [isOverdue ? say("overdue") : ""]
        }
        let rows = dated.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { dates, lines in
            var known: Set<DeviceID> = []
            let own = lines.filter { known.insert($0.series.device).inserted }
            return [own.map { $0.names.title(of: $0.series.device, nil) }.joined(separator: "; ")] + dates
        }
        let headings = [say("Sensors"), say("Calibrated"), say("Due"), say("Note")]
        return rows.isEmpty ? [] : [list(say("Calibration"), headings, rows)]
    }
}

extension DeviceNames {
    fileprivate var calibration: [String?] { [text(.calibrated), text(.calibrationDue)] }
}
