/// The times in which a cue has failed its test.
package struct CuePauses: Hashable, Sendable {
    package private(set) var spans = TimeSpans()
    /// The same, joined across the times in which the cue was only unknown. A flaky link must not make one endless defrost many short ones.
    private(set) var unbroken = TimeSpans()
    private var isBroken = true

    package init() {}

    /// Takes pauses oldest first.
    package mutating func add(_ span: Range<Instant>) {
        let start = exchange(&isBroken, with: false) ? nil : unbroken.all.last?.upperBound
        spans.append(span)
        unbroken.append(min(start ?? span.lowerBound, span.lowerBound)..<span.upperBound)
    }

    /// Says that the cue has passed its test since the last pause.
    package mutating func end() { isBroken = true }

    /// Adds those of another sensor, as far as they lie in the times at which it counted.
    package mutating func add(_ other: CuePauses, within times: TimeSpans) {
        spans = spans.union(other.spans.intersection(times))
        unbroken = unbroken.union(other.unbroken)
    }
}
