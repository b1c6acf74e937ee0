import Formats
import Ports
import Telemetry

/// The times that one note or strike covers. A strike has a single one, or all in a span at which values can have been presumed.
struct SparkplugRun: Sendable {
    private static let step = JournalEntry.strikeStep
    /// How many microseconds before a full second a presumed value stands. Sparkplug's own times are whole milliseconds.
    private static let lead: Int64 = 500
    /// A note reaches ahead by half its length, within these microseconds. Otherwise each reading would cost a write.
    private static let noteReach: (min: Int64, max: Int64) = (30_000_000, 3_600_000_000)

    private(set) var first: Instant
    private(set) var last: Instant

    /// The time for a value that is presumed to hold now.
    static func time(at present: Instant) -> Instant {
        Instant(microseconds: present.advanced(byMicroseconds: lead).microseconds / step * step - lead)
    }

    init(at time: Instant) { (first, last) = (time, time) }

    init(over span: ClosedRange<Instant>) { (first, last) = (span.lowerBound, span.upperBound) }

    init?(after start: Instant, until end: Instant) {
        (first, last) = (Self.time(at: start).advanced(byMicroseconds: Self.step), Self.time(at: end))
        guard first <= last else { return nil }
    }

    var isPresumed: Bool { Self.time(at: first) == first }

    var span: ClosedRange<Instant> { first...last }

    /// For a strike, both runs must be of presumed values.
    mutating func join(_ other: Self) { (first, last) = (min(first, other.first), max(last, other.last)) }

    static func joined(_ one: Self?, _ other: Self?) -> Self? {
        guard var whole = one, let other else { return one ?? other }
        whole.join(other)
        return whole
    }

    /// The span for a note on a run that still grows; nil if the former note covers it.
    func note(beyond noted: Self?) -> ClosedRange<Instant>? {
        if let noted, noted.first <= first, last <= noted.last { return nil }
        let reach = min(max(last.microseconds(since: first) / 2, Self.noteReach.min), Self.noteReach.max)
        return first...last.advanced(byMicroseconds: reach)
    }

    func part(after time: Instant) -> Self? {
        guard time < last else { return nil }
        guard time >= first else { return self }
        var rest = self
        rest.first = min(
            last, first.advanced(byMicroseconds: (time.microseconds(since: first) / Self.step + 1) * Self.step))
        return rest
    }

    // MARK: In the store

    var tree: JSONTree { ["first": .whole(first.microseconds), "last": .whole(last.microseconds)] }

    init?(_ tree: JSONTree?) {
        guard let start = tree?["first"]?.instant, let end = tree?["last"]?.instant, start <= end else { return nil }
        (first, last) = (start, end)
    }
}
