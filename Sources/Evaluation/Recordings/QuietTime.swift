package import Telemetry

/// The parts of a recording outside known events. An alarm that starts there is a false alarm.
package struct QuietTime: Hashable, Sendable {
    /// From the first reading to the last.
    package let span: ClosedRange<Instant>
    /// The known events within `span`, sorted and disjoint.
    package let events: [ClosedRange<Instant>]
    /// The times without readings. A rule cannot be wrong in them, so they add nothing to a length.
    package let gaps: [ClosedRange<Instant>]
    /// The events and gaps together, sorted and disjoint.
    private let leftOut: [ClosedRange<Instant>]

    /// - Parameter events: Known events. Overlapping ones are merged, and all are clipped to `span`.
    package init(
        _ span: ClosedRange<Instant>, but events: [ClosedRange<Instant>] = [], gaps: [ClosedRange<Instant>] = []
    ) {
        (self.span, self.gaps) = (span, gaps)
        self.events = Self.joined(events, within: span)
        leftOut = Self.joined(events + gaps, within: span)
    }

    private static func joined(_ parts: [ClosedRange<Instant>], within span: ClosedRange<Instant>)
        -> [ClosedRange<Instant>]
    {
        var joined: [ClosedRange<Instant>] = []
        for part in parts.sorted(by: { $0.lowerBound < $1.lowerBound }) where part.overlaps(span) {
            let part = part.clamped(to: span)
            if let last = joined.last, part.lowerBound <= last.upperBound {
                joined[joined.count - 1] = last.lowerBound...max(last.upperBound, part.upperBound)
            } else {
                joined.append(part)
            }
        }
        return joined
    }

    /// The duration in microseconds.
    package var length: Int64 { length(within: span) }

    /// The time without events and gaps within a range, in microseconds.
    package func length(within range: ClosedRange<Instant>) -> Int64 {
        guard range.overlaps(span) else { return 0 }
        let part = range.clamped(to: span)
        return part.length - leftOut.filter(part.overlaps).reduce(0) { $0 + $1.clamped(to: part).length }
    }

    package func contains(_ time: Instant) -> Bool {
        span.contains(time) && !events.contains { $0.contains(time) }
    }
}

extension ClosedRange<Instant> {
    /// The duration in microseconds.
    var length: Int64 { upperBound.microseconds(since: lowerBound) }
}
