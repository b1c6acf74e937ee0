package import Telemetry

/// The times of derived series at which one operand came after newer readings of another.
package struct LateRows: Equatable, Sendable {
    package typealias Spans = [Series: ClosedRange<Instant>]

    /// The rows whose other operands only the store has. History raises no alarm, so it stays apart.
    package var live: Spans
    package var history: Spans
    /// The rows that were derived with an operand's former value, because its change was still on its way.
    package var outdated: Spans

    package init(live: Spans = [:], history: Spans = [:], outdated: Spans = [:]) {
        (self.live, self.history, self.outdated) = (live, history, outdated)
    }

    package var series: Set<Series> { Set(live.keys).union(history.keys).union(outdated.keys) }

    func spans(of series: Series) -> [ClosedRange<Instant>] { [live, history, outdated].compactMap { $0[series] } }

    package mutating func add(_ other: Self) {
        live.merge(other.live, uniquingKeysWith: Self.joined)
        history.merge(other.history, uniquingKeysWith: Self.joined)
        outdated.merge(other.outdated, uniquingKeysWith: Self.joined)
    }

    mutating func add(_ span: ClosedRange<Instant>, of series: Series, to kind: WritableKeyPath<Self, Spans>) {
        self[keyPath: kind][series] = Self.joined(self[keyPath: kind][series] ?? span, span)
    }

    private static func joined(_ one: ClosedRange<Instant>, _ other: ClosedRange<Instant>) -> ClosedRange<Instant> {
        min(one.lowerBound, other.lowerBound)...max(one.upperBound, other.upperBound)
    }
}
