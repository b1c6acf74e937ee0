import Plant
import Ports
package import Telemetry

/// What a signed log has said, in a form that later ones can be compared with. It is stored: never rename a member.
package struct LogMarks: Codable, Sendable {
    package struct Day: Codable, Hashable, Sendable {
        package let device: String
        package let type: String
        package let start: Int64
        package let figures: [Double?]

        /// The figures' names in the API.
        package static let names = ["count", "min", "mean", "max", "seconds_beyond_limit", "seconds_in_gaps", "use"]

        fileprivate var key: String { "\(device)\t\(type)\t\(start)" }
    }

    fileprivate let days: [Day]
    fileprivate let items: [String]
    /// The last arrival of each import, in microseconds.
    fileprivate let imports: [String: Int64]?

    package init(_ report: Report) {
        days = report.series.flatMap { line in
            line.log.days.filter { !$0.isEmpty }.map { day in
                let seconds = [day.beyondAny, day.inGaps].map { Double($0) / 1e6 }
                return Day(
                    device: line.series.device.text, type: line.series.metric.text,
                    start: day.span.lowerBound.microseconds,
                    figures: [Double(day.count), day.low, day.mean, day.high, seconds[0], seconds[1], day.use?.amount])
            }
        }
        let lists = [
            report.alarms.map(\.mark), report.entries.map(\.mark), report.limitChanges.map(\.mark),
            report.settingChanges.map(\.mark), report.borrowings.map(\.mark),
        ]
        items = lists.flatMap(\.self)
        imports = Dictionary(
            report.entries.filter { $0.kind == .import }.map { ($0.id, $0.remark.at.microseconds) },
            uniquingKeysWith: max)
    }
}

/// What has come or changed since a log was signed.
package struct Addenda: Sendable {
    /// The present log, with only the new items in its lists.
    package private(set) var rest: Report
    /// The days whose figures differ. Either side is nil if the day has none there.
    package private(set) var days: [(day: LogMarks.Day, signed: [Double?]?, now: [Double?]?)] = []

    package init(to signed: LogMarks, in present: Report) {
        let known = Set(signed.items)
        rest = present
        (rest.series, rest.dropped) = ([], nil)
        rest.alarms.removeAll { known.contains($0.mark) }
        rest.entries.removeAll {
            $0.kind == .import ? $0.remark.at.microseconds <= signed.imports?[$0.id] ?? .min : known.contains($0.mark)
        }
        rest.limitChanges.removeAll { known.contains($0.mark) }
        rest.settingChanges.removeAll { known.contains($0.mark) }
        rest.borrowings.removeAll { known.contains($0.mark) }
        let sides = [signed, LogMarks(present)].map { Dictionary($0.days.map { ($0.key, $0) }) { $1 } }
        // Retention also takes the readings that decide on the days just after it.
        let from = present.dropped?.upperBound.advanced(byMicroseconds: Course.margin) ?? .distantPast
        for (key, day) in sides[0].merging(sides[1], uniquingKeysWith: { $1 }).sorted(by: { $0.key < $1.key })
        where sides[0][key] != sides[1][key] && day.start >= from.microseconds {
            days.append((day, sides[0][key]?.figures, sides[1][key]?.figures))
        }
    }

    /// None if nothing has changed.
    package func tables(in say: Language) -> [Document.Table] {
        let lists = LogLists(rest, in: say)
        let titles = [
            say("Readings"), say("Minimum"), say("Mean"), say("Maximum"), say("Minutes beyond a limit"),
            say("Minutes in gaps"), say("Use"),
        ]
        let rows = days.map { day, signed, now in
            let cells = LogMarks.Day.names.enumerated().map { place, name in
                let texts = [signed, now].map { figures in
                    (figures?.dropFirst(place).first ?? nil).map {
                        say.number(name.hasPrefix("seconds") ? $0 / 60 : $0)
                    } ?? "–"
                }
                return texts[0] == texts[1] ? "" : texts.joined(separator: " → ")
            }
            let name = lists.name(of: DeviceID(unchecked: day.device), Metric(unchecked: day.type))
            return [name, rest.clock.date(of: Instant(microseconds: day.start))] + cells
        }
        let all = [
            lists.corrections, lists.list(say("The days"), [say("Series"), say("Day")] + titles, rows),
            lists.alarms(rest.alarms, titled: say("Alarms")), lists.notesAndWork(),
        ]
        return all.filter { !$0.rows.isEmpty }.map {
            Document.Table(say("Addendum: \($0.title)"), $0.headings, $0.rows)
        }
    }
}

extension Alarm {
    fileprivate var mark: String { "alarm \(id) \(alert.episode.end?.microseconds ?? 0) \(history.count)" }
}

extension JournalEntry {
    fileprivate var mark: String { "entry \(id) \(withdrawal != nil)" }
}

extension LimitChanges.Row {
    fileprivate var mark: String { "limit \(time.microseconds)" }
}

extension PastNames.Edit {
    fileprivate var mark: String { "setting \(remark.at.microseconds) \(entry.key.texts.joined(separator: " "))" }
}

extension Borrowing {
    fileprivate var mark: String { "borrowing \(remark.at.microseconds) \(fittedAt.microseconds)" }
}
