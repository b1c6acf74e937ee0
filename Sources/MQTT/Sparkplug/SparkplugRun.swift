import Formats
import Ports
import Telemetry

/// The times that one strike covers: a single one, or all in a span at which values can have been presumed.
struct SparkplugRun: Sendable {
    private static let step = JournalEntry.strikeStep
    /// How many microseconds before a full second a presumed value stands. Sparkplug's own times are whole milliseconds.
    private static let lead: Int64 = 500

    private(set) var first: Instant
    private(set) var last: Instant

    /// The time for a value that is presumed to hold now.
    static func time(at present: Instant) -> Instant {
        Instant(microseconds: present.advanced(byMicroseconds: lead).microseconds / step * step - lead)
    }

    init(at time: Instant) { (first, last) = (time, time) }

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
