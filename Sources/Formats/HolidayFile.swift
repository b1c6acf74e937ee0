package import Telemetry

/// The whole days in an iCalendar file (RFC 5545).
package struct HolidayFile {
    /// One occurrence of an event.
    private struct Occurrence: Hashable {
        let uid: String?
        let start: Instant?
    }

    private var found: [(occurrence: Occurrence, holiday: PlaceCalendar.Holiday)] = []
    /// The occurrences that a further event cancels or moves.
    private var replaced: Set<Occurrence> = []
    /// The names of the events that are no whole days, or repeat in another way than on the same date each year.
    package private(set) var skipped: [String] = []

    package var holidays: [PlaceCalendar.Holiday] { found.filter { !replaced.contains($0.occurrence) }.map(\.holiday) }

    /// A yearly event is listed for so many years from now on.
    private static let yearsAhead = 10
    private static let skippedMax = 100

    /// Leaves out the days that were over a year ago.
    /// - Returns: nil if the bytes are no whole calendar.
    package init?(_ bytes: [UInt8], at now: Instant) {
        let lines = Self.unfolded(bytes)
        guard lines.first?.uppercased() == "BEGIN:VCALENDAR", lines.last?.uppercased() == "END:VCALENDAR" else {
            return nil
        }
        var (open, fields) = ([String](), [String: String]())
        for line in lines where found.count - replaced.count <= PlaceCalendar.holidaysMax {
            var isQuoted = false
            let colon = line.firstIndex {
                if $0 == "\"" { isQuoted.toggle() }
                return $0 == ":" && !isQuoted
            }
            let (name, value) = (
                line.prefix { $0 != ":" && $0 != ";" }.uppercased(),
                String(line[(colon ?? line.endIndex)...].dropFirst())
            )
            if name == "BEGIN" {
                open.append(value.uppercased())
            } else if name == "END" {
                if open.popLast() == "VEVENT" { add(exchange(&fields, with: [:]), at: now) }
            } else if open.last == "VEVENT" {
                fields[name] = value
            }
        }
    }

    /// A line that begins with a blank continues the one before, even in the middle of a character.
    private static func unfolded(_ bytes: [UInt8]) -> [String] {
        var lines: [[UInt8]] = []
        for part in bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0).split(whereSeparator: {
            $0 == 10 || $0 == 13
        }) {
            if part.first == 32 || part.first == 9, !lines.isEmpty {
                lines[lines.count - 1] += part.dropFirst()
            } else {
                lines.append(Array(part))
            }
        }
        return lines.map {
            $0.dropLast($0.reversed().prefix { $0 == 32 || $0 == 9 }.count).withUnsafeBufferPointer(TableEncoding.text)
        }
    }

    private mutating func add(_ event: [String: String], at now: Instant) {
        if let former = event["RECURRENCE-ID"] {
            replaced.insert(Occurrence(uid: event["UID"], start: Self.day(former)))
        }
        guard event["STATUS"]?.uppercased() != "CANCELLED" else { return }
        let name = Self.unescaped(event["SUMMARY"] ?? "")
        let start = event["DTSTART"] ?? ""
        let thisYear = Int(LocalClock.utc.date(of: now).prefix(4)) ?? 0
        guard let first = Self.day(start), let count = Self.daysCount(of: event, from: first),
            PlaceCalendar.Holiday(from: first, count: count, name: name) != nil,
            let years = Self.years(of: event, from: Int(start.prefix(4)) ?? 0, through: thisYear + Self.yearsAhead)
        else {
            if skipped.count < Self.skippedMax {
                skipped.append(String(name.prefix(PlaceCalendar.Holiday.nameBytesMax)))
            }
            return
        }
        found += years.clamped(to: thisYear - 2 ..< .max).compactMap { Self.day("\($0)" + start.dropFirst(4)) }
            .compactMap { PlaceCalendar.Holiday(from: $0, count: count, name: name) }
            .filter { now.microseconds(since: $0.days.upperBound) < 365 * CalendarUnit.day.length }
            .map { (Occurrence(uid: event["UID"], start: $0.days.lowerBound), $0) }
    }

    /// Parses `20271225`, or local midnight as Outlook writes it. Midnight in UTC is not one in the plant.
    private static func day(_ text: String) -> Instant? {
        guard text.count == 8 || text.dropFirst(8) == "T000000" else { return nil }
        return Instant(
            rfc3339: "\(text.prefix(4))-\(text.dropFirst(4).prefix(2))-\(text.dropFirst(6).prefix(2))T00:00:00Z")
    }

    /// The end is the day after the last. Some publishers repeat the start's date instead.
    private static func daysCount(of event: [String: String], from first: Instant) -> Int64? {
        if let end = event["DTEND"] {
            return day(end).flatMap {
                $0 < first || ($0 == first && end.count > 8)
                    ? nil : max(1, $0.microseconds(since: first) / CalendarUnit.day.length)
            }
        }
        guard let length = event["DURATION"] else { return event["DTSTART"]?.count == 8 ? 1 : nil }
        guard length.first == "P", let count = UInt16(length.dropFirst().dropLast()) else { return nil }
        return length.last == "D" ? Int64(count) : length.last == "W" ? 7 * Int64(count) : nil
    }

    /// - Returns: nil if the event repeats in a way that is not understood.
    private static func years(of event: [String: String], from first: Int, through last: Int) -> Range<Int>? {
        guard ["RDATE", "EXDATE", "RECURRENCE-ID"].allSatisfy({ event[$0] == nil }) else { return nil }
        guard let rule = event["RRULE"], let start = event["DTSTART"] else { return first..<first + 1 }
        var (last, isYearly) = (last, false)
        for part in rule.uppercased().split(separator: ";").map({ $0.split(separator: "=") }) {
            switch (part.first, part.last ?? "") {
            case ("FREQ", "YEARLY"): isYearly = true
            case ("INTERVAL", "1"), ("WKST", _): break
            case ("BYMONTH", let month) where Int(month) == Int(start.dropFirst(4).prefix(2)): break
            case ("BYMONTHDAY", let day)
            where Int(day) == Int(start.dropFirst(6).prefix(2))
                && rule.uppercased().split(separator: ";").contains { $0.hasPrefix("BYMONTH=") }:
                break
            case ("COUNT", let count): last = min(last, first + Int(UInt16(count) ?? 1) - 1)
            case ("UNTIL", let end):
                last = min(
                    last,
                    (Int(end.prefix(4)) ?? first) - (end.dropFirst(4).prefix(4) < start.dropFirst(4).prefix(4) ? 1 : 0))
            default: return nil
            }
        }
        return isYearly ? first..<max(first, last + 1) : nil
    }

    private static func unescaped(_ text: String) -> String {
        var (plain, rest) = ("", text[...])
        while let next = rest.popFirst() {
            plain.append(next == "\\" ? rest.popFirst().map { $0 == "n" || $0 == "N" ? " " : $0 } ?? next : next)
        }
        return plain
    }
}
