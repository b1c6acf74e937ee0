package import Plant
package import Ports
package import Telemetry

/// The log of a place for a month, or for some days (docs/reference/records.md).
package struct Report: Sendable {
    /// One `Posting`, as far as it lies in the log.
    package struct Line: Sendable {
        package let series: Series
        /// Those at the line's end.
        package let names: DeviceNames
        package let log: DayLog

        var name: String { names.title(of: series.device, series.metric) }
        var unit: String { names.metrics[series.metric]?.unit ?? "" }
        var limits: [AlarmLimit] { log.terms.limits.map(\.limit) }

        /// The times so far at which a limit did not apply, for each limit that has some.
        package func rests(until now: Instant) -> [(limit: AlarmLimit, spans: TimeSpans)] {
            let past = log.range.clamped(to: .distantPast..<now)
            return log.terms.limits.map { ($0.limit, $0.rests.clamped(to: past)) }.filter { !$0.1.isEmpty }
        }

        var unitOfUse: String {
            guard log.meter?.measure == .perHour, !unit.isEmpty else { return unit }
            return unit.hasSuffix("/h") ? String(unit.dropLast(2)) : unit + (unit.hasSuffix("W") ? "h" : "·h")
        }
    }

    /// One of the gravest excursions.
    struct Highlight: Sendable {
        let line: Line
        let excursion: Excursion
        var chart: [ClosedRange<Double>?] = []
    }

    /// Nil for the whole plant.
    package let place: String?
    package let span: Range<Instant>
    package let clock: LocalClock
    package let made: Instant
    /// With the names and places that its devices had then.
    package internal(set) var names: NameCatalogue
    package internal(set) var series: [Line] = []
    var highlights: [Highlight] = []
    /// Oldest first, as are the lists below.
    package internal(set) var alarms: [Alarm] = []
    /// Notes, planned work and corrections, with those that were withdrawn.
    package internal(set) var entries: [JournalEntry] = []
    /// The changes since the log's start that hold for a part of it.
    package internal(set) var limitChanges: [LimitChanges.Row] = []
    package internal(set) var settingChanges: [PastNames.Edit] = []
    /// The sensors that have gone to other equipment.
    package internal(set) var borrowings: [Borrowing] = []
    /// The part whose readings the pruner drops, for their age or for room.
    package internal(set) var dropped: Range<Instant>?
    /// Whether it has too many series, alarms or entries to list all.
    package internal(set) var isCut = false

    static let rowsMax = 10_000

    /// `2026-11`
    package var monthText: String { String(clock.date(of: span.lowerBound).dropLast(3)) }

    /// The first and the last day, unless the log is of a whole month.
    package var dates: (first: String, last: String)? {
        span == CalendarUnit.month.period(around: span.lowerBound, on: clock)
            ? nil : (clock.date(of: span.lowerBound), clock.date(of: span.upperBound.advanced(byMicroseconds: -1)))
    }

    package var spanText: String { dates.map { $0 == $1 ? $0 : "\($0) – \($1)" } ?? monthText }
    package var fileName: String { "log-" + (dates?.first ?? monthText) }

    package var isEmpty: Bool { series.isEmpty && entries.isEmpty && borrowings.isEmpty && settingChanges.isEmpty }

    /// - Parameter isSheet: For a spreadsheet, which gets all figures of all series.
    package func document(in say: Language, isSheet: Bool) -> Document {
        var document = Document(say("Log of \(place ?? say("the plant")), \(spanText)"), in: say)
        let zone = [span.lowerBound, span.upperBound].map { AlarmLimit.short(Double(clock.offset(at: $0)) / 3.6e9) }
            .map { $0.hasPrefix("-") ? "UTC" + $0 : "UTC+" + $0 }
        document.remarks = [
            say(
                "Made by Starling on \(clock.minute(of: made)). Times are local: \(zone[0] == zone[1] ? zone[0] : say("\(zone[0]), then \(zone[1])"))."
            ),
            say("A reading counts until the next, but not through a gap. Places and limits are those of their time."),
        ]
        if isCut {
            document.remarks.append(say("This log is incomplete, because it is too long. Choose a smaller place."))
        }
        let lists = LogLists(self, in: say)
        document.tables = isSheet ? LogSheet(lists).tables : LogPage(lists).tables
        return document
    }
}

extension DeviceNames {
    func title(of device: DeviceID, _ metric: Metric?) -> String {
        (name ?? device.text) + (metric.map { ", " + (metrics[$0]?.name ?? $0.text) } ?? "")
    }
}
