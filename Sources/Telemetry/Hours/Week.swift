/// Some minutes of the local week, counted from Monday 00:00.
package struct Week: Hashable, Sendable {
    package static let minutesPerDay = 1_440
    package static let dayNames = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
    package static let always = Week([0..<7 * minutesPerDay])
    package static let never = Week([])

    /// Ascending. None is empty or touches another. A `RangeSet` is never specialised, and so many times slower.
    private(set) var spans: [Range<Int>] = []

    package init(_ spans: [Range<Int>]) {
        self.spans.reserveCapacity(spans.count)
        for span in spans.sorted(by: { $0.lowerBound < $1.lowerBound }) { append(span.lowerBound, span.upperBound) }
    }

    /// The start must not be before that of the last span.
    private mutating func append(_ start: Int, _ end: Int) {
        guard start < end else { return }
        guard let last = spans.last, start <= last.upperBound else { return spans.append(start..<end) }
        spans[spans.count - 1] = last.lowerBound..<max(last.upperBound, end)
    }

    package var isEmpty: Bool { spans.isEmpty }

    package func union(_ other: Week) -> Week { Week(spans + other.spans) }

    package func intersection(_ other: Week) -> Week { subtracting(Week.always.subtracting(other)) }

    package func subtracting(_ other: Week) -> Week {
        var rest = Week.never
        for span in spans {
            var start = span.lowerBound
            for cut in other.spans where cut.overlaps(span) {
                rest.append(start, cut.lowerBound)
                start = cut.upperBound
            }
            rest.append(start, span.upperBound)
        }
        return rest
    }

    package func hash(into hasher: inout Hasher) { spans.withUnsafeBytes { hasher.combine(bytes: $0) } }

    /// Spelled as in rules: `sat|sun 00:00-06:00`. It cuts the hours at midnight, and joins days that are alike.
    package var texts: [String] {
        var daysByHours: [String: [String]] = [:]
        for (day, name) in Self.dayNames.enumerated() {
            let start = day * Self.minutesPerDay
            for span in spans.map({ $0.clamped(to: start..<start + Self.minutesPerDay) }) where !span.isEmpty {
                let ends = [span.lowerBound, span.upperBound].map { Self.text(ofMinute: $0 - start) }
                daysByHours[ends.joined(separator: "-"), default: []].append(name)
            }
        }
        return daysByHours.map { $1 == Self.dayNames ? $0 : "\($1.joined(separator: "|")) \($0)" }.sorted()
    }

    private static func text(ofMinute minute: Int) -> String {
        [minute / 60, minute % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }

    /// Such as `0-360 1320-1800*6`, where the second span comes on six days in a row.
    package var stored: String {
        var (words, rest) = ([String](), spans[...])
        while let span = rest.popFirst() {
            var days = 1
            while let next = rest.first, next == Self.span(span, daysLater: days) {
                (rest, days) = (rest.dropFirst(), days + 1)
            }
            words.append(String(span.lowerBound) + "-" + String(span.upperBound) + (days > 1 ? "*" + String(days) : ""))
        }
        return words.joined(separator: " ")
    }

    /// - Returns: nil beyond the end of the week.
    private static func span(_ span: Range<Int>, daysLater days: Int) -> Range<Int>? {
        guard span.upperBound <= (dayNames.count - days) * minutesPerDay else { return nil }
        return span.lowerBound + days * minutesPerDay..<span.upperBound + days * minutesPerDay
    }

    /// Leaves out the words that are no span.
    package init(stored: String) {
        var (text, spans) = (stored, [Range<Int>]())
        text.withUTF8 { bytes in
            for whole in bytes.split(separator: UInt8(ascii: " ")) {
                let star = whole.firstIndex(of: UInt8(ascii: "*"))
                let word = whole[..<(star ?? whole.endIndex)]
                guard let dash = word.firstIndex(of: UInt8(ascii: "-")), let start = Self.number(word[..<dash]),
                    let end = Self.number(word[(dash + 1)...]), start < end
                else { continue }
                spans.append(start..<end)
                guard let star, let days = Self.number(whole[(star + 1)...]), days > 1 else { continue }
                spans += (1..<min(days, Self.dayNames.count)).compactMap { Self.span(start..<end, daysLater: $0) }
            }
        }
        self.init(spans)
    }

    private static func number(_ digits: Slice<UnsafeBufferPointer<UInt8>>) -> Int? {
        UInt(String(decoding: digits, as: UTF8.self)).flatMap { Int(exactly: $0) }
    }
}
