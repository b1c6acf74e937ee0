/// Some minutes of the local week, counted from Monday 00:00.
package struct Week: Hashable, Sendable {
    package static let minutesPerDay = 1_440
    package static let dayNames = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
    package static let always = Week([0..<7 * minutesPerDay])
    package static let never = Week([])

    private let minutes: RangeSet<Int>

    package init(_ spans: [Range<Int>]) { minutes = RangeSet(spans) }
    private init(minutes: RangeSet<Int>) { self.minutes = minutes }

    package var isEmpty: Bool { minutes.isEmpty }

    package func union(_ other: Week) -> Week { Week(minutes: minutes.union(other.minutes)) }
    package func subtracting(_ other: Week) -> Week { Week(minutes: minutes.subtracting(other.minutes)) }

    /// Spelled as in rules: `sat|sun 00:00-06:00`. It cuts the hours at midnight, and joins days that are alike.
    package var texts: [String] {
        var daysByHours: [String: [String]] = [:]
        for (day, name) in Self.dayNames.enumerated() {
            let start = day * Self.minutesPerDay
            for span in minutes.intersection(RangeSet(start..<start + Self.minutesPerDay)).ranges {
                let ends = [span.lowerBound, span.upperBound].map { Self.text(ofMinute: $0 - start) }
                daysByHours[ends.joined(separator: "-"), default: []].append(name)
            }
        }
        return daysByHours.map { $1 == Self.dayNames ? $0 : "\($1.joined(separator: "|")) \($0)" }.sorted()
    }

    private static func text(ofMinute minute: Int) -> String {
        [minute / 60, minute % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }

    /// Such as `0-360 1320-1800`.
    package var stored: String { minutes.ranges.map { "\($0.lowerBound)-\($0.upperBound)" }.joined(separator: " ") }

    package init(stored: String) {
        let pairs = stored.split(separator: " ").map { $0.split(separator: "-").compactMap { Int($0) } }
        self.init(pairs.compactMap { $0.count == 2 && $0[0] < $0[1] ? $0[0]..<$0[1] : nil })
    }
}
