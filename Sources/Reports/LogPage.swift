import Ports
import Telemetry

/// A log for an inspector: first what went wrong and what was done, then one grid of days.
struct LogPage {
    private typealias Cell = Document.Cell

    /// So many of a series' further excursions, and of its gaps, are named.
    private static let namedMax = 3
    private static let alarmsMax = 20
    /// So many series fit beside each other on A4 and Letter.
    private static let gridWidth = 10

    private let lists: LogLists
    private let report: Report
    private let say: Language
    /// Those with a limit and the meters, or else all.
    private let shown: [Report.Line]

    init(_ lists: LogLists) {
        (self.lists, report, say) = (lists, lists.report, lists.say)
        let isGuarded = report.series.contains { !$0.limits.isEmpty }
        shown = report.series.filter { !isGuarded || !$0.limits.isEmpty || $0.log.meter?.measure != nil }
            .map { (Self.rank(of: $0.name), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }

    /// Puts "Fridge 2" before "Fridge 10".
    private static func rank(of name: String) -> (String, Int) {
        let word = name.prefix { !$0.isNumber }
        return (String(word), Int(name[word.endIndex...].prefix(while: \.isNumber)) ?? 0)
    }

    var tables: [Document.Table] {
        let signature = Document.Table(
            "", [say("Checked by"), say("Date"), say("Signature")], [[.blank, .blank, .blank]])
        return [highlights] + [further, rests].filter { !$0.rows.isEmpty } + [gaps, lists.corrections, signature]
            + [otherAlarms, lists.notesAndWork(isBrief: true)] + lists.calibrations + grids
    }

    private func length(_ microseconds: Int64) -> String {
        let minute: Int64 = 60_000_000
        return SpanText(microseconds: microseconds < minute ? microseconds : microseconds / minute * minute).description
    }

    private func alarms(of one: Report.Highlight) -> [Alarm] {
        let (series, span) = (one.line.series, one.excursion.span)
        return report.alarms.filter { alarm in
            let episode = alarm.alert.episode
            return episode.start <= span.upperBound && span.lowerBound < episode.end ?? .distantFuture
                && alarm.alert.cause == .anomaly && episode.series.metric == series.metric
                && (episode.series.device == series.device || alarm.alert.members[series.device] != nil)
        }
    }

    private var highlights: Document.Table {
        let rows = report.highlights.map { one -> [Cell] in
            let (limit, span, unit) = (one.excursion.limit, one.excursion.span, one.line.unit)
            let handled = alarms(of: one).map(lists.handling)
            let seen = handled.flatMap(\.seen).joined(separator: "\n")
            var what = "\(length(span.length)) \(lists.text(of: limit)) \(unit)"
            if !one.line.log.hasOnlyStates, limit.states.isEmpty {
                what += "\n\(say("Worst value")): \(say.number(one.excursion.worst)) \(unit)"
            }
            return [
                .text(one.line.name + "\n" + lists.text(of: span)), .text(what),
                .chart(one.chart, bound: limit.isAbove(one.excursion.worst) ? limit.high : limit.low),
                .text(handled.isEmpty ? say("no alarm") : seen.isEmpty ? say("nobody") : seen),
                .text(
                    (handled.flatMap(\.done) + lists.notes(on: one.line.series.device, in: span)).joined(
                        separator: "\n")),
            ]
        }
        let guarded = Set(report.series.filter { !$0.limits.isEmpty }.map(\.series)).count
        let count = report.series.reduce(0) { $0 + $1.log.excursions.count }
        return Document.Table(
            say("Excursions"), [say("Series"), say("What"), say("Course"), say("Seen by"), say("Notes")], rows,
            remark: say("Series with a limit: \(guarded). Times beyond a limit for longer than its delay: \(count)."))
    }

    private var further: Document.Table {
        spans(say("Further excursions")) { line in
            let listed = report.highlights.filter { $0.line.series == line.series }.map(\.excursion)
            return line.log.excursions.filter { !listed.contains($0) }.map(\.span)
        }
    }

    private var gaps: Document.Table {
        let kept = (report.dropped?.upperBound ?? .distantPast) ..< .distantFuture
        return spans(say("Gaps")) { $0.log.gaps.map { $0.clamped(to: kept) }.filter { !$0.isEmpty } }
    }

    /// One row for each limit, with the series whose own it is.
    private var rests: Document.Table {
        let all = shown.flatMap { line in line.rests(until: report.made).map { (name: line.name, rest: $0) } }
        let rows = Dictionary(grouping: all) { lists.text(of: $0.rest.limit) + ": " + lists.times(of: $0.rest.limit) }
            .sorted { $0.key < $1.key }.map { why, own in
                let series = own.map { "\($0.name) (\($0.rest.spans.all.count)×, \(length($0.rest.spans.length)))" }
                return [why, series.joined(separator: "; ")]
            }
        return lists.list(
            say("When limits did not apply"), [say("Limit"), say("Series, how often and how long")], rows)
    }

    /// One row for each series, or for those with the same times, as after a power cut.
    private func spans(_ title: String, _ spans: (Report.Line) -> [Range<Instant>]) -> Document.Table {
        var (order, names) = ([[String]](), [[String]: [String]]())
        for line in shown {
            guard case let all = spans(line), !all.isEmpty else { continue }
            let longest = all.sorted { $0.length > $1.length }.prefix(Self.namedMax).map(lists.text)
            let row = ["\(all.count)", length(all.reduce(0) { $0 + $1.length }), longest.joined(separator: "; ")]
            if names[row] == nil { order.append(row) }
            names[row, default: []].append(line.name)
        }
        return lists.list(
            title, [say("Series"), say("Count"), say("In all"), say("The longest")],
            order.map { [names[$0, default: []].joined(separator: "; ")] + $0 })
    }

    /// Each alarm that has a person's words is listed, and the most urgent of the others.
    private var otherAlarms: Document.Table {
        let listed = Set(report.highlights.flatMap(alarms).map(\.id))
        let rest = report.alarms.filter { !listed.contains($0.id) }
        let urgent = Set(rest.sorted { $0.alert.priority > $1.alert.priority }.prefix(Self.alarmsMax).map(\.id))
        let chosen = rest.filter {
            urgent.contains($0.id) || !lists.handling(of: $0).done.isEmpty
                || $0.history.contains { !$0.remark.note.isEmpty }
        }
        var table = lists.alarms(chosen, titled: say("Other alarms"))
        if chosen.count < rest.count {
            table.remark = say("These are \(chosen.count) of \(rest.count). The CSV file has all.")
        }
        return table
    }

    private var grids: [Document.Table] {
        stride(from: 0, to: shown.count, by: Self.gridWidth).map { start in
            let lines = shown[start...].prefix(Self.gridWidth)
            let columns = lines.map { line in
                Dictionary(line.log.days.map { (report.clock.date(of: $0.span.lowerBound), cell($0, of: line)) }) { $1 }
            }
            let rows = Set(columns.flatMap(\.keys)).sorted().map { date in
                [Cell.text(String(date.suffix(5)))] + columns.map { $0[date] ?? .text("") }
            }
            let remark = say(
                "Minimum and maximum; for a meter its use, and for a contact the minutes beyond its limit. Bold: an excursion. * A gap. ≈ Estimated. The CSV file has all figures of all series."
            )
            var table = Document.Table(
                start == 0 ? say("The days") : "", [say("Day")] + lines.map(heading), rows,
                remark: start == 0 ? remark : "")
            table.isGrid = true
            return table
        }
    }

    private func heading(of line: Report.Line) -> String {
        let unit = line.limits.isEmpty ? line.unitOfUse : line.log.hasOnlyStates ? "min" : line.unit
        let limits = line.limits.map { "\n⚠ " + lists.text(of: $0) }.joined()
        return line.name + (unit.isEmpty ? "" : " (\(unit))") + limits
    }

    private func cell(_ day: DayLog.Day, of line: Report.Line) -> Cell {
        var parts: [String] = []
        if line.log.hasOnlyStates, !line.limits.isEmpty, day.inGaps < day.span.length {
            parts = [say.number(LogLists.minutes(day.beyondAny))]
        } else if let low = day.low, let high = day.high, line.log.meter?.measure == nil || !line.limits.isEmpty {
            parts = ["\(say.number(low)) … \(say.number(high))"]
        }
        if let use = day.use {
            parts.append(
                (use.isEstimated ? "≈" : "") + say.number(use.amount) + (parts.isEmpty ? "" : " " + line.unitOfUse))
        }
        let text = parts.joined(separator: "\n") + (day.inGaps > 0 ? "*" : "")
        return line.log.excursions.contains { $0.span.overlaps(day.span) } ? .marked(text) : .text(text)
    }
}
