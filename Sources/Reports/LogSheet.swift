import Ports
import Telemetry

/// A log for a spreadsheet. Programs read it, so new columns and tables go at the end.
struct LogSheet {
    private typealias Cell = Document.Cell

    private let lists: LogLists
    private let report: Report
    private let say: Language

    init(_ lists: LogLists) { (self.lists, report, say) = (lists, lists.report, lists.say) }

    var tables: [Document.Table] {
        [
            days, gaps, lists.alarms(report.alarms, titled: say("Alarms")), lists.corrections, lists.notesAndWork(),
            excursions,
        ] + [rests].filter { !$0.rows.isEmpty } + lists.calibrations
    }

    private var days: Document.Table {
        func minutes(_ length: Int64) -> Cell { .number(LogLists.minutes(length)) }
        let width = report.series.map(\.limits.count).max() ?? 0
        let rows = report.series.flatMap { line in
            let own = [line.name, line.series.device.text, line.series.metric.text, line.names.place ?? "", line.unit]
            let limits = line.limits.map(lists.text)
            return line.log.days.map { day in
                var row = (own + [report.clock.date(of: day.span.lowerBound)]).map(Cell.text)
                row += [Double(day.count), day.low, day.mean, day.high].map(Cell.number)
                row += [minutes(day.beyondAny), minutes(day.inGaps)]
                row += zip(limits, day.beyond).flatMap { [Cell.text($0), minutes($1)] }
                row += repeatElement(Cell.text(""), count: 2 * (width - limits.count))
                return row + [.number(day.use?.amount), .text(day.use?.isEstimated == true ? say("estimated") : "")]
            }
        }
        var headings = [
            say("Series"), say("Device"), say("Metric"), say("Place"), say("Unit"), say("Day"), say("Readings"),
            say("Minimum"), say("Mean"), say("Maximum"), say("Minutes beyond a limit"), say("Minutes in gaps"),
        ]
        headings += (0..<width).flatMap { [say("Limit \($0 + 1)"), say("Minutes beyond limit \($0 + 1)")] }
        return Document.Table("", headings + [say("Use"), say("Note")], rows)
    }

    private func cells(_ line: Report.Line, _ span: Range<Instant>) -> [Cell] {
        ([line.name] + [span.lowerBound, span.upperBound].map(report.clock.minute)).map(Cell.text)
    }

    private var gaps: Document.Table {
        let rows = report.series.flatMap { line in line.log.gaps.map { cells(line, $0) } }
        return Document.Table(say("Gaps"), [say("Series"), say("From"), say("To")], rows)
    }

    private var rests: Document.Table {
        let rows = report.series.flatMap { line in
            line.rests(until: report.made).flatMap { limit, spans in
                let why = [lists.text(of: limit), lists.times(of: limit)].map(Cell.text)
                return spans.all.prefix(Course.gapsMax).map { cells(line, $0) + why }
            }
        }
        let headings = [say("Series"), say("From"), say("To"), say("Limit"), say("Applies")]
        return Document.Table(say("When limits did not apply"), headings, rows)
    }

    private var excursions: Document.Table {
        let rows = report.series.flatMap { line in
            line.log.excursions.map {
                cells(line, $0.span) + [
                    .text(lists.text(of: $0.limit)), .number($0.limit.states.isEmpty ? $0.worst : nil),
                ]
            }
        }
        return Document.Table(
            say("Excursions"), [say("Series"), say("From"), say("To"), say("Limit"), say("Worst value")], rows)
    }
}
