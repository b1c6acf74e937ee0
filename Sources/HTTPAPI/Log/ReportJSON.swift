import HTTPServer
import Plant
import Ports
import Reports
import Telemetry

/// A log and its addenda in the API.
struct ReportJSON {
    private static let corrections: Set<JournalEntry.Kind> = [.strike, .deletion, .replacement, .import]

    let report: Report

    var whole: JSONWriter {
        var json = JSONWriter(capacity: 64 << 10)
        json.object { json in
            json.member("place", report.place)
            json.member("month", report.monthText)
            json.writeEnds(of: report.span)
            json.key("incomplete")
            json.value(report.isCut)
            json.key("series")
            json.array(report.series) { write($1, to: &$0) }
            json.key("alarms")
            json.array(report.alarms) { $0.write($1, at: report.made, names: report.names) }
            for (name, kind) in [("notes", JournalEntry.Kind.note), ("work", .work)] {
                json.key(text: name)
                json.array(report.entries.filter { $0.kind == kind }) { $0.write($1) }
            }
            json.key("corrections")
            json.beginArray()
            writeCorrections(to: &json)
            json.endArray()
            json.key("limit_changes")
            json.array(report.limitChanges) { write($1, to: &$0) }
            json.key("setting_changes")
            json.array(report.settingChanges) { write($1, to: &$0) }
        }
        return json
    }

    static func write(_ addenda: Addenda, to json: inout JSONWriter) {
        let (rest, writer) = (addenda.rest, ReportJSON(report: addenda.rest))
        json.beginArray()
        writer.writeCorrections(to: &json)
        for entry in rest.entries where !corrections.contains(entry.kind) { json.write(entry) }
        for row in rest.limitChanges { writer.write(row, to: &json) }
        for edit in rest.settingChanges where !edit.isBackdated { writer.write(edit, to: &json) }
        for alarm in rest.alarms {
            json.object {
                $0.member("kind", "alarm")
                $0.key("alarm")
                $0.write(alarm, at: rest.made, names: rest.names)
            }
        }
        for (day, signed, now) in addenda.days {
            json.object { json in
                json.member("kind", "day")
                json.member("device_id", day.device)
                json.member("type", day.type)
                json.member("date", rest.clock.date(of: Instant(microseconds: day.start)))
                for (side, figures) in [("signed", signed), ("now", now)] {
                    json.key(text: side)
                    json.object { $0.write(figures: Array(zip(LogMarks.Day.names, figures ?? []))) }
                }
            }
        }
        json.endArray()
    }

    private func writeCorrections(to json: inout JSONWriter) {
        for entry in report.entries where Self.corrections.contains(entry.kind) { json.write(entry) }
        for borrowing in report.borrowings { write(borrowing, to: &json) }
        for edit in report.settingChanges where edit.isBackdated { write(edit, to: &json) }
        guard let dropped = report.dropped else { return }
        json.object {
            $0.writeHead("retention", Alarm.Remark(by: "Starling", at: report.made, note: ""))
            $0.writeEnds(of: dropped)
        }
    }

    private func write(_ row: LimitChanges.Row, to json: inout JSONWriter) {
        json.object {
            $0.member("at", row.time.description)
            $0.member("reason", row.reason)
            $0.member("kind", "limit")
        }
    }

    private func write(_ edit: PastNames.Edit, to json: inout JSONWriter) {
        json.object { json in
            json.writeHead("setting", edit.remark)
            json.member("device_id", edit.entry.device.text)
            json.member("type", edit.entry.field.metric?.text)
            json.member("field", edit.entry.field.stored.field)
            json.member("old", edit.old)
            json.member("new", edit.entry.value)
            json.member("from", edit.since > .distantPast ? edit.since.description : nil)
            json.member("reason", edit.remark.note)
        }
    }

    private func write(_ borrowing: Borrowing, to json: inout JSONWriter) {
        json.object { json in
            json.writeHead("borrowing", borrowing.remark)
            json.member("device_id", borrowing.device.text)
            json.member("name", borrowing.name)
            json.member("place", borrowing.place)
            json.member("at", borrowing.fittedAt.description)
        }
    }

    private func write(_ line: Report.Line, to json: inout JSONWriter) {
        let (series, log) = (line.series, line.log)
        json.object { json in
            json.member("device_id", series.device.text)
            json.member("type", series.metric.text)
            json.writeSeriesNames(line.names, series.metric)
            json.writeCalibration(in: line.names)
            json.writeEnds(of: log.range)
            json.member("limits", log.terms.limits.map(\.limit.id))
            json.member("sensor_errors", Double(log.errorsCount))
            json.key("days")
            json.array(log.days.filter { !$0.isEmpty }) { json, day in
                json.object { json in
                    json.member("date", report.clock.date(of: day.span.lowerBound))
                    json.key("count")
                    json.value(day.count)
                    json.write(figures: [("min", day.low), ("mean", day.mean), ("max", day.high)])
                    json.member("seconds_beyond_limit", Double(day.beyondAny) / 1e6)
                    json.key("seconds_by_limit")
                    json.array(day.beyond) { $0.value(Double($1) / 1e6) }
                    json.member("seconds_in_gaps", Double(day.inGaps) / 1e6)
                    day.use?.write(to: &json)
                }
            }
            json.key("gaps")
            json.array(log.gaps) { json, gap in json.object { $0.writeEnds(of: gap) } }
            json.key("excursions")
            json.array(log.excursions) { json, one in
                json.object {
                    $0.writeEnds(of: one.span)
                    $0.member("limit", one.limit.id)
                    $0.member("worst", one.worst)
                }
            }
            json.key("rests")
            json.array(line.rests(until: report.made)) { json, rest in
                json.object { json in
                    json.member("limit", rest.limit.id)
                    json.member("seconds", Double(rest.spans.length) / 1e6)
                    json.member("count", Double(rest.spans.all.count))
                    json.key("spans")
                    json.array(rest.spans.all.prefix(Course.gapsMax)) { json, span in
                        json.object { $0.writeEnds(of: span) }
                    }
                }
            }
        }
    }
}

extension JSONWriter {
    mutating func writeEnds(of span: Range<Instant>) {
        member("from", span.lowerBound.description)
        member("to", span.upperBound.description)
    }

    /// What each entry of the journal has.
    fileprivate mutating func writeHead(_ kind: String, _ remark: Alarm.Remark) {
        member("id", "\(remark.at.microseconds)")
        member("kind", kind)
        member("by", remark.by)
        member("written", remark.at.description)
    }

    fileprivate mutating func write(figures: [(String, Double?)]) {
        for (name, figure) in figures {
            key(text: name)
            value(figure)
        }
    }
}
