/// The local times of a week at which a rule or a limit is in force: `night`, `sat-sun`, or `mon-fri 08:00-17:00`.
package struct WeekHours: Hashable, Sendable {
    /// The days on which the hours begin, from 0 for Monday.
    private var days = Set(0..<7)
    /// Minutes since midnight. The hours go on into the next day if `to` is before `from`.
    private var from = 0
    private var to = WeekHours.minutesPerDay

    package static let always = WeekHours()
    private static let minutesPerDay = Week.minutesPerDay
    package static let minutesPerWeek = 7 * minutesPerDay
    private static let namedHours = ["night": (22 * 60, 6 * 60), "day": (6 * 60, 22 * 60)]

    private init() {}

    /// - Parameter words: Days, hours, or days and then hours.
    package init?(_ words: [Substring]) {
        var rest = words[...]
        if let days = rest.first.flatMap(Self.days) {
            self.days = days
            rest.removeFirst()
        }
        if let (from, to) = rest.first.flatMap(Self.hours) {
            (self.from, self.to) = (from, to)
            rest.removeFirst()
        }
        guard rest.isEmpty, !words.isEmpty else { return nil }
    }

    /// Parses `sat`, `fri-mon` or `mon|wed-fri`.
    private static func days(_ text: Substring) -> Set<Int>? {
        var days: Set<Int> = []
        for span in text.lowercased().split(separator: "|", omittingEmptySubsequences: false) {
            let ends = span.split(separator: "-", omittingEmptySubsequences: false).map {
                Week.dayNames.firstIndex(of: String($0))
            }
            guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1] else { return nil }
            days.formUnion((0...(last - first + 7) % 7).map { (first + $0) % 7 })
        }
        return days
    }

    /// Parses `night`, `22:00-06:30` or `22-6`.
    private static func hours(_ text: Substring) -> (Int, Int)? {
        if let named = namedHours[String(text)] { return named }
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map(minutes)
        guard ends.count == 2, let from = ends[0], let to = ends[1], from != to else { return nil }
        return (from, to)
    }

    /// Parses `6` or `06:30` into minutes since midnight.
    package static func minutes(_ text: Substring) -> Int? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false).map { UInt8($0).map(Int.init) }
        guard parts.count <= 2, let hour = parts[0], let minute = parts.count == 2 ? parts[1] : 0, minute < 60,
            hour * 60 + minute <= minutesPerDay
        else { return nil }
        return hour * 60 + minute
    }

    /// The local minutes since Monday 00:00.
    package static func minute(of time: Instant, on clock: LocalClock) -> Int {
        let minutes = time.advanced(byMicroseconds: clock.offset(at: time)).microseconds / 60_000_000
        // 1970 began on a Thursday.
        return (Int(minutes % Int64(minutesPerWeek)) + 3 * minutesPerDay + minutesPerWeek) % minutesPerWeek
    }

    var isOfWholeDays: Bool { length == Self.minutesPerDay }
    private var length: Int { from < to ? to - from : to - from + Self.minutesPerDay }

    package func contains(_ minute: Int) -> Bool {
        days.contains {
            (minute - $0 * Self.minutesPerDay - from + 2 * Self.minutesPerWeek) % Self.minutesPerWeek < length
        }
    }

    /// The minutes of the week at which the hours begin, and at which they are over.
    private var starts: [Int] { days.map { ($0 * Self.minutesPerDay + from) % Self.minutesPerWeek } }
    package var ends: [Int] { starts.map { ($0 + length) % Self.minutesPerWeek } }

    package var week: Week {
        let end = Self.minutesPerWeek
        return Week(starts.flatMap { [$0..<min($0 + length, end), 0..<max(0, $0 + length - end)] })
    }

    package func overlaps(_ other: WeekHours) -> Bool {
        starts.contains(where: other.contains) || other.starts.contains(where: contains)
    }
}
