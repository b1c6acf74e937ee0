/// A moment of wall-clock time: microseconds since 1970-01-01T00:00:00Z, no leap seconds.
///
/// Microseconds are the resolution of the store, of the log and of a reading's identity, so no part converts.
/// Without `@usableFromInline`, other targets would compare times through the protocol, at the cost of several calls.
@usableFromInline package struct Instant: Hashable, Comparable, Sendable {
    @usableFromInline package var microseconds: Int64

    @inlinable package init(microseconds: Int64) {
        self.microseconds = microseconds
    }

    package static let epoch = Instant(microseconds: 0)
    package static let distantPast = Instant(microseconds: .min)
    package static let distantFuture = Instant(microseconds: .max)

    @usableFromInline package static func < (lhs: Instant, rhs: Instant) -> Bool {
        lhs.microseconds < rhs.microseconds
    }

    /// Saturates instead of trapping: times come from devices.
    @inlinable package func advanced(byMicroseconds delta: Int64) -> Instant {
        let (sum, overflow) = microseconds.addingReportingOverflow(delta)
        return Instant(microseconds: overflow ? (delta < 0 ? .min : .max) : sum)
    }

    /// Microseconds from `other` to this moment, saturating.
    @inlinable package func microseconds(since other: Instant) -> Int64 {
        let (difference, overflow) = microseconds.subtractingReportingOverflow(other.microseconds)
        return overflow ? (other.microseconds < 0 ? .max : .min) : difference
    }
}

/// A point on the monotonic clock, in microseconds since an arbitrary start on this machine.
///
/// The cores use it for deadlines, so that setting the wall clock back cannot stall a retry.
@usableFromInline package struct Moment: Hashable, Comparable, Sendable {
    @usableFromInline package var microseconds: Int64

    @inlinable package init(microseconds: Int64) {
        self.microseconds = microseconds
    }

    @usableFromInline package static func < (lhs: Moment, rhs: Moment) -> Bool {
        lhs.microseconds < rhs.microseconds
    }

    @inlinable package func advanced(byMicroseconds delta: Int64) -> Moment {
        Moment(microseconds: microseconds &+ delta)
    }

    /// Microseconds from `other` to this moment, saturating.
    @inlinable package func microseconds(since other: Moment) -> Int64 {
        Instant(microseconds: microseconds).microseconds(since: Instant(microseconds: other.microseconds))
    }
}
